package io.balsa.server.kubernetes;

import static io.balsa.server.support.Manifests.configurationOfPod;
import static io.balsa.server.support.Manifests.environment;
import static io.balsa.server.support.Manifests.mountedConfigMap;
import static io.balsa.server.support.Manifests.outputOf;
import static io.balsa.server.support.Manifests.parse;
import static io.balsa.server.support.Manifests.pod;
import static io.balsa.server.support.YamlTree.at;
import static io.balsa.server.support.YamlTree.container;
import static io.balsa.server.support.YamlTree.named;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.config.ServerConfig;
import io.balsa.server.support.Host;
import io.balsa.server.support.Manifests;
import io.balsa.server.support.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Builds what {@code docs/operations/kubernetes.md} describes, and submits it to a real API server. */
@Tag("slow")
@DisabledIfEnvironmentVariable(
        named = "BALSA_TEST_WITHOUT_KUBERNETES",
        matches = "true",
        disabledReason = ".ci/run needs micromamba to install kube-apiserver")
class KubernetesManifestsTest {
    private static final String COMPONENT = "- ../deploy/kubernetes/components/";
    private static KubeApiServer server;

    @TempDir
    private Path directory;

    private Path config;

    @BeforeAll
    static void startServer(@TempDir Path data) throws IOException {
        server = new KubeApiServer(data);
        server.start();
        outputOf(server.kubectl("create", "namespace", "team"));
        // The mode `enforce` would check only pods, and not their templates.
        outputOf(server.kubectl("label", "namespace", "team", "pod-security.kubernetes.io/warn=restricted"));
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void copyTheConfiguration() throws IOException {
        Files.createSymbolicLink(
                directory.resolve("deploy"), Repository.file("deploy").toRealPath());
        config = Files.copy(
                Repository.file("deploy/kubernetes/config/config.yaml"),
                Files.createDirectory(directory.resolve("my-balsa")).resolve("config.yaml"));
    }

    static Stream<List<String>> combinations() throws IOException {
        try (Stream<Path> folders = Files.list(Repository.file("deploy/kubernetes/components"))) {
            List<String> all =
                    folders.map(path -> path.getFileName().toString()).sorted().toList();
            return IntStream.range(0, 1 << all.size())
                    .mapToObj(bits -> all.stream()
                            .filter(name -> (bits & (1 << all.indexOf(name))) != 0)
                            .toList())
                    .filter(names -> names.contains("tls") ? !names.contains("key") : !names.contains("cert-manager"));
        }
    }

    @ParameterizedTest
    @MethodSource("combinations")
    void eachCombinationOfComponentsIsAcceptedAndTakesEffect(List<String> components) throws IOException {
        boolean isStopped = components.contains("maintenance");
        Files.writeString(config, Files.readString(config).replace("id: main", "id: main-2\n  join: true"));
        String built = build(components);
        outputOf(submit(built));

        assertThat(built).contains("image: registry.example.com/balsa:1").doesNotContain("balsa:latest");
        assertThat(built.contains("requiredDuringScheduling")).isEqualTo(components.contains("anti-affinity"));
        assertThat(Stream.of("balsa serve", "livenessProbe", "readinessProbe"))
                .allMatch(text -> built.contains(text) != isStopped);
        Map<String, Object> objects = parse(built);
        ServerConfig node = ServerConfig.read(configurationOfPod(objects, directory));
        assertThat(node.clusterId()).isEqualTo("main-2");
        assertThat(node.clientAddress()).isEqualTo("balsa-1.balsa.team.svc");
        assertThat(node.join()).isEqualTo(!isStopped);
        assertThat(node.tls().isPresent()).isEqualTo(components.contains("tls"));
        assertMountsItsCertificate(objects, pod(objects), components);
        assertMountsItsKey(objects, pod(objects), components);
        assertThat(built.toLowerCase(Locale.ROOT)).doesNotContain("insecure");
        if (components.contains("backup")) {
            Object job = at(objects, "CronJob/balsa-backup", "spec", "jobTemplate", "spec", "template", "spec");
            assertThat(environment(objects, job).containsKey("BALSA_TLS_KEY")).isEqualTo(components.contains("tls"));
            assertMountsItsCertificate(objects, job, components);
            assertMountsItsKey(objects, job, components);
            assertThat(at(objects, "Deployment/balsa-backups", "spec", "replicas"))
                    .isEqualTo(isStopped ? 1 : 0);
        }
    }

    private static void assertMountsItsKey(Map<String, Object> objects, Object pod, List<String> components) {
        Object path = environment(objects, pod).get("BALSA_CLUSTER_KEY");
        if (components.contains("key")) {
            assertThat(path)
                    .isEqualTo(at(named(at(container(pod), "volumeMounts"), "key"), "mountPath") + "/cluster.key");
            assertThat(Repository.lines("docs/operations/kubernetes.md"))
                    .anyMatch(line -> line.endsWith("kubectl create secret generic "
                            + at(named(at(pod, "volumes"), "key"), "secret", "secretName")
                            + " --from-file=cluster.key"));
        } else {
            assertThat(path).isNull();
        }
    }

    private static void assertMountsItsCertificate(Map<String, Object> objects, Object pod, List<String> components) {
        if (!components.contains("tls")) {
            return;
        }
        Map<?, ?> secret = (Map<?, ?>) at(named(at(pod, "volumes"), "tls"), "secret");
        assertThat(secret.get("secretName")).isEqualTo("balsa-tls");
        if (!components.contains("cert-manager")) {
            assertThat(secret.get("items")).isNull();
            return;
        }
        Map<Object, Object> keys = new TreeMap<>();
        for (Object item : (List<?>) at(secret, "items")) {
            keys.put("/etc/balsa-tls/" + at(item, "path"), at(item, "key"));
        }
        assertThat(Stream.of("BALSA_TLS_CERTIFICATE", "BALSA_TLS_KEY", "BALSA_TLS_AUTHORITY")
                        .map(environment(objects, pod)::get)
                        .map(keys::get))
                .containsExactly("tls.crt", "tls.key", "ca.crt");
    }

    @Test
    void theBackupsOutliveTheDeletionOfTheKustomization() throws IOException {
        build(List.of("backup"));
        String overlay = config.getParent().toString();
        // An overlay of the last release may patch the volume.
        Files.writeString(
                config.resolveSibling("kustomization.yaml"),
                """
                patches:
                  - patch: '{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: balsa-backups}, spec: {storageClassName: slow}}'
                """,
                StandardOpenOption.APPEND);
        Path volume = Repository.file("deploy/kubernetes/components/backup/volume.yaml");
        outputOf(server.kubectl("apply", "--namespace=team", "--filename=" + volume));
        outputOf(server.kubectl("apply", "--kustomize=" + overlay));
        assertThat(outputOf(server.kubectl("delete", "--kustomize=" + overlay, "--wait=false")))
                .contains("balsa-backup");

        assertThat(outputOf(server.kubectl("get", "--namespace=team", "pvc/balsa-backups", "--output=yaml")))
                .doesNotContain("deletionTimestamp");
    }

    @Test
    void certManagerWithoutTlsIsRejected() throws IOException {
        assertThat(submit(build(List.of("cert-manager"))).output()).contains("secretName: Required value");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void thePlainManifestIsAcceptedAndEqualsTheKustomization(boolean hasTls) throws IOException {
        String plain = hasTls ? Manifests.withCertificates(plainManifest()) : plainManifest();
        String built = build(List.of(hasTls ? "tls" : "key"));
        assertThat(effectOf(built.replace("registry.example.com/balsa:1", "balsa:latest")))
                .usingRecursiveComparison()
                .ignoringCollectionOrder()
                .isEqualTo(effectOf(plain));
    }

    @Test
    void theFolderCanBeAppliedLikeThePlainManifest() throws IOException {
        String folder = outputOf(server.kubectl(
                "create",
                "--filename=" + Repository.file("deploy/kubernetes"),
                "--dry-run=server",
                "--namespace=team",
                "--output=yaml"));

        assertThat(parse(folder)).containsOnlyKeys(parse(plainManifest()).keySet());
    }

    @Test
    void eachConfigurationHasItsOwnConfigMapSoThatARolloutCanBeUndone() throws IOException {
        String before = mountedConfigMap(parse(build(List.of())));
        Files.writeString(config, Files.readString(config).replace("7301", "7302"));
        Map<String, Object> after = parse(build(List.of()));
        assertThat(after).containsKey(mountedConfigMap(after)).doesNotContainKey(before);
    }

    @Test
    void theSpringClientOfThePageHasTheClusterId() throws IOException {
        String id = ServerConfig.read(configurationOfPod(parse(plainManifest()), directory))
                .clusterId();
        assertThat(Repository.lines("docs/operations/kubernetes.md"))
                .anyMatch(line -> line.contains("cluster-id: " + id + " "));
    }

    @Test
    void theExampleWithEmbeddedNodesIsAccepted() throws IOException {
        String built = kustomize(Repository.file("examples/spring-boot/kubernetes"));
        assertThat(outputOf(submit(built))).contains("kind: StatefulSet");
    }

    @ParameterizedTest
    @CsvSource({
        "minReadySeconds, minReadySecond, unknown field",
        "runAsNonRoot: true, runAsNonRoot: false, would violate PodSecurity",
    })
    void theServerRejectsAFaultyManifest(String right, String wrong, String error) throws IOException {
        Host.Result result = submit(plainManifest().replace(right, wrong));
        assertThat(result.exitCode()).isNotZero();
        assertThat(result.output()).contains(error);
    }

    private static String plainManifest() throws IOException {
        return Files.readString(Repository.file("deploy/kubernetes/balsa.yaml"));
    }

    /** Builds the kustomization of the page, with only these components. */
    private String build(List<String> components) throws IOException {
        String page = Files.readString(Repository.file("docs/operations/kubernetes.md"));
        int start = page.indexOf("namespace: default");
        String text = page.substring(start, page.indexOf("```", start)).replace("default", "team");
        assertThat(text).contains("\n" + COMPONENT + "key");
        text = text.replace(COMPONENT + "key", "#" + COMPONENT + "key");
        for (String name : components) {
            assertThat(text).contains("#" + COMPONENT + name);
            text = text.replace("#" + COMPONENT + name, COMPONENT + name);
        }
        return kustomize(Files.writeString(config.resolveSibling("kustomization.yaml"), text)
                .getParent());
    }

    private static String kustomize(Path folder) {
        return outputOf(server.kubectl("kustomize", folder.toString()));
    }

    /** The output has the objects as the server would store them. */
    private Host.Result submit(String manifest) throws IOException {
        return server.kubectl(
                "create",
                "--filename=" + Files.writeString(directory.resolve("manifest.yaml"), manifest),
                "--namespace=team",
                "--dry-run=server",
                "--validate=strict",
                "--warnings-as-errors",
                "--output=yaml");
    }

    /** The specs of the accepted objects, with the contents of the ConfigMaps in place of the references to them. */
    private Map<String, Object> effectOf(String manifest) throws IOException {
        Map<String, Object> objects = parse(outputOf(submit(manifest)));
        Object pod = pod(objects);
        Map<String, Object> effect = new TreeMap<>();
        effect.put("configuration", yaml().loadFromString(Files.readString(configurationOfPod(objects, directory))));
        effect.put("environment", environment(objects, pod));
        ((Map<?, ?>) container(pod)).keySet().removeAll(List.of("env", "envFrom"));
        named(at(pod, "volumes"), "config").remove("configMap");
        ((Map<?, ?>) at(objects, "StatefulSet/balsa", "spec", "template", "metadata")).remove("annotations");
        objects.keySet().removeIf(name -> name.startsWith("ConfigMap/"));
        objects.forEach((name, object) -> effect.put(name, at(object, "spec")));
        return effect;
    }

    private static Load yaml() {
        return new Load(LoadSettings.builder().build());
    }
}
