package io.balsa.spring.internal.node;

import io.balsa.spring.BalsaProperties.Mode;
import io.balsa.spring.internal.startup.StartFailure;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.util.StringUtils;

/**
 * Accepts all nodes in one text, as an environment variable has them: {@code n1=host:port,n2=host:port}, or only the addresses for a
 * client.
 *
 * <p>A text, a list and a client's named entries replace the nodes of sources with lower precedence. Spring Boot would
 * merge them like any map, and so mix the servers of two environments. Other properties do not change.
 */
public final class ClusterNodesText extends AbstractBindHandler {
    private static final ConfigurationPropertyName NODES = ConfigurationPropertyName.of("balsa.nodes");

    public ClusterNodesText(BindHandler parent) {
        super(parent);
    }

    @Override
    public Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        if (isText(name, context)) {
            return nodes(context);
        }
        if (name.equals(NODES) && result instanceof Map<?, ?> merged) {
            Map<?, ?> nodes = new LinkedHashMap<>(merged);
            nodes.keySet().retainAll(namesInEffect(context));
            return nodes;
        }
        return super.onSuccess(name, target, context, result);
    }

    private static Set<String> namesInEffect(BindContext context) {
        boolean isClient = context.getBinder().bind("balsa.mode", Mode.class).orElse(Mode.EMBEDDED) == Mode.CLIENT;
        Set<String> names = new HashSet<>();
        for (ConfigurationPropertySource source : context.getSources()) {
            if (source.getConfigurationProperty(NODES) != null) {
                break;
            }
            Set<String> own = new Binder(source)
                    .bind(NODES, Bindable.mapOf(String.class, String.class))
                    .orElse(Map.of())
                    .keySet();
            // Spring Boot takes any number for an index, but nodes may be named 1, 2 and 3. A list begins with 0.
            boolean isList = own.contains("0") && areNumbers(own);
            if (!isList || areNumbers(names)) {
                names.addAll(own);
            }
            if (isList || (isClient && !names.isEmpty())) {
                break;
            }
        }
        return names;
    }

    private static boolean areNumbers(Set<String> names) {
        return names.stream().allMatch(name -> name.matches("\\d+"));
    }

    /** Spring Boot can't bind a single text to a map. */
    @Override
    public Object onFailure(ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error)
            throws Exception {
        return isText(name, context) ? nodes(context) : super.onFailure(name, target, context, error);
    }

    private static boolean isText(ConfigurationPropertyName name, BindContext context) {
        if (!name.equals(NODES)) {
            return false;
        }
        for (ConfigurationPropertySource source : context.getSources()) {
            if (source.getConfigurationProperty(name) != null) {
                return true;
            }
            if (source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT) {
                return false;
            }
        }
        return false;
    }

    private static Map<String, String> nodes(BindContext context) {
        String text = context.getBinder().bind(NODES, Bindable.of(String.class)).orElse("");
        Map<String, String> nodes = new LinkedHashMap<>();
        for (String node : StringUtils.tokenizeToStringArray(text, ",")) {
            int split = node.indexOf('=');
            String name = split < 0
                    ? Integer.toString(nodes.size())
                    : node.substring(0, split).strip();
            if (nodes.put(name, node.substring(split + 1).strip()) != null) {
                throw new StartFailure(
                        "balsa.nodes names node '" + name + "' twice: " + text + ".",
                        "Give each node a name of its own.");
            }
        }
        return nodes;
    }
}
