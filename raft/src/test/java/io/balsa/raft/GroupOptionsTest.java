package io.balsa.raft;

import static io.balsa.raft.Words.propose;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.internal.storage.directory.StoppedNode;
import io.balsa.raft.internal.storage.log.LogReport;
import io.balsa.raft.storage.EncryptionKeys;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The log and connection options, each with {@link RaftGroup} and with {@link RaftGroups}. */
class GroupOptionsTest extends GroupFixture {
    /** With a block each, these outgrow the first allocation of a segment. */
    private static final int COMMANDS = 70;

    private Members members = new Members("n1");

    private RaftGroup<Words> start(boolean onHost, String id, Consumer<GroupDescription<?>> change) {
        if (!onHost) {
            RaftGroup.Builder<Words> builder = members.withoutHandover(id, data).state(Words::new);
            change.accept(builder);
            return start(builder);
        }
        RaftGroups.Builder builder = members.addTo(RaftGroups.builder(id))
                .dataDirectory(data.resolve(id))
                .requestTimeout(TIMEOUT)
                .options(raft -> Members.keepLeader(raft).handoverTimeout(Duration.ZERO));
        change.accept(builder);
        RaftGroups host = builder.open();
        open.add(host);
        return host.start("a", Words::new);
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, false", "true, true"})
    @Tag("slow")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Balsa supports Chronicle Queue only on Linux")
    void eachKindContinuesTheLogOfAnother(boolean onHost, boolean encrypts) throws Exception {
        int written = 0;
        for (LogStorageKind kind : List.of(
                LogStorageKind.SEGMENT,
                LogStorageKind.CHRONICLE,
                LogStorageKind.SEGMENT_PADDED,
                LogStorageKind.CHRONICLE,
                LogStorageKind.SEGMENT_CACHED)) {
            RaftGroup<Words> group = start(onHost, "n1", builder -> builder.logStorage(kind)
                    .encryption(encrypts ? EncryptionKeys.parse("5a".repeat(32)) : EncryptionKeys.NONE));
            assertThat(get(group.<Integer>read(state -> state.words.size()))).isEqualTo(written);
            for (int count = 0; count < COMMANDS; count++) {
                get(propose(group, written++ + "=" + kind));
            }
            closeAll();

            try (StoppedNode node = StoppedNode.openNodeOrHost(data.resolve("n1"), EncryptionKeys.NONE)) {
                LogReport log = node.verifyLog();
                assertThat(log.damages()).isEmpty();
                LogReport.Segment last = log.segments().get(log.segments().size() - 1);
                assertThat(last.file().toString().endsWith(".cq4")).isEqualTo(kind == LogStorageKind.CHRONICLE);
                if (kind == LogStorageKind.SEGMENT_PADDED) {
                    assertThat(Files.size(last.file())).isGreaterThan(COMMANDS * 4096L);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void settingsThatCannotWorkAreRejected(boolean onHost) {
        assertRejected(
                onHost, builder -> builder.logStorage(LogStorageKind.CHRONICLE).inMemory(), "in memory");
        assertRejected(onHost, builder -> builder.inMemory().logStorage(LogStorageKind.SEGMENT_PADDED), "in memory");
        assertRejected(onHost, builder -> builder.maxConnections(0), "at least 1");
        assertRejected(onHost, builder -> builder.rpcTimeout(Duration.ZERO), "1 ms");
        assertRejected(onHost, builder -> builder.rpcTimeout(Duration.ofDays(30)), "10 minutes");
    }

    private void assertRejected(boolean onHost, Consumer<GroupDescription<?>> change, String reason) {
        assertThatThrownBy(() -> start(onHost, "n1", change))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void aLeaderAtItsConnectionLimitRejectsClientsButNoMember(boolean onHost) throws Exception {
        members = new Members("n1", "n2", "n3");
        List<RaftGroup<Words>> all = Stream.of("n1", "n2", "n3")
                .map(id -> start(onHost, id, builder -> builder.maxConnections(1)))
                .toList();
        for (RaftGroup<Words> member : all) {
            get(propose(member, "tea=1"));
        }
        RaftGroupClient.Builder builder =
                RaftGroupClient.builder(members.addresses.get(leaderOf(all).id().value()));
        try (RaftGroupClient client = (onHost ? builder.group("a") : builder).open()) {
            await(() -> get(client.propose(Words.command("tea=2"), Duration.ofMillis(300))
                            .handle((result, failure) -> String.valueOf(failure)))
                    .contains("limit of 1 client connections"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRpcTimeoutEndsAHandshake(boolean onHost) throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress())) {
            members.addresses.put("n2", "127.0.0.1:" + silent.getLocalPort());
            RaftGroup<Words> group = start(onHost, "n1", builder -> builder.rpcTimeout(Duration.ofMillis(77)));
            Awaitility.await().untilAsserted(() -> assertThatThrownBy(() -> group.awaitReady(Duration.ofMillis(1)))
                    .hasMessageContaining("77 ms"));
        }
    }
}
