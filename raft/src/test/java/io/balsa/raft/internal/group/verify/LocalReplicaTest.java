package io.balsa.raft.internal.group.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.group.verify.VerifyMessage.Kind;
import io.balsa.raft.internal.state.hosted.Divergence;
import io.balsa.raft.port.Verifiable;
import io.balsa.raft.port.Verification;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(TestTimeouts.TEST_SECONDS)
class LocalReplicaTest {
    private static final NodeId ID = NodeId.of("n1");

    @TempDir
    Path directory;

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private Verifiable state = digest -> calls.add("digest");

    private LocalReplica open() {
        return new LocalReplica(
                new LocalReplica.Settings(ID, "node n1", Optional.of(directory), "1", TestTimeouts.DEFAULT, "do this"),
                () -> Optional.of(state));
    }

    /** Its marker is the entry whose index is the round. */
    private static VerifyMessage request(int round) {
        return new VerifyMessage(
                Kind.PREPARE, ID, ID, round, 0, "", entry(round).payload());
    }

    private static LogEntry entry(int index) {
        return new LogEntry(index, 1, EntryType.COMMAND, 0, new byte[] {(byte) index});
    }

    @Test
    void onlyTheAwaitedMarkerSplitsABatchAndOnlyOnce() {
        LocalReplica replica = open();
        Runnable apply = () -> assertThat(replica.applyAll(List.of(entry(1), entry(2), entry(3)), batch -> {
                    calls.add("apply " + batch.size());
                    return Collections.nCopies(batch.size(), null);
                }))
                .hasSize(3);
        apply.run();
        replica.prepare(request(2));
        apply.run();
        apply.run();

        assertThat(calls).containsExactly("apply 3", "apply 2", "digest", "apply 1", "apply 3");
        assertThat(replica.poll(request(2)).number()).isEqualTo(2);
        assertThat(open().poll(request(2)).text()).contains("restarted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "lost contact", "stopping"})
    void aCancelledDigestNeverBegins(String cause) {
        LocalReplica replica = open();
        replica.prepare(request(1));
        switch (cause) {
            case "snapshot" -> replica.restoring();
            case "stopping" -> replica.close();
            default -> replica.expire(System.nanoTime() + 2 * Round.SILENCE_NANOS);
        }
        replica.applied(entry(1));

        assertThat(calls).isEmpty();
        assertThat(replica.poll(request(1)).text()).contains(cause);
    }

    @ParameterizedTest
    @CsvSource({
        "DIFFERS, true",
        "DIFFERS NOT_COMPARED, true",
        "DIFFERS NO_MAJORITY, true",
        "NO_MAJORITY, false",
        "NO_MAJORITY DIFFERS, true",
        "DIFFERS AGREES,",
        "NOT_COMPARED,"
    })
    void aDivergenceSurvivesRestartsUntilTheMemberAgrees(String results, Boolean isOutvoted) {
        for (String status : results.split(" ", -1)) {
            LocalReplica replica = open();
            replica.prepare(request(1));
            Verification result = new Verification(
                    1, List.of(new Verification.Member(ID, Verification.Status.valueOf(status), "a", "differs")));
            Awaitility.await().pollInterval(Duration.ofMillis(5)).until(() -> replica.record(1, ID, result));
            replica.close();
        }
        assertThat(open().divergence().map(Divergence::isOutvoted)).isEqualTo(Optional.ofNullable(isOutvoted));
    }

    @Test
    void aCorruptFileIsReported() throws IOException {
        Files.writeString(directory.resolve("diverged"), "x");
        assertThat(open().divergence().orElseThrow().problem()).contains("unreadable");
    }

    private String digestOf(Object[]... records) {
        state = digest -> Arrays.stream(records).forEach(digest::add);
        LocalReplica replica = open();
        replica.prepare(request(1));
        replica.applied(entry(1));
        return replica.poll(request(1)).text();
    }

    private static Object[] row(Object... fields) {
        return fields;
    }

    @Test
    void onlyTheContentOfRecordsCounts() {
        assertThat(digestOf(row("a", 1), row("b", null)))
                .matches("\\p{XDigit}{32}")
                .isEqualTo(digestOf(row("b", null), row("a", 1L)));
        assertThat(List.of(
                        digestOf(),
                        digestOf(row("ab", "")),
                        digestOf(row("ab", null)),
                        digestOf(row("a", "b")),
                        digestOf(row("b", "a")),
                        digestOf(row("a"), row("b")),
                        digestOf(row("a"), row("a")),
                        digestOf(row(1)),
                        digestOf(row(1.5)),
                        digestOf(row("1"))))
                .doesNotHaveDuplicates();
        assertThat(digestOf(row(new HashSet<String>()))).contains("HashSet can't be a field");
    }

    @Test
    void aTruncatedMessageIsDropped() {
        assertThat(VerifyMessage.decode(Arrays.copyOf(request(1).encode(), 20))).isEmpty();
        assertThat(VerifyRequests.decode(new byte[12])).isEmpty();
    }
}
