package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.config.LoggingConfig;
import io.balsa.server.config.MonitoringConfig;
import io.balsa.server.http.Monitoring;
import io.balsa.server.support.Cli;
import io.balsa.server.support.Host;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.HttpApiClient.Answer;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.server.support.Repository;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.testrules.TestTimeouts;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@code curl} lines of the manual, in their order, and compares the fields of the answers. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("slow")
@Tag("full")
class HttpApiDocumentTest {
    private static final String PROMPT = "$ ";

    /** A line of the manual with the answer below it. */
    private record Example(String command, List<String> answer) {}

    @TempDir
    private Path directory;

    @Test
    void eachCommandOfTheManualWorks() throws IOException {
        Host.requireSuccess("curl 7.82 or later is not installed", "curl", "--json", "{}", "--version");
        List<Example> examples = examples();
        assertThat(examples).hasSizeGreaterThan(8);
        Cli.run(
                        "certificates",
                        "create",
                        "--directory",
                        directory.resolve("certificates").toString(),
                        "n1")
                .succeeded();
        try (CoordinationNode node = OneNode.builder().start();
                Monitoring plain = open(Optional.empty());
                Monitoring encrypted = open(Optional.of(TlsOptions.of(
                        directory.resolve("certificates/n1.pem"),
                        directory.resolve("certificates/n1-key.pem"),
                        directory.resolve("certificates/authority.pem"))))) {
            node.awaitReady(JarProcess.PATIENCE);
            plain.show(node);
            encrypted.show(node);
            Object greetingRevision = null;
            String lease = "";
            String documentedLease = "no lease yet";
            for (Example example : examples) {
                String command = example.command()
                        .replace(
                                "http://127.0.0.1:7301",
                                "http://" + plain.addresses().get(0))
                        .replace(
                                "https://localhost:7301",
                                "https://localhost:"
                                        + encrypted.addresses().get(0).port())
                        .replace("\"hasRevision\":17", "\"hasRevision\":" + greetingRevision)
                        .replace(documentedLease, lease);
                assertThat(command).as("an address of the test").doesNotContain(":7301");
                List<String> answer = run(command, Math.max(1, example.answer().size()));
                if (example.answer().isEmpty()) {
                    assertThat(answer).as(command).noneMatch(line -> line.contains("\"error\""));
                    continue;
                }
                assertThat(answer).as(command).hasSameSizeAs(example.answer());
                for (int i = 0; i < answer.size(); i++) {
                    String documented = example.answer().get(i);
                    assertThat(shape(answer.get(i))).as(command).isEqualTo(shape(documented));
                    if (documented.equals("{\"key\":\"greeting\",\"revision\":17}")) {
                        greetingRevision = Cli.parseJson(answer.get(i)).get("revision");
                    }
                    if (documented.startsWith("{") && documented.contains("\"lease\"")) {
                        documentedLease = Cli.parseJson(documented).get("lease").toString();
                        lease = Cli.parseJson(answer.get(i)).get("lease").toString();
                    }
                }
            }
        }
    }

    @Test
    void theProgramOfTheManualWorks() throws IOException {
        Host.requireSuccess("Python is not installed", "python3", "--version");
        List<String> manual = Repository.lines("docs/reference/http-api.md");
        int begin = manual.indexOf("```python") + 1;
        List<String> program = manual.subList(
                begin, begin + manual.subList(begin, manual.size()).indexOf("```"));
        try (CoordinationNode node = OneNode.builder().start();
                Monitoring port = open(Optional.empty())) {
            node.awaitReady(JarProcess.PATIENCE);
            port.show(node);
            String address = port.addresses().get(0).toString();
            HttpApiClient client = HttpApiClient.of(address);
            for (String name : List.of("report", "100 % + a&b; größer #1")) {
                Process python = new ProcessBuilder(
                                "python3",
                                "-c",
                                String.join("\n", program)
                                        .replace("127.0.0.1:7301", address)
                                        .replace("\"report\"", "\"" + name + "\""))
                        .redirectErrorStream(true)
                        .start();
                assertThat(new String(python.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                        .isEmpty();
                assertThat(client.get("/v1/key?name=last-report").get("value").toString())
                        .startsWith("written with token ");
                Answer lock = client.get("/v1/lock?name=" + HttpApiClient.encoded(name));
                assertThat(lock.json()).containsEntry("name", name).containsEntry("held", false);
            }
        }
    }

    private Monitoring open(Optional<TlsOptions> tls) {
        return Monitoring.open(
                new MonitoringConfig(
                        List.of(new HostAndPort("127.0.0.1", 0)),
                        Duration.ofSeconds(1),
                        tls.isPresent(),
                        LoggingConfig.defaults(),
                        Optional.empty()),
                directory,
                HttpApi.API,
                tls);
    }

    private static List<Example> examples() {
        List<Example> examples = new ArrayList<>();
        boolean isBlock = false;
        boolean isShell = false;
        for (String line : Repository.lines("docs/reference/http-api.md")) {
            if (line.startsWith("```")) {
                isShell = !isBlock && line.equals("```");
                isBlock = !isBlock;
            } else if (isShell && line.startsWith(PROMPT + "curl ")) {
                examples.add(new Example(line.substring(PROMPT.length()), new ArrayList<>()));
            } else if (isShell) {
                examples.get(examples.size() - 1).answer().add(line);
            }
        }
        return examples;
    }

    /** Reads as many lines as the manual has: a watch has no end. On a busy machine, it may begin with a comment. */
    private List<String> run(String command, int lines) throws IOException {
        Process curl = new ProcessBuilder("sh", "-c", command.replace("curl ", "exec curl --silent --show-error "))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        try (BufferedReader output = curl.inputReader(StandardCharsets.UTF_8)) {
            return output.lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith(":"))
                    .limit(lines)
                    .toList();
        } finally {
            curl.destroy();
        }
    }

    /** Numbers differ from one cluster to the next. */
    private static String shape(String line) {
        return line.replaceAll("\\d+-\\d+-\\d+@", "LEASE@").replaceAll("\\d+", "N");
    }
}
