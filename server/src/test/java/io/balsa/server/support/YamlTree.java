package io.balsa.server.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;

/** Navigates the maps and lists of a parsed Kubernetes manifest, and fails if an element is missing. */
public final class YamlTree {
    private YamlTree() {}

    public static Object at(Object object, String... path) {
        Object found = object;
        for (String key : path) {
            found = ((Map<?, ?>) found).get(key);
            assertThat(found).as(String.join(".", path)).isNotNull();
        }
        return found;
    }

    public static Object container(Object pod) {
        return ((List<?>) at(pod, "containers")).get(0);
    }

    public static Map<?, ?> named(Object list, String name) {
        return ((List<?>) list)
                .stream()
                        .map(item -> (Map<?, ?>) item)
                        .filter(item -> name.equals(item.get("name")))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("there is no '" + name + "'"));
    }
}
