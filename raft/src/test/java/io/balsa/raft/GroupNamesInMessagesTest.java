package io.balsa.raft;

import static io.balsa.raft.Words.propose;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.base.logging.CapturedLog;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.node.snapshots.Recovery;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** On a host of many groups, a message about a replica names its group. */
@Tag("slow")
class GroupNamesInMessagesTest extends GroupFixture {
    private RaftGroups open(Members members, String id, UnaryOperator<RaftGroups.Builder> change) {
        RaftGroups.Builder builder =
                RaftGroups.builder(id).dataDirectory(data.resolve(id)).requestTimeout(TIMEOUT);
        members.addresses.forEach(builder::member);
        RaftGroups host = change.apply(builder).open();
        open.add(host);
        return host;
    }

    private static void halt(RaftGroup<Words> group) {
        CompletableFuture<?> unused = propose(group, "fail");
        assertThatThrownBy(() -> group.halted().join()).hasMessageContaining("planted");
    }

    @Test
    void eachLineOfAReplicaBeginsWithItsGroupAndThoseOfASingleGroupDoNot() {
        try (CapturedLog log = new CapturedLog(RaftNode.class.getPackageName());
                CapturedLog ofParts = new CapturedLog(Recovery.class.getPackageName())) {
            RaftGroups host =
                    open(new Members("n1"), "n1", builder -> builder.eachGroup(group -> group.state(Words::new)));
            host.create("teas", List.of("n1")).join();
            RaftGroup<Words> coffees = host.start("coffees", Words::new);
            halt(host.group("teas", Words.class).orElseThrow());
            halt(coffees);
            assertThat(Stream.concat(log.lines().stream(), ofParts.lines().stream()))
                    .allMatch(line -> line.matches("(?s)group '(teas|coffees)': .*"));
            for (String group : List.of("teas", "coffees")) {
                assertThat(log.lines())
                        .filteredOn(line -> line.startsWith("group '" + group + "': node n1 halts: "))
                        .hasSize(1);
            }

            // The thread that has started a replica keeps no trace of it.
            halt(start(new Members("single").builder("single", data).state(Words::new)));
            assertThat(log.lines())
                    .filteredOn(line -> line.contains("node single"))
                    .allMatch(line -> line.startsWith("node single"))
                    .anyMatch(line -> line.startsWith("node single halts: "));
        }
    }

    @Test
    void aReplicaThatWaitsForTheOtherHostsToStartItsGroupSaysSo() {
        Members members = new Members("n1", "n2");
        RaftGroups n1 = open(members, "n1", UnaryOperator.identity());
        RaftGroups n2 = open(members, "n2", UnaryOperator.identity());
        RaftGroup<Words> listed = n1.start("listed", Words::new);
        assertThatThrownBy(() -> listed.awaitReady(Duration.ZERO))
                .hasMessageContaining("Start them and their replicas of group 'listed'");
        n2.start("listed", Words::new).awaitReady(TIMEOUT);

        n1.create("teas", List.of("n1", "n2")).join();
        RaftGroup<Words> teas = n1.start("teas", Words::new);
        assertThatThrownBy(() -> teas.awaitReady(Duration.ZERO))
                .hasMessageContaining("the other hosts probably have not started group 'teas'")
                .hasMessageNotContaining("DNS");

        await(() -> n2.list().contains("teas"));
        n2.start("teas", Words::new);
        teas.awaitReady(TIMEOUT);
    }
}
