package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.Cli;
import io.balsa.server.support.Host;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.Manifests;
import io.balsa.server.support.ReleasedServer;
import io.balsa.server.support.Repository;
import io.balsa.server.support.YamlTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The kustomization that a user wrote for a release works with today's manifests, and the names in it remain. */
@DisabledIfEnvironmentVariable(
        named = "BALSA_TEST_WITHOUT_KUBERNETES",
        matches = "true",
        disabledReason = ".ci/run needs micromamba to install kubectl")
class ReleasedDeploymentIT {
    private static final String COMPONENT = "- ../deploy/kubernetes/components/";

    /** It maps the keys of the Secret that the component {@code tls} mounts, so it never stands alone. */
    private static final String CERT_MANAGER = "cert-manager";

    /** It is no longer in the output, so that it outlives {@code kubectl delete -k}. */
    private static final String BACKUP_VOLUME = "PersistentVolumeClaim/balsa-backups";

    /** Shows that the build has the user's copy of the configuration, which otherwise may equal Balsa's. */
    private static final String OWN_LINE = "# The user's own line.";

    @TempDir
    private Path directory;

    static Stream<Arguments> builds() throws IOException {
        Stream.Builder<Arguments> builds = Stream.builder();
        for (Release release : Release.withKustomization()) {
            List<String> all =
                    List.copyOf(expectedOf(release).part("components").keySet());
            builds.add(Arguments.of(release, List.of())).add(Arguments.of(release, all));
            for (String component : all) {
                if (component.equals(CERT_MANAGER)) {
                    builds.add(Arguments.of(release, List.of("tls", component)));
                    builds.add(Arguments.of(release, List.of("tls", "backup", component)));
                } else {
                    builds.add(Arguments.of(release, List.of(component)));
                }
            }
        }
        return builds.build();
    }

    /** A release lists only its new names, so this adds those of the first one with a kustomization. */
    private static ExpectedState expectedOf(Release release) throws IOException {
        ExpectedState first = ExpectedState.of(new Release(release.directory().resolveSibling("6cdfc01b")));
        ExpectedState own = ExpectedState.of(release);
        Map<String, Object> components = new TreeMap<>(first.part("components"));
        components.putAll(own.part("components"));
        Map<String, Object> names = new HashMap<>(first.json());
        names.putAll(own.json());
        names.put("components", components);
        return new ExpectedState(names);
    }

