package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.group.verify.LocalReplica;
import io.balsa.raft.internal.storage.metadata.DivergenceFile;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.Verifiable;
import io.balsa.raft.port.Verification;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

/** Digests that are slow, hang or fail on all members at once. The server's {@code VerifyCommandTest} has the replicas that differ. */
@Tag("slow")
class GroupVerificationTest extends GroupFixture {
    private final Members members = new Members("n1", "n2", "n3");
    private final AtomicInteger digests = new AtomicInteger();
    private volatile boolean isConcurrent;
    private volatile Verifiable fault = digest -> {};

    private final class Store extends WordStore implements Verifiable {
        Store(Path directory) throws IOException {
            super(directory);
        }

        @Override
        public boolean isConcurrent() {
            return isConcurrent;
        }

        @Override
        public void digest(Digest digest) throws Exception {
            List<String> view = List.copyOf(words);
            digests.incrementAndGet();
            fault.digest(digest);
            view.forEach(digest::add);
        }
    }

    private List<RaftGroup<Store>> startAll(int versionOfN3) {
        List<RaftGroup<Store>> all = members.addresses.keySet().stream()
                .map(id -> start(members.withoutHandover(id, data)
                        .applicationVersion(id.equals("n3") ? versionOfN3 : 0)
                        .diskState(Store::new)))
                .toList();
        all.forEach(member -> member.awaitReady(TIMEOUT));
        return all;
    }

    @Test
    @Tag("full")
    void eachMemberVerifiesOnAnInterruptedThreadAndAgain() throws Exception {
        for (RaftGroup<Store> member : startAll(0)) {
            Thread.currentThread().interrupt();
            CompletableFuture<Verification> first = member.verify(TIMEOUT);
            assertThat(Thread.interrupted()).isTrue();
            assertThat(get(first).isConsistent()).isTrue();

            get(member.propose(command("tea")));
            Verification second = get(member.verify(TIMEOUT));
            assertThat(second.isConsistent()).isTrue();
            assertThat(second.index()).isGreaterThan(get(first).index());
        }
    }

    @Test
    void commandsProceedBesideADigestAndCallsShareIt() throws Exception {
        CountDownLatch gate = newGate();
        fault = digest -> {
            digest.resumeCommands();
            gate.await();
        };
        RaftGroup<Store> group = startAll(0).get(1);
        CompletableFuture<Verification> first = group.verify(TIMEOUT);
        await(() -> digests.get() == 3);
        get(group.propose(command("tea")));
        List<CompletableFuture<Verification>> later =
                Stream.generate(() -> group.verify(TIMEOUT)).limit(15).toList();
        assertThatThrownBy(() -> get(group.verify(TIMEOUT))).hasCauseInstanceOf(BusyException.class);
        gate.countDown();

        assertThat(get(first).isConsistent()).isTrue();
        for (CompletableFuture<Verification> call : later) {
            assertThat(get(call).isConsistent()).isTrue();
            assertThat(get(call).index()).isGreaterThan(get(first).index() + 1);
        }
        assertThat(digests).hasValueLessThan(3 * later.size());
        assertThat(get(group.<List<String>>read(store -> List.copyOf(store.words))))
                .containsExactly("tea");
    }

    @Test
    void noCommandRunsBesideAHungDigestOfAStateThatIsNotConcurrent() throws Exception {
        CountDownLatch gate = newGate();
        fault = digest -> gate.await();
        RaftGroup<Store> leader = leaderOf(startAll(0));
        assertNotCompared(leader, "call resumeCommands()");
        CompletableFuture<byte[]> held = leader.propose(command("tea"));

        assertThat(held).failsWithin(LocalReplica.MAX_HOLD.multipliedBy(2));
        gate.countDown();
        get(held);
    }

    @Test
    void anOutvotedLeaderHandsOverAndTheCallStillReturns() throws Exception {
        List<RaftGroup<Store>> all = startAll(0);
        RaftGroup<Store> leader = leaderOf(all);
        get(leader.read(store -> store.words.add("corrupt")));
        // A slow disk keeps the round open during the handover.
        CompletableFuture<Void> disk = new CompletableFuture<>();
        open.add(0, () -> disk.complete(null));
        ((Executor) ReflectionSupport.tryToReadFieldValue(LocalReplica.class.getDeclaredField("WRITER"), null)
                        .get())
                .execute(disk::join);
        for (RaftGroup<Store> member : all) {
            Files.writeString(divergenceFile(member), "stale");
        }
        List<CompletableFuture<Verification>> calls =
                all.stream().map(member -> member.verify(TIMEOUT)).toList();
        await(() -> leader.leader().filter(id -> !id.equals(leader.id())).isPresent());
        disk.complete(null);

        for (CompletableFuture<Verification> call : calls) {
            assertThat(get(call).differing()).containsExactly(leader.id());
        }
        await(() -> all.stream()
                .allMatch(member -> member.equals(leader)
                        ? DivergenceFile.load(divergenceFile(member).getParent())
                                .orElseThrow()
                                .problem()
                                .contains("differs from the majority")
                        : Files.notExists(divergenceFile(member))));
        for (ReadConsistency consistency : ReadConsistency.values()) {
            assertThatThrownBy(() -> leader.readShared(consistency, store -> store.words.size()))
                    .hasMessageContaining("differs from the majority");
        }
    }

