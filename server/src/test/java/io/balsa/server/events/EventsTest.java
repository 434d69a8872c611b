package io.balsa.server.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.health.FindingLog;
import io.balsa.raft.internal.health.HostUsage;
import io.balsa.raft.internal.health.MemberRules;
import io.balsa.raft.port.ConnectionCounts;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.MemoryUse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.StateSize;
import io.balsa.server.support.Transcript;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The lines that node n1 of three writes for its operator. */
class EventsTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");
    private static final long GIB = 1L << 30;

    private static final Map<String, String> USUAL = Map.ofEntries(
            Map.entry("leader", "n2"),
            Map.entry("reaches", "n1,n2,n3"),
            Map.entry("members", "n1,n2,n3"),
            Map.entry("outgoing", "none"),
            Map.entry("term", "3"),
            Map.entry("starting", "false"),
            Map.entry("stateMegabytes", "0"),
            Map.entry("connections", "0"),
            Map.entry("rejected", "0"),
            Map.entry("sharePercent", "0"),
            Map.entry("roundTripMillis", "0"),
            Map.entry("freeDiskMegabytes", "51200"));

    private final List<String> written = new ArrayList<>();
    private FindingLog cluster;
    private FindingLog host;
    private int lastSecond;
    private final Map<String, String> look = new HashMap<>(USUAL);

    @Test
    @Tag("case-108")
    void theOperatorIsToldWhatIsWrongAndWhatToDo() {
        new Transcript((step, input) -> String.join("\n", linesOf(step)), Map.of())
                .play(Path.of(System.getProperty("basedir", ""), "src/test/resources/events/lines.txt"));
    }

    private List<String> linesOf(String step) {
        List<String> lines = List.of();
        for (String word : List.of(step.split(" ", -1))) {
            String[] setting = word.split("=", 2);
            if (word.equals("new")) {
                FindingLog.Sink sink = (isWarning, line) -> written.add((isWarning ? "WARN " : "INFO ") + line);
                cluster = new FindingLog(sink);
                host = new FindingLog(sink);
                lastSecond = 0;
                look.putAll(USUAL);
            } else if (setting.length == 2) {
                assertThat(look.put(setting[0], setting[1])).as(word).isNotNull();
            } else if (!word.equals("at")) {
                lines = linesAt(Stream.of(word.split(",", -1))
                        .mapToInt(Integer::parseInt)
                        .toArray());
            }
        }
        return lines;
    }

    private long number(String name) {
        return Long.parseLong(look.get(name));
    }

    private Set<NodeId> nodes(String name) {
        return Stream.of(look.get(name).split(",", -1))
                .filter(id -> !id.equals("none"))
                .map(NodeId::of)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The lines that the node writes when it is looked at in these seconds. */
    private List<String> linesAt(int... seconds) {
        written.clear();
        cluster.setStarting(Boolean.parseBoolean(look.get("starting")));
        Set<NodeId> silent = nodes("members");
        silent.removeAll(nodes("reaches"));
        HostUsage.Disk disk = new HostUsage.Disk(number("freeDiskMegabytes") << 20, 100 * GIB);
        for (int second : seconds) {
            long elapsedNanos = TimeUnit.SECONDS.toNanos(second - lastSecond);
            lastSecond = second;
            cluster.update(new MemberRules.View(status(), nodes("reaches"), silent), elapsedNanos);
            host.update(N1, HostUsage.of(status()).with(Optional.of(disk), Optional.empty()), elapsedNanos);
        }
        return List.copyOf(written);
    }

    private NodeStatus status() {
        Optional<NodeId> leader = nodes("leader").stream().findFirst();
        boolean isLeading = leader.equals(Optional.of(N1));
        List<MemberProgress> progress = Stream.of(N2, N3)
                .map(member -> new MemberProgress(
                        member,
                        true,
                        1,
                        true,
                        "REPLICATE",
                        nodes("reaches").contains(member) ? 0 : 5_000,
                        member.equals(N3) ? number("roundTripMillis") : 1,
                        member.equals(N3) && number("roundTripMillis") > 100))
                .toList();
        return new NodeStatus(
                        "test",
                        N1,
                        isLeading ? Role.LEADER : Role.FOLLOWER,
                        number("term"),
                        leader.map(id -> new LeaderHint(id, "host:1", 0)),
                        new Configuration(
                                List.copyOf(nodes("members")),
                                List.copyOf(nodes("outgoing")),
                                List.of(),
                                List.of(),
                                Map.of()),
                        1,
                        1,
                        0,
                        1,
                        1,
                        isLeading ? progress : List.of(),
                        Optional.empty(),
                        Optional.of(new StateSize(number("stateMegabytes") << 20, 100 << 20)),
                        Optional.empty(),
                        Map.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty())
                .withConnections(new ConnectionCounts((int) number("connections"), 100, number("rejected")))
                .withMemory(new MemoryUse(
                        GIB,
                        Stream.of("history", "responses")
                                .map(name -> new MemoryUse.Share(name, number("sharePercent") << 20, 100 << 20))
                                .toList(),
                        List.of()));
    }
}
