package io.balsa.server;

import static io.balsa.server.support.YamlTree.at;
import static io.balsa.server.support.YamlTree.container;
import static io.balsa.server.support.YamlTree.named;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.balsa.server.base.ExitCode;
import io.balsa.server.config.ServerConfig;
import io.balsa.server.http.Api;
import io.balsa.server.http.Monitoring;
import io.balsa.server.http.api.HttpPorts;
import io.balsa.server.support.Cli;
import io.balsa.server.support.Manifests;
import io.balsa.server.support.Repository;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The files by which Balsa is installed name only commands, options, keys and exit codes that exist. */
@Tag("slow")
class DeliveryTest {
    private static final String UNIT = "deploy/systemd/balsa.service";
    private static final String KUBERNETES = "deploy/kubernetes/balsa.yaml";

    @TempDir
    private Path directory;

    @Test
    void theConfigurationOfTheArchiveIsValid() {
        ServerConfig config = ServerConfig.read(Repository.file("server/src/dist/conf/balsa.yaml"));
        assertThat(config.nodes()).hasSize(3);
        assertThat(config.followNodeList()).isTrue();
        // The unit makes the directory around it, where the node also writes the members that its list lacks.
        assertThat(config.dataDirectory()).isEqualTo(Path.of("/var/lib/balsa/data"));
        assertThat(Repository.lines(UNIT)).contains("StateDirectory=balsa");
    }

    @Test
    void theUnitRunsACommandThatExists() throws Exception {
        assertIsCommand(
                setting("ExecStart").replaceFirst("^/opt/balsa/bin/balsa ", "").split(" "));
        List<String> known = Arrays.stream(ExitCode.values())
                .map(code -> Integer.toString(code.code()))
                .toList();
        assertThat(known).contains(setting("RestartPreventExitStatus").split(" "));
        assertThat(setting("BALSA_SERVER_JAVA_OPTS", "Environment=BALSA_SERVER_JAVA_OPTS=(.*)"))
                .as("the default that java.sh lets BALSA_JAVA_OPTS override")
                .isEqualTo("-Xmx512m");

        Path analyze = Path.of("/usr/bin/systemd-analyze");
        assumeThat(analyze).exists();
        Path unit = directory.resolve("balsa.service");
        // systemd also checks that the program exists.
        Files.writeString(
                unit,
                String.join("\n", Repository.lines(UNIT)).replace("/opt/balsa/bin/balsa", "/bin/true"),
                StandardCharsets.UTF_8);
        assertThat(outputOf(analyze.toString(), "verify", unit.toString())).isEmpty();
    }

