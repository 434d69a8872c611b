package io.balsa.server.support;

import static io.balsa.server.support.YamlTree.at;
import static io.balsa.server.support.YamlTree.container;
import static io.balsa.server.support.YamlTree.named;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Reads the Kubernetes objects of Balsa's servers, keyed by names such as {@code StatefulSet/balsa}. */
public final class Manifests {
    private Manifests() {}

    /** Runs the part of the pod's command that writes the configuration of {@code balsa-1} in {@code team}. */
    public static Path configurationOfPod(Map<String, Object> objects, Path directory) throws IOException {
        Path mount = Files.createTempDirectory(directory, "mount");
        for (Map.Entry<?, ?> file : ((Map<?, ?>) at(objects, mountedConfigMap(objects), "data")).entrySet()) {
            Files.writeString(mount.resolve((String) file.getKey()), (String) file.getValue());
        }
        String start = (String) ((List<?>) at(container(pod(objects)), "args")).get(0);
        String fill = start.substring(0, start.indexOf(" >/tmp/balsa.yaml")).replace("/etc/balsa", "\"$0\"");
        return Files.writeString(
                mount.resolve("filled"),
                outputOf(Host.run(
                        List.of("sh", "-c", "HOSTNAME=balsa-1 POD_NAMESPACE=team; " + fill, mount.toString()))));
    }

    public static String mountedConfigMap(Map<String, Object> objects) {
        return "ConfigMap/" + at(named(at(pod(objects), "volumes"), "config"), "configMap", "name");
    }

    public static Object pod(Map<String, Object> objects) {
        return at(objects, "StatefulSet/balsa", "spec", "template", "spec");
    }

    public static Map<String, Object> parse(String manifest) {
        Map<String, Object> objects = new TreeMap<>();
        new Load(LoadSettings.builder().build())
                .loadAllFromString(manifest)
                .forEach(object -> objects.put(at(object, "kind") + "/" + at(object, "metadata", "name"), object));
        return objects;
    }

    public static String outputOf(Host.Result result) {
        assertThat(result.exitCode()).as("%s", result.output()).isZero();
        return result.output();
    }
}