    @ParameterizedTest
    @MethodSource("builds")
    void theKustomizationBuilds(Release release, List<String> components) throws IOException {
        ExpectedState expected = expectedOf(release);
        String built = build(release, components);
        Map<String, Object> objects = Manifests.parse(built);

        assertThat(objects.keySet()).containsAll(expected.strings("objects"));
        assertThat(built.lines().filter(line -> line.contains(" image: ")))
                .isNotEmpty()
                .allMatch(line -> line.endsWith(" registry.example.com/balsa:1"));
        assertThat(YamlTree.at(objects, "StatefulSet/balsa", "spec", "replicas"))
                .isEqualTo(3);
        assertThat(YamlTree.at(objects, Manifests.mountedConfigMap(objects), "data", "config.yaml"))
                .isEqualTo(Files.readString(directory.resolve("my-balsa/config.yaml")));
        for (String name : components) {
            ExpectedState added = new ExpectedState(new ExpectedState(expected.part("components")).part(name));
            assertThat(built.lines().map(String::strip)).as(name).containsAll(added.strings("lines"));
            if (added.json().containsKey("objects")) {
                assertThat(objects.keySet())
                        .as(name)
                        .doesNotContain(BACKUP_VOLUME)
                        .containsAll(added.strings("objects").stream()
                                .filter(object -> !object.equals(BACKUP_VOLUME))
                                .toList());
            }
            if (name.equals(CERT_MANAGER)) {
                assertThat(built.split("(?m)^---$", -1))
                        .filteredOn(object -> object.contains("secretName: balsa-tls") && object.contains("volumes:"))
                        .hasSizeGreaterThanOrEqualTo(components.contains("backup") ? 2 : 1)
                        .allSatisfy(workload ->
                                assertThat(workload.lines().map(String::strip)).containsAll(added.strings("lines")));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withKustomization")
    void aNodeStartsWithTheConfigurationAndReportsTheHealthPartsAndMetrics(Release release) throws IOException {
        Path config = Manifests.configurationOfPod(Manifests.parse(build(release, List.of("tls"))), directory);
        Path certificates = directory.resolve("certificates");
        Cli.run("certificates", "create", "--directory", certificates.toString(), "n1=balsa-1.balsa")
                .succeeded();
        int httpPort = LocalPorts.free();
        // Only the paths, ports and interface of the pod change. The other pods don't resolve, as before they start.
        Files.writeString(
                config,
                Files.readString(config)
                        .replaceAll("7101\\b", Integer.toString(LocalPorts.free()))
                        .replaceAll("port: 7201\\b", "port: " + LocalPorts.free())
                        .replace("0.0.0.0:7301", "127.0.0.1:" + httpPort)
                        .replace("0.0.0.0", "127.0.0.1")
                        .replace("/var/lib/balsa", directory.toString())
                        .replace("/etc/balsa-tls/certificate.pem", "/etc/balsa-tls/n1.pem")
                        .replace("/etc/balsa-tls/key.pem", "/etc/balsa-tls/n1-key.pem")
                        .replace("/etc/balsa-tls", certificates.toString()));
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 balsa-1.balsa balsa-1.balsa.team.svc\n");

        try (JarProcess node = JarProcess.start(
                directory,
                Map.of("JDK_JAVA_OPTIONS", "-Djdk.net.hosts.file=" + hosts),
                List.of("serve", "--config", config.toString()))) {
            node.awaitLine(line -> line.startsWith("ready:"));
            HttpApiClient http = HttpApiClient.of("127.0.0.1:" + httpPort);
            ExpectedState expected = expectedOf(release);
            await().untilAsserted(() -> {
                assertThat(ReleasedOperationsIT.healthParts(http)).containsAll(expected.strings("healthParts"));
                assertThat(expected.stringsIfAny("metrics"))
                        .isSubsetOf(ReleasedOperationsIT.metricNames(http).toList());
            });
        }
    }

    /**
     * The pod of the last release's overlay changes only its image, so either version must start with the other's
     * settings and data.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOverlayRollsForwardAndBack(boolean hasTls) throws IOException {
        Host.requireRoot("the node runs in a network namespace");
        Host.requireCommand("ip");
        Host.requireSuccess("namespaces are not permitted", "unshare", "--net", "true");
        Release release = Release.withKustomization().get(0);
        String built = build(release, hasTls ? List.of("tls") : List.of());
        assertThat(built).as("it needs no new Secret").doesNotContain("balsa-key");
        Map<String, Object> objects = Manifests.parse(built);
        if (hasTls) {
            Path secret = directory.resolve("balsa-tls");
            Cli.run("certificates", "create", "--directory=" + secret, "balsa=balsa,balsa-1.balsa")
                    .succeeded();
            Files.move(secret.resolve("balsa.pem"), secret.resolve("certificate.pem"));
            Files.move(secret.resolve("balsa-key.pem"), secret.resolve("key.pem"));
        }
        if (!hasTls) {
            try (JarProcess node = Manifests.startPod(objects, directory, Optional.empty())) {
                assertThat(node.awaitEnd().err()).contains("BALSA_INSECURE");
            }
            Path overlay = directory.resolve("my-balsa");
            Files.write(
                    overlay.resolve("kustomization.yaml"),
                    Repository.lines("docs/operations/kubernetes.md").stream()
                            .filter(line -> line.startsWith("patches: "))
                            .toList(),
                    StandardOpenOption.APPEND);
            objects =
                    Manifests.parse(Manifests.outputOf(Host.run(List.of("kubectl", "kustomize", overlay.toString()))));
        }
        Optional<ReleasedServer> last = Optional.of(ReleasedServer.last());
        assertStarts(objects, last);
        assertStarts(objects, Optional.empty());
        assertStarts(objects, last);
    }

    private void assertStarts(Map<String, Object> objects, Optional<ReleasedServer> release) throws IOException {
        try (JarProcess node = Manifests.startPod(objects, directory, release)) {
            node.awaitLine(line -> line.startsWith("ready:"));
            node.terminate().succeeded();
        }
    }

    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withKustomization")
    void theAlertsAndFilesRemain(Release release) throws IOException {
        ExpectedState expected = expectedOf(release);
        // This one is commented out, since it can't tell an election's standby from a client that is stuck.
        assertThat(Repository.lines("deploy/monitoring/prometheus-alerts.yml").stream()
                        .map(line -> line.replace("#- alert: BalsaLockWaitIsLong", "BalsaLockWaitIsLong"))
                        .map(line -> line.strip().replace("- alert: ", "")))
                .containsAll(expected.strings("alerts"));
        assertThat(expected.strings("files"))
                .allSatisfy(file -> assertThat(Repository.file(file)).isRegularFile());
    }

    /** Builds the folder beside {@code deploy}, with these components uncommented. */
    private String build(Release release, List<String> components) throws IOException {
        Host.requireCommand("kubectl");
        Files.createSymbolicLink(
                directory.resolve("deploy"), Repository.file("deploy").toRealPath());
        Path folder = Files.createDirectory(directory.resolve("my-balsa"));
        String kustomization = Files.readString(release.file("my-balsa/kustomization.yaml"));
        for (String name : components) {
            kustomization = kustomization.replace("#" + COMPONENT + name, COMPONENT + name);
        }
        Files.writeString(folder.resolve("kustomization.yaml"), kustomization);
        Files.writeString(
                folder.resolve("config.yaml"),
                Files.readString(release.file("my-balsa/config.yaml")) + OWN_LINE + "\n");
        return Manifests.outputOf(Host.run(List.of("kubectl", "kustomize", folder.toString())));
    }
}
