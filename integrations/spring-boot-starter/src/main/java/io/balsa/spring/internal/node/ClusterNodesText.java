package io.balsa.spring.internal.node;

import io.balsa.spring.BalsaProperties.Mode;
import io.balsa.spring.internal.startup.StartFailure;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.StringUtils;

/**
 * Binds {@code balsa.nodes} from a text, a list or named entries. A text is {@code n1=host:port,n2=host:port}, or only
 * the addresses for a client. A list has the same items.
 *
 * <p>A text, a list and a client's entries replace the nodes of sources with lower precedence. Spring Boot would merge
 * them like any map, and so mix the servers of two environments. A node's entry changes only the node of its name: a
 * node that dropped the others could bootstrap a second cluster. Other properties do not change.
 */
public final class ClusterNodesText extends AbstractBindHandler {
    private static final ConfigurationPropertyName NODES = ConfigurationPropertyName.of("balsa.nodes");
    private static final String FIRST = "0";

    private enum Form {
        /** A text, or a list of {@code name=address}. */
        WHOLE,
        /** Addresses under {@code balsa.nodes[0]} and so on. */
        INDEXED,
        /** Addresses under {@code balsa.nodes.NAME}. */
        NAMED,
        /** Addresses under {@code BALSA_NODES_NAME}, where a number may be a name or an index. */
        VARIABLES
    }

    /**
     * What one source says.
     *
     * @param hasNames false if the keys are only the positions of the addresses
     */
    private record Layer(Map<String, String> nodes, Form form, boolean hasNames) {
        boolean replaces(Layer lower) {
            if (form == Form.VARIABLES && nodes.size() == 1) {
                return false;
            }
            if (!areNumbers(nodes.keySet())) {
                return !lower.hasNames;
            }
            // A list begins with 0, but so may the names of nodes.
            boolean mayBeList = form != Form.NAMED && nodes.containsKey(FIRST);
            boolean mayBeNames = lower.nodes.keySet().stream().anyMatch(ClusterNodesText::isNumber);
            return mayBeList && (!mayBeNames || (form == Form.INDEXED && nodes.size() > 1));
        }

        Layer over(Layer lower) {
            Map<String, String> merged = new LinkedHashMap<>(lower.nodes);
            nodes.forEach(
                    (name, address) -> merged.put(form == Form.VARIABLES ? lower.spellingOf(name) : name, address));
            return new Layer(merged, Form.WHOLE, lower.hasNames);
        }

        /** The name of a variable has no case and no dashes, so {@code BALSA_NODES_SHOP0} means {@code shop-0}. */
        private String spellingOf(String variable) {
            List<String> names = nodes.keySet().stream()
                    .filter(name -> lettersOf(name).equalsIgnoreCase(lettersOf(variable)))
                    .toList();
            return names.size() == 1 ? names.get(0) : variable;
        }

        private static String lettersOf(String name) {
            return name.replaceAll("[-_.]", "");
        }
    }

    public ClusterNodesText(BindHandler parent) {
        super(parent);
    }

    @Override
    public Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        return name.equals(NODES) && result instanceof Map<?, ?> merged
                ? nodes(context, merged)
                : super.onSuccess(name, target, context, result);
    }

    /** Spring Boot can't bind a single text to a map. */
    @Override
    public Object onFailure(ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error)
            throws Exception {
        boolean isText = name.equals(NODES)
                && sources(context).anyMatch(source -> source.getConfigurationProperty(NODES) != null)
                && sources(context).noneMatch(ClusterNodesText::hasEntries);
        return isText ? nodes(context, Map.of()) : super.onFailure(name, target, context, error);
    }

    private static Stream<ConfigurationPropertySource> sources(BindContext context) {
        return StreamSupport.stream(context.getSources().spliterator(), false);
    }

    private static boolean hasEntries(ConfigurationPropertySource source) {
        return source.containsDescendantOf(NODES) == ConfigurationPropertyState.PRESENT;
    }

    /** @param merged the entries of all sources, with their placeholders resolved */
    private static Map<String, String> nodes(BindContext context, Map<?, ?> merged) {
        boolean isClient = context.getBinder().bind("balsa.mode", Mode.class).orElse(Mode.EMBEDDED) == Mode.CLIENT;
        Map<?, ?> unclaimed = new HashMap<>(merged);
        Deque<Layer> lowestFirst = new ArrayDeque<>();
        for (ConfigurationPropertySource source : context.getSources()) {
            boolean hasText = source.getConfigurationProperty(NODES) != null;
            if (hasEntries(source) && !(isClient && hasText)) {
                lowestFirst.push(entries(source, unclaimed));
                if (isClient || lowestFirst.peek().form() == Form.WHOLE) {
                    break;
                }
            }
            if (hasText) {
                String text = context.getBinder()
                        .bind(NODES, Bindable.of(String.class))
                        .orElse("");
                lowestFirst.push(whole(List.of(StringUtils.tokenizeToStringArray(text, ","))));
                break;
            }
        }
        return lowestFirst.stream()
                .reduce((lower, higher) -> higher.replaces(lower) ? higher : higher.over(lower))
                .map(Layer::nodes)
                .orElse(Map.of());
    }

    /** @param unclaimed the resolved entries that no source of higher precedence has. This source's are removed */
    private static Layer entries(ConfigurationPropertySource source, Map<?, ?> unclaimed) {
        Map<String, String> entries = new LinkedHashMap<>(new Binder(source)
                .bind(NODES, Bindable.mapOf(String.class, String.class))
                .orElse(Map.of()));
        entries.replaceAll((key, written) -> Objects.toString(unclaimed.remove(key), written));
        if (areNumbers(entries.keySet()) && entries.values().stream().anyMatch(value -> value.contains("="))) {
            Layer items = whole(entries.values());
            // Without its first item, it is no list, and only changes the nodes that it names.
            return entries.containsKey(FIRST) ? items : new Layer(items.nodes(), Form.NAMED, true);
        }
        boolean isIndexed = source instanceof IterableConfigurationPropertySource names
                && names.stream().filter(NODES::isParentOf).anyMatch(name -> name.isNumericIndex(2));
        if (source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource) {
            return new Layer(entries, Form.VARIABLES, true);
        }
        return isIndexed
                ? new Layer(entries, Form.INDEXED, !entries.containsKey(FIRST))
                : new Layer(entries, Form.NAMED, true);
    }

    private static Layer whole(Collection<String> items) {
        Map<String, String> nodes = new LinkedHashMap<>();
        for (String item : items) {
            int split = item.indexOf('=');
            String name = split < 0
                    ? Integer.toString(nodes.size())
                    : item.substring(0, split).strip();
            if (nodes.put(name, item.substring(split + 1).strip()) != null) {
                throw new StartFailure(
                        "balsa.nodes names node '" + name + "' twice: " + String.join(",", items) + ".",
                        "Give each node a name of its own.");
            }
        }
        return new Layer(nodes, Form.WHOLE, items.stream().anyMatch(item -> item.contains("=")));
    }

    private static boolean areNumbers(Set<String> names) {
        return names.stream().allMatch(ClusterNodesText::isNumber);
    }

    private static boolean isNumber(String name) {
        return name.matches("\\d+");
    }
}
