package io.balsa.server.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftGroupClient;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The program on the other host of {@link StrangerIT}. It tries Balsa's own clients and curl without the cluster's
 * key, and fails if one gets in. Before and afterwards it uses the key, which shows that the node is reachable and
 * unchanged.
 */
final class Visitor {
    static final String NODE = "10.0.0.1";

    private static final String SECRET = "Lisbon";

    /** No TLS, the public part alone, and a certificate of another key from a client that trusts the node. */
    private static final List<String> STRANGERS = List.of(
            "", "--cluster-key=public.pem", "--tls-ca=public.pem --tls-cert=other/n1.pem --tls-key=other/n1-key.pem");

    private Visitor() {}

    /** Takes the kind of node, its host as its certificate names it, and the path of its key. */
    public static void main(String[] arguments) throws IOException {
        String kind = arguments[0];
        String host = arguments[1];
        String peerPort = host + ":7101";
        String clientPort = host + ":7201";
        boolean isGroup = kind.startsWith("group");
        String group = kind.equals("groups") ? "--group=teas" : "";
        String owner = String.join(
                " ",
                "--cluster=" + (isGroup ? peerPort : clientPort),
                group,
                "--timeout=1m",
                "--cluster-key=" + arguments[2]);
        Files.writeString(
                Path.of("public.pem"), balsa("key public " + arguments[2]).succeeded());
        balsa("certificates create --directory=other n1=" + NODE).succeeded();

        balsa("backup save owner.backup " + owner).succeeded();
        List<String> commands =
                new ArrayList<>(List.of("status", "backup save stolen.backup", "member add n9 10.0.0.99:7101"));
        if (!isGroup) {
            balsa("kv put city " + SECRET + " " + owner).succeeded();
            commands.addAll(List.of("kv get city", "kv put city Porto"));
        }

        List<CompletableFuture<Void>> attempts = new ArrayList<>();
        for (String stranger : STRANGERS) {
            for (String port : isGroup ? List.of(peerPort) : List.of(peerPort, clientPort)) {
                String options = String.join(" ", "--cluster=" + port, group, stranger, "--timeout=2s");
                commands.forEach(command -> attempts.add(inNewThread(() -> assertRejected(command + " " + options))));
            }
        }
        if (isGroup) {
            attempts.add(inNewThread(() -> assertProposalRejected(peerPort, kind, Optional.empty())));
            attempts.add(inNewThread(() ->
                    assertProposalRejected(peerPort, kind, Optional.of(TlsOptions.clusterKey(Path.of("public.pem"))))));
        }
        CompletableFuture.allOf(attempts.toArray(CompletableFuture[]::new)).join();
        if (kind.equals("http")) {
            assertHttpRejected("http://" + host + ":7301");
            assertHttpRejected("https://" + host + ":7301");
        }

        assertThat(Path.of("stolen.backup")).doesNotExist();
        assertThat(balsa("member list " + owner).succeeded()).doesNotContain("n9");
        if (!isGroup) {
            assertThat(balsa("kv get city " + owner).succeeded()).isEqualTo(SECRET + "\n");
        }
    }

    private static CompletableFuture<Void> inNewThread(Runnable attempt) {
        return CompletableFuture.runAsync(attempt, task -> new Thread(task).start());
    }

    private static Cli.Result balsa(String words) {
        return Cli.run(words.strip().split(" +", -1));
    }

    private static void assertRejected(String command) {
        Cli.Result result = balsa(command);
        assertThat(result.exitCode())
                .as("%s: %s", command, result)
                .isNotIn(ExitCode.OK.code(), ExitCode.USAGE.code(), ExitCode.FAILURE.code());
        assertThat(result.out()).as(command).doesNotContain(SECRET, "leader ");
    }

    private static void assertProposalRejected(String peerPort, String kind, Optional<TlsOptions> tls) {
        RaftGroupClient.Builder builder = RaftGroupClient.builder(peerPort).requestTimeout(Duration.ofSeconds(2));
        tls.ifPresent(builder::tls);
        if (kind.equals("groups")) {
            builder.group("teas");
        }
        try (RaftGroupClient client = builder.open()) {
            assertThatThrownBy(() -> client.propose(new byte[] {1}).join()).hasCauseInstanceOf(RuntimeException.class);
        }
    }

    private static void assertHttpRejected(String base) {
        assertThat(statusOf(base + "/livez")).as("a probe").isEqualTo("200");
        for (String path : List.of("/v1/key?name=city", "/v1/locks", "/v1/services", "/v1/members", "/v1/status")) {
            assertThat(statusOf(base + path)).as(base + path).isIn("401", "403");
        }
        assertThat(statusOf(
                        base + "/v1/key?name=city",
                        "-XPUT",
                        "-HContent-Type: application/json",
                        "-d{\"value\":\"Porto\"}"))
                .isIn("401", "403");
    }

    private static String statusOf(String url, String... options) {
        List<String> command = new ArrayList<>(List.of(
                "curl",
                "-q",
                "-sS",
                "--noproxy",
                "*",
                "--cacert",
                "public.pem",
                "-o",
                "/dev/null",
                "-w",
                "%{http_code}",
                url));
        command.addAll(List.of("--connect-to", "::" + NODE + ":"));
        command.addAll(List.of(options));
        return Host.run(command).output();
    }
}