    private Path divergenceFile(RaftGroup<?> member) {
        return data.resolve(member.id().name()).resolve("diverged");
    }

    @Test
    void theGroupsOfAHostTakeTurnsOnSharedThreads() throws Exception {
        CountDownLatch gate = newGate();
        fault = digest -> {
            digest.resumeCommands();
            gate.await();
        };
        RaftGroups host = RaftGroups.builder("n1")
                .member("n1", members.addresses.get("n1"))
                .dataDirectory(data)
                .requestTimeout(TIMEOUT)
                .eachGroup(group -> group.diskState(Store::new))
                .open();
        open.add(host);
        List<RaftGroup<Store>> groups = new ArrayList<>();
        for (String name : List.of("a", "b", "c", "d", "e", "f")) {
            get(host.create(name, List.of("n1")));
            await(() ->
                    host.group(name, Store.class).filter(RaftGroup::isLeader).isPresent());
            groups.add(host.group(name, Store.class).orElseThrow());
        }
        List<CompletableFuture<Verification>> calls =
                groups.stream().skip(1).map(group -> group.verify(TIMEOUT)).toList();
        await(() -> digests.get() >= 2);
        assertThatThrownBy(() -> get(groups.get(0).verify(Duration.ofMillis(300))))
                .hasMessageContaining("longer timeout");
        assertThat(digests).hasValue(2);
        gate.countDown();

        for (CompletableFuture<Verification> call : calls) {
            assertThat(get(call).isConsistent()).isTrue();
        }
        assertThat(verifyThreads()).isLessThanOrEqualTo(2);
        await(() -> verifyThreads() == 0);
    }

    private static long verifyThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("balsa-verify"))
                .count();
    }

    @Test
    void aDigestThatThrowsOrHangsStopsNoConcurrentStore() throws Exception {
        isConcurrent = true;
        List<RaftGroup<Store>> all = startAll(0);
        fault = digest -> {
            throw new StackOverflowError("planted");
        };
        assertNotCompared(all.get(0), "planted");
        CountDownLatch gate = newGate();
        fault = digest -> gate.await();
        assertNotCompared(all.get(1), "call resumeCommands()");
        assertNotCompared(all.get(2), "an earlier digest has not returned");

        assertThat(digests).hasValue(6);
        get(all.get(0).propose(command("tea")));
        for (RaftGroup<Store> member : all) {
            assertThat(get(member.<List<String>>read(store -> List.copyOf(store.words))))
                    .containsExactly("tea");
        }
    }

    @Test
    void aDigestThatThrowsIsAWarningUntilOneSucceeds() throws Exception {
        RaftGroup<Store> group = start(new Members("n1").builder("n1", data).diskState(Store::new));
        group.awaitReady(TIMEOUT);
        fault = digest -> {
            throw new IOException("corrupt block");
        };
        get(group.verify(TIMEOUT));
        assertThat(group.clusterHealth().warnings()).anyMatch(warning -> warning.contains("corrupt block"));
        group.awaitReady(TIMEOUT);

        fault = digest -> {};
        get(group.verify(TIMEOUT));
        assertThat(group.health().findings())
                .noneMatch(finding -> finding.part().equals("digest"));
    }

    private static void assertNotCompared(RaftGroup<?> group, String reason) throws Exception {
        assertThat(get(group.verify(TIMEOUT)).members()).allSatisfy(member -> {
            assertThat(member.status()).isEqualTo(Verification.Status.NOT_COMPARED);
            assertThat(member.detail()).contains(reason);
        });
    }

    @Test
    void anotherApplicationVersionIsNotCompared() throws Exception {
        List<RaftGroup<Store>> all = startAll(2);
        get(all.get(2).read(store -> store.words.add("another format")));

        Verification result = get(all.get(0).verify(TIMEOUT));
        assertThat(result.differing()).isEmpty();
        assertThat(result.members().get(2).detail()).contains("application version 2");
    }

    @Test
    void aCallSaysWhatIsMissing() throws Exception {
        RaftGroup<Words> alone = start(new Members("n0").builder("n0", data).state(Words::new));
        alone.awaitReady(TIMEOUT);
        assertNotCompared(alone, "does not implement Verifiable");

        RaftGroup<Store> leaderless = start(members.builder("n1", data).diskState(Store::new));
        assertThatThrownBy(() -> get(leaderless.verify(Duration.ofMillis(50)))).hasMessageContaining("needs a leader");
        CompletableFuture<Verification> pending = leaderless.verify(TIMEOUT);
        leaderless.close();
        assertThatThrownBy(() -> get(pending)).hasCauseInstanceOf(NotAppliedException.class);
        assertThatThrownBy(() -> get(leaderless.verify(TIMEOUT))).hasMessageContaining("closed");
    }
}
