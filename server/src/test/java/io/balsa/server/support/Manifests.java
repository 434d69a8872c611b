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
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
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

    /** The variables of the pod's container. Those that Kubernetes computes are no strings. */
    public static Map<Object, Object> environment(Map<String, Object> objects, Object pod) {
        Map<Object, Object> variables = new TreeMap<>();
        if (((Map<?, ?>) container(pod)).get("envFrom") instanceof List<?> sources) {
            sources.stream()
                    .map(source -> "ConfigMap/" + at(source, "configMapRef", "name"))
                    .filter(objects::containsKey)
                    .forEach(name -> variables.putAll((Map<?, ?>) at(objects, name, "data")));
        }
        for (Object variable : (List<?>) at(container(pod), "env")) {
            boolean isLiteral = ((Map<?, ?>) variable).containsKey("value");
            variables.put(at(variable, "name"), at(variable, isLiteral ? "value" : "valueFrom"));
        }
        return variables;
    }

    /** Edits the plain manifest for certificates of the user's own, as its first lines say. */
    public static String withCertificates(String manifest) {
        return manifest.replace("#tls ", "").replaceAll("(?m)^.* #key\n", "");
    }

    /**
     * Starts the node {@code balsa-1} with the configuration and the variables of its pod.
     *
     * @param root has the volume, and the Secrets as directories such as {@code balsa-tls}
     * @param release empty for this build
     */
    public static JarProcess startPod(Map<String, Object> objects, Path root, Optional<ReleasedServer> release)
            throws IOException {
        UnaryOperator<String> relocate =
                text -> text.replace("/var/lib/balsa", root.toString()).replace("/etc/balsa-", root + "/balsa-");
        Path config = configurationOfPod(objects, root);
        Files.writeString(config, relocate.apply(Files.readString(config)));
        Map<String, String> variables = new TreeMap<>();
        environment(objects, pod(objects))
                .forEach((name, value) -> variables.put((String) name, relocate.apply(value.toString())));
        Path hosts = Files.writeString(root.resolve("hosts"), "127.0.0.1 balsa-1.balsa balsa-1.balsa.team.svc\n");
        variables.put("JDK_JAVA_OPTIONS", "-Djdk.net.hosts.file=" + hosts);
        // The node listens on all interfaces, so it gets a network of its own.
        List<String> wrapper = List.of("unshare", "--net", "sh", "-c", "ip link set lo up && exec \"$@\"", "sh");
        List<String> arguments = List.of("serve", "--config", config.toString());
        return release.isPresent()
                ? JarProcess.startProgram(
                        root, variables, wrapper, release.get().program(), arguments)
                : JarProcess.start(root, variables, wrapper, arguments);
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