    /** With and without the lines for TLS. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachPodGetsAValidConfiguration(boolean isEncrypted) throws IOException {
        Map<String, Map<String, Object>> objects = kubernetes(isEncrypted);
        String template = (String) at(objects.get("ConfigMap"), "data", "balsa.yaml");
        int replicas = (int) at(objects.get("StatefulSet"), "spec", "replicas");
        for (int i = 0; i < replicas; i++) {
            Path file = Files.writeString(directory.resolve("balsa.yaml"), template.replace("NODE", "balsa-" + i));
            ServerConfig config = ServerConfig.read(file);
            assertThat(config.nodes()).hasSize(replicas);
            assertThat(config.followNodeList() && config.restoreLostNodes()).isTrue();
            assertThat(config.self().endpoint()).hasToString("balsa-" + i + ".balsa:7101");
            assertThat(config.clientPort()).isEqualTo(7201);
            assertThat(config.tls().isPresent()).isEqualTo(isEncrypted);
        }
    }

    @Test
    void podsAdvertiseNamesThatOtherNamespacesResolveAndTheCertificateHas() throws Exception {
        Map<String, Map<String, Object>> objects = kubernetes(true);
        Object container = container(at(objects.get("StatefulSet"), "spec", "template", "spec"));
        assertThat(at(named(at(container, "env"), "POD_NAMESPACE"), "valueFrom", "fieldRef", "fieldPath"))
                .isEqualTo("metadata.namespace");
        Path template = Files.writeString(
                directory.resolve("template.yaml"), (String) at(objects.get("ConfigMap"), "data", "balsa.yaml"));
        String start = (String) ((List<?>) at(container, "args")).get(0);
        String fill = start.substring(0, start.indexOf(" /etc/balsa/"));
        String filled = outputOf(
                "sh", "-c", "HOSTNAME=balsa-1 POD_NAMESPACE=default; " + fill + " \"$0\"", template.toString());

        String advertised = ServerConfig.read(Files.writeString(directory.resolve("balsa.yaml"), filled))
                .clientAddress();
        assertThat(advertised).isEqualTo("balsa-1.balsa.default.svc");
        assertThat(Repository.lines("docs/operations/kubernetes.md"))
                .anyMatch(
                        line -> line.startsWith("balsa certificates create") && line.contains("," + advertised + ","));
    }

    @Test
    void theFilesForTlsAreThoseOfTheSecret() {
        Object pod = at(kubernetes(true).get("StatefulSet"), "spec", "template", "spec");
        Map<?, ?> mount = named(at(container(pod), "volumeMounts"), "tls");
        String secret = (String) at(named(at(pod, "volumes"), "tls"), "secret", "secretName");
        String command = String.join(" ", Repository.lines("docs/operations/kubernetes.md"));
        assertThat(command).contains("kubectl create secret generic " + secret);
        for (Object variable : (List<?>) at(container(pod), "env")) {
            if (((String) at(variable, "name")).startsWith("BALSA_TLS_")) {
                String value = (String) at(variable, "value");
                assertThat(value).startsWith(mount.get("mountPath") + "/");
                assertThat(command).contains("--from-file=" + Path.of(value).getFileName() + "=certificates/");
            }
        }
    }

    @Test
    void theProbesAskPagesThatExist() throws Exception {
        Map<String, Map<String, Object>> objects = kubernetes(false);
        Object container = container(at(objects.get("StatefulSet"), "spec", "template", "spec"));
        String template = (String) at(objects.get("ConfigMap"), "data", "balsa.yaml");
        int port = ServerConfig.read(
                        Files.writeString(directory.resolve("balsa.yaml"), template.replace("NODE", "balsa-0")))
                .monitoring()
                .endpoints()
                .get(0)
                .port();
        try (Monitoring monitoring = HttpPorts.open(directory, new Api(List.of()))) {
            for (String name : List.of("livenessProbe", "readinessProbe")) {
                Object request = at(container, name, "httpGet");
                assertThat(at(named(at(container, "ports"), (String) at(request, "port")), "containerPort"))
                        .isEqualTo(port);
                URI page = URI.create("http://" + monitoring.addresses().get(0) + at(request, "path"));
                assertThat(HttpClient.newHttpClient()
                                .send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString())
                                .statusCode())
                        .as("%s", page)
                        .isIn(200, 503);
            }
        }
    }

    @Test
    void thePortsOfAllFilesAreTheSame() {
        Map<String, Map<String, Object>> objects = kubernetes(false);
        Object container = container(at(objects.get("StatefulSet"), "spec", "template", "spec"));
        Map<String, Object> ports = new TreeMap<>();
        ((List<?>) at(container, "ports"))
                .forEach(port -> ports.put((String) at(port, "name"), at(port, "containerPort")));
        assertThat(ports).containsOnly(entry("clients", 7201), entry("nodes", 7101), entry("http", 7301));
        assertThat((List<?>) at(objects.get("Service"), "spec", "ports"))
                .allSatisfy(port -> assertThat(ports).containsEntry((String) at(port, "name"), at(port, "port")));
        assertThat((List<?>) at(objects.get("NetworkPolicy"), "spec", "ingress"))
                .allSatisfy(rule ->
                        assertThat(ports).containsKey((String) at(((List<?>) at(rule, "ports")).get(0), "port")));
        assertThat(Repository.lines("deploy/docker/Dockerfile")).contains("EXPOSE 7201 7101 7301");
    }

    @Test
    void thePodsRunCommandsThatExist() {
        Map<String, Map<String, Object>> objects = kubernetes(false);
        Map<String, Object> pods = objects.get("StatefulSet");
        Object container = container(at(pods, "spec", "template", "spec"));
        String start = (String) ((List<?>) at(container, "args")).get(0);
        assertIsCommand(start.substring(start.indexOf("exec balsa ") + 11).split(" "));

        Object labels = at(pods, "spec", "template", "metadata", "labels");
        assertThat(at(objects.get("PodDisruptionBudget"), "spec", "selector", "matchLabels"))
                .isEqualTo(labels);
        assertThat(at(objects.get("Service"), "spec", "selector")).isEqualTo(labels);
        assertThat(at(objects.get("NetworkPolicy"), "spec", "podSelector", "matchLabels"))
                .isEqualTo(labels);
        assertThat(at(pods, "spec", "serviceName")).isEqualTo(at(objects.get("Service"), "metadata", "name"));
    }

    @Test
    void theOperatorsPagesNameCommandsThatExist() {
        List<String> commands = Stream.of("operations", "membership", "kubernetes", "troubleshooting")
                .flatMap(page -> Repository.lines("docs/operations/" + page + ".md").stream())
                .map(line -> line.replaceFirst("^ *kubectl exec (?:-i )?\\S+ -- (.*?)(?: && .*)?$", "$1"))
                .filter(line -> line.startsWith("balsa "))
                .toList();
        assertThat(commands)
                .hasSizeGreaterThan(5)
                .allSatisfy(command ->
                        assertIsCommand(command.substring("balsa ".length()).split(" ")));
    }

    @Test
    void theImageRunsACommandThatExists() {
        String command = Repository.lines("deploy/docker/Dockerfile").stream()
                .filter(line -> line.startsWith("CMD "))
                .findAny()
                .orElseThrow();
        assertIsCommand(command.replaceAll("^CMD \\[\"|\"]$", "").split("\", \""));
    }

    @Test
    void bashCompletesCommands() throws Exception {
        Path script = Files.writeString(
                directory.resolve("balsa.bash"), Cli.run("completion").out());
        assertThat(
                        outputOf(
                                "bash",
                                "-c",
                                "set -e; source " + script
                                        + "; COMP_WORDS=(balsa sta) COMP_CWORD=1; _complete_balsa balsa sta balsa; echo \"${COMPREPLY[@]}\""))
                .isEqualTo("status\n");
    }

    private static void assertIsCommand(String... arguments) {
        // Fails for a command or an option that does not exist.
        assertThat(Balsa.commandLine().parseArgs(arguments).hasSubcommand()).isTrue();
    }

    private static String setting(String name) {
        return setting(name, name + "=(.*)");
    }

    private static String setting(String name, String pattern) {
        return Repository.lines(UNIT).stream()
                .map(Pattern.compile(pattern)::matcher)
                .filter(Matcher::matches)
                .map(line -> line.group(1))
                .findAny()
                .orElseThrow(() -> new AssertionError(UNIT + " has no " + name));
    }

    /**
     * The objects by their kind.
     *
     * @param isEncrypted whether the lines for TLS are in effect
     */
    @SuppressWarnings("unchecked")
    private static Map<String, Map<String, Object>> kubernetes(boolean isEncrypted) {
        String text = String.join("\n", Repository.lines(KUBERNETES));
        Map<String, Map<String, Object>> objects = new LinkedHashMap<>();
        Load yaml = new Load(LoadSettings.builder().build());
        for (Object object : yaml.loadAllFromString(isEncrypted ? Manifests.withCertificates(text) : text)) {
            Map<String, Object> map = (Map<String, Object>) object;
            objects.put((String) map.get("kind"), map);
        }
        return objects;
    }

    private static String outputOf(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
