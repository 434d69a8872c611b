package io.balsa.server.kubernetes;

import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.NodeView;
import io.balsa.server.support.ReleasedServer;
import io.balsa.testrules.StatefulSetModel;
import io.balsa.testrules.StatefulSetModel.Policy;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A StatefulSet rolls out servers with the settings of the manifest, gated by {@code /readyz}. */
@Tag("processes")
@Tag("full")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class StatefulSetIT {
    private final List<Integer> ports = LocalPorts.free(15);

    /** Whether n0 runs the last release. */
    private boolean isMixed;

    @TempDir
    private Path directory;

    private String clientAddress(int ordinal) {
        return "127.0.0.1:" + ports.get(5 + ordinal);
    }

    private final class Server implements StatefulSetModel.Pod {
        private final int ordinal;
        private final String httpAddress;
        private final JarProcess process;
        private final NodeView view;

        Server(int ordinal, String list, Path volume) throws IOException {
            this.ordinal = ordinal;
            httpAddress = "127.0.0.1:" + ports.get(10 + ordinal);
            boolean isReleased = isMixed && ordinal == 0;
            StringBuilder yaml =
                    new StringBuilder("cluster: {id: main, follow_node_list: true, restore_lost_nodes: true}\n"
                            + "node: {id: n" + ordinal + ", data_directory: '" + volume + "', client_port: "
                            + ports.get(5 + ordinal) + "}\n"
                            + "monitoring: {metrics: {endpoints: ['" + httpAddress + "']}}\nnodes:\n");
            for (int i = 0; i < list.length(); i++) {
                yaml.append("  - {id: n" + i + ", address: 127.0.0.1, port: " + ports.get(i)
                        + (list.charAt(i) == 'v' ? "}\n" : ", role: worker}\n"));
            }
            Path file = Files.writeString(directory.resolve("n" + ordinal + ".yaml"), yaml);
            process = isReleased
                    ? ReleasedServer.last().serve(directory, file)
                    : JarProcess.start(directory, List.of("serve", "--config", file.toString()));
            view = new NodeView(clientAddress(ordinal));
        }

        @Override
        public boolean isReady() throws IOException {
            process.awaitLine(line -> line.startsWith("ready: "));
            HttpURLConnection probe = (HttpURLConnection)
                    URI.create("http://" + httpAddress + "/readyz").toURL().openConnection();
            try {
                return probe.getResponseCode() == HttpURLConnection.HTTP_OK;
            } catch (IOException restarting) {
                return false;
            } finally {
                probe.disconnect();
            }
        }

        @Override
        public void write(String value) {
            Cli.runAt(clientAddress(ordinal), "kv", "put", "tea", value, "--timeout", "1m")
                    .succeeded();
        }

        @Override
        public String read() {
            return Cli.runAt(clientAddress(ordinal), "kv", "get", "tea", "--timeout", "1m")
                    .succeeded()
                    .strip();
        }

        @Override
        public String members() {
            return view.status()
                    .map(NodeStatus::configuration)
                    .map(members -> members.allVoters().toString() + members.learners())
                    .orElse("");
        }

        @Override
        public void stop() {
            view.close();
            process.terminate();
        }
    }

    private void lead(int ordinal) {
        await().until(() -> Cli.runAt(clientAddress(ordinal), "leader", "transfer", "--to", "n" + ordinal)
                        .exitCode()
                == 0);
    }

    @ParameterizedTest
    @EnumSource
    void aStatefulSetScalesAndReplacesItsVolumes(Policy policy) throws Exception {
        try (StatefulSetModel set = new StatefulSetModel(policy, directory, Server::new)) {
            set.bootstrap();
            set.replaceVolumes();
            set.scaleUpAndDown();
        }
    }

    @Test
    void aLeaderOfTheLastReleasePromotesNoWorker() throws Exception {
        isMixed = true;
        try (StatefulSetModel set = new StatefulSetModel(Policy.PARALLEL, directory, Server::new)) {
            set.bootstrap();
            set.apply("vvvwv", 5);
            set.awaitMembers("vvvwv");
            set.apply("vvvw", 5);
            lead(0);
            set.scale(4);
            // It removes n4 no sooner than it would have promoted n3.
            set.awaitMembers("vvvw");
        }
    }
}
