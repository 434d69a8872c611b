package io.balsa.spring.internal.config;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.spring.internal.config.BoundBeans.Problem;
import io.balsa.statemachine.session.KeyValueCache;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.springframework.core.env.EnumerablePropertySource;

/** The values of a cache as properties. They follow the cache, except that a change which does not bind keeps the last good value. */
final class ImportedProperties extends EnumerablePropertySource<KeyValueCache> {
    private static final Log LOG = Log.of(ImportedProperties.class);
    private static final Pattern SECRET_NAME =
            Pattern.compile("(?i)(password|passphrase|pwd|secret|token|key)s?(\\[\\d+])?$|credentials");
    private static final Pattern URL_WITH_SECRET = Pattern.compile("(?i)://.*@|(password|secret|token|key)=");

    private final KeyLayout layout;
    private volatile Map<String, Object> properties;
    /** The properties on trial. Only the thread that checks them sees them. */
    @SuppressWarnings("ThreadLocalUsage") // Each import has a trial of its own.
    private final ThreadLocal<Map<String, Object>> trial = new ThreadLocal<>();
    /** The changes that were reported, by name; null for a deletion. */
    private Map<String, Object> reported = Map.of();

    ImportedProperties(String name, KeyValueCache cache, KeyLayout layout) {
        super(name, cache);
        this.layout = layout;
        this.properties = layout.propertiesOf(cache.all());
    }

    /**
     * Applies the changes of the cache that pass a check.
     *
     * @param check reads the environment, and returns what is wrong with it
     * @return the names of all properties that have changed
     */
    synchronized Set<String> update(Supplier<Optional<Problem>> check) {
        Map<String, Object> before = properties;
        Selection selection = new Selection(layout.propertiesOf(getSource().all()), check);
        selection.select();
        properties = selection.accepted;
        Map<String, Object> rejected = new HashMap<>();
        selection.problems.forEach((name, problem) -> {
            rejected.put(name, selection.wanted.get(name));
            if (!selection.isReported(name)) {
                String cause = problem.cause().toString();
                LOG.warn(
                        "rejected the change of property '{}' in {}, which keeps its last good value: bean '{}' can't use it: {}",
                        name,
                        getName(),
                        problem.bean(),
                        layout.mayRevealSecret(name, cause) || mayQuoteSecret(selection.wanted, name, cause)
                                ? problem.cause().getClass().getName()
                                : cause);
            }
        });
        reported = rejected;
        return differences(before, properties);
    }

    /** A conversion may quote only a part of the value, and a placeholder may bring in that of another property. */
    private static boolean mayQuoteSecret(Map<String, Object> properties, String rejected, String message) {
        return properties.entrySet().stream().anyMatch(property -> {
            String value = String.valueOf(property.getValue());
            return (SECRET_NAME.matcher(property.getKey()).find()
                            || URL_WITH_SECRET.matcher(value).find())
                    && (property.getKey().equals(rejected) || (!value.isEmpty() && message.contains(value)));
        });
    }

    private static Set<String> differences(Map<String, Object> one, Map<String, Object> other) {
        Set<String> names = new TreeSet<>(one.keySet());
        names.addAll(other.keySet());
        names.removeIf(name -> Objects.equals(one.get(name), other.get(name)));
        return names;
    }

    /** Separates the good changes from the bad ones by bisection, since an error need not name its property. */
    private final class Selection {
        private final Map<String, Object> wanted;
        private final Supplier<Optional<Problem>> check;
        private final Map<String, Problem> problems = new TreeMap<>();
        private Map<String, Object> accepted = properties;

        Selection(Map<String, Object> wanted, Supplier<Optional<Problem>> check) {
            this.wanted = wanted;
            this.check = check;
        }

        boolean isReported(String name) {
            return reported.containsKey(name) && Objects.equals(reported.get(name), wanted.get(name));
        }

        void select() {
            // The new changes first, so that an old bad value can't separate values that are only valid together.
            bisect(pending().stream().filter(name -> !isReported(name)).toList());
            List<String> rest;
            do {
                rest = pending();
                bisect(rest);
            } while (pending().size() < rest.size() || acceptsAllButOne(rest));
        }

        private List<String> pending() {
            return List.copyOf(differences(accepted, wanted));
        }

        private void bisect(List<String> names) {
            if (!names.isEmpty() && !accepts(names) && names.size() > 1) {
                bisect(names.subList(0, names.size() / 2));
                bisect(names.subList(names.size() / 2, names.size()));
            }
        }

        /** Finds values that are only valid together, such as a new minimum and maximum, beside a bad one. */
        private boolean acceptsAllButOne(List<String> names) {
            return names.size() > 2
                    && names.stream()
                            .anyMatch(bad -> accepts(names.stream()
                                    .filter(name -> !name.equals(bad))
                                    .toList()));
        }

        private boolean accepts(List<String> names) {
            Map<String, Object> candidate = new LinkedHashMap<>(accepted);
            names.forEach(name -> candidate.compute(name, (same, old) -> wanted.get(name)));
            Optional<Problem> problem;
            trial.set(candidate);
            try {
                problem = check.get();
            } finally {
                trial.remove();
            }
            if (problem.isEmpty()) {
                accepted = inWantedOrder(candidate);
                names.forEach(problems::remove);
            } else if (names.size() == 1) {
                problems.put(names.get(0), problem.get());
            }
            return problem.isEmpty();
        }

        /** Maps are bound in the order of their properties. */
        private Map<String, Object> inWantedOrder(Map<String, Object> candidate) {
            Map<String, Object> ordered = new LinkedHashMap<>(wanted);
            ordered.keySet().retainAll(candidate.keySet());
            ordered.putAll(candidate);
            return ordered;
        }
    }

    private Map<String, Object> visible() {
        return Objects.requireNonNullElse(trial.get(), properties);
    }

    @Override
    public String[] getPropertyNames() {
        return visible().keySet().toArray(String[]::new);
    }

    @Override
    public boolean containsProperty(String name) {
        return visible().containsKey(name);
    }

    @Override
    public Object getProperty(String name) {
        return visible().get(name);
    }
}
