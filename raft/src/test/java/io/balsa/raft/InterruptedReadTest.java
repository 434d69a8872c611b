package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static io.balsa.raft.port.ReadConsistency.LOCAL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.port.DiskState;
import java.io.IOError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** An interrupt of a shared read closes the channel of a store, which loses all that it has not synced. */
class InterruptedReadTest extends GroupFixture {
    private final List<ChannelStore> stores = new CopyOnWriteArrayList<>();
    private volatile Call user = Call.APPLY;
    private volatile Call failing;
    private volatile IOException failure;
    private volatile Function<IOException, RuntimeException> wrapper = UncheckedIOException::new;

    enum Kind {
        PLAIN,
        CONCURRENT,
        QUICK,
        HOSTED
    }

    /** The call that uses the channel first. */
    enum Call {
        APPLY,
        POSITION,
        SYNC,
        READ,
        SHARED_READ
    }

    /** When the interrupt comes, and what the function shows of it. */
    enum Interrupt {
        BEFORE,
        THROWN,
        THROWN_AND_CLEARED,
        CAUGHT,
        CAUGHT_AND_CLEARED
    }

    private final class ChannelStore extends WordStore {
        private final FileChannel channel;
        private final Kind kind;

        ChannelStore(Path directory, Kind kind) throws IOException {
            super(directory);
            this.kind = kind;
            channel = FileChannel.open(directory.resolve("index"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            stores.add(this);
        }

        List<String> lookUp() {
            try {
                channel.size();
                return List.copyOf(words);
            } catch (IOException e) {
                throw wrapper.apply(e);
            }
        }

        long sizeByOwnChannel() {
            try (FileChannel own = FileChannel.open(directory.resolve("index"))) {
                return own.size();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private void enter(Call call) {
            if (call == failing) {
                throw new UncheckedIOException(failure);
            } else if (call == user) {
                lookUp();
            }
        }

        @Override
        public synchronized byte[] position() {
            enter(Call.POSITION);
            return super.position();
        }

        @Override
        public List<byte[]> apply(List<Command> commands, byte[] position) throws Exception {
            enter(Call.APPLY);
            return super.apply(commands, position);
        }

        @Override
        public void sync() throws IOException {
            enter(Call.SYNC);
            super.sync();
        }

        @Override
        public boolean isConcurrent() {
            return kind == Kind.CONCURRENT;
        }

        @Override
        public void close() {
            super.close();
            try (channel) {
                channel.force(true);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private RaftGroup<ChannelStore> start(Kind kind, Members members, String id) {
        if (kind == Kind.HOSTED) {
            RaftGroups host = members.addTo(RaftGroups.builder(id))
                    .dataDirectory(data.resolve(id))
                    .requestTimeout(TIMEOUT)
                    .open();
            open.add(host);
            return host.startOnDisk("words", directory -> new ChannelStore(directory, kind));
        }
        RaftGroup.Builder<ChannelStore> builder =
                members.builder(id, data).diskState(directory -> new ChannelStore(directory, kind));
        return start(kind == Kind.QUICK ? builder.quickState() : builder);
    }

    /** The store has synced "a", and has "b" only in memory. */
    private RaftGroup<ChannelStore> start(Kind kind) throws Exception {
        RaftGroup<ChannelStore> group = start(kind, new Members("n1"), "n1");
        get(group.propose(command("a")));
        get(group.snapshotNow());
        get(group.propose(command("b")));
        return group;
    }

    private static void interrupt(RaftGroup<ChannelStore> group, Interrupt how) {
        Function<ChannelStore, Object> function = store -> {
            if (how != Interrupt.BEFORE) {
                Thread.currentThread().interrupt();
            }
            try {
                return how == Interrupt.CAUGHT || how == Interrupt.CAUGHT_AND_CLEARED
                        ? catchThrowable(store::lookUp)
                        : store.lookUp();
            } finally {
                if (how == Interrupt.THROWN_AND_CLEARED || how == Interrupt.CAUGHT_AND_CLEARED) {
                    Thread.interrupted();
                }
            }
        };
        ChannelStore before = group.readShared(store -> store);
        // A read that is interrupted while it waits for the applier does not run its function.
        await(() -> {
            if (how == Interrupt.BEFORE) {
                Thread.currentThread().interrupt();
            }
            Throwable unused = catchThrowable(() -> group.readShared(LOCAL, function));
            assertThat(Thread.interrupted()).isEqualTo(!how.name().endsWith("CLEARED"));
            return !before.channel.isOpen();
        });
    }

    @Test
    void aHostFinishesTheStartOfAReplicaWhoseStoreIsBeingReopened() throws Exception {
        user = Call.POSITION;
        CompletableFuture<Void> reopening = new CompletableFuture<>();
        CompletableFuture<Void> created = new CompletableFuture<>();
        DiskState.Opener<ChannelStore> opener = directory -> {
            if (!stores.isEmpty()) {
                reopening.complete(null);
                created.join();
            }
            return new ChannelStore(directory, Kind.HOSTED);
        };
        RaftGroups host = new Members("n1")
                .addTo(RaftGroups.builder("n1"))
                .dataDirectory(data)
                .requestTimeout(TIMEOUT)
                .eachGroup(setup -> setup.diskState(opener).onStart(replica -> {
                    CompletableFuture<?> unused = replica.read(LOCAL, store -> {
                        Thread.currentThread().interrupt();
                        try {
                            return ((ChannelStore) store).lookUp();
                        } finally {
                            Thread.interrupted();
                        }
                    });
                    await(reopening::isDone);
                }))
                .open();
        open.add(host);
        try {
            CompletableFuture<?> unused = host.create("words", List.of("n1"), Map.of());
            await(() -> reopening.isDone()
                    && host.group("words", ChannelStore.class).isPresent());
        } finally {
            created.complete(null);
        }
        propose(host.group("words", ChannelStore.class).orElseThrow(), "a");
    }

    /** Proposes without waiting in between, and requires each command's own result. */
    private static void propose(RaftGroup<?> group, String... words) throws Exception {
        List<CompletableFuture<byte[]>> results = new ArrayList<>();
        for (String word : words) {
            results.add(group.propose(command(word)));
        }
        for (int i = 0; i < words.length; i++) {
            assertThat(get(results.get(i))).asString(UTF_8).isEqualTo(words[i]);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "PLAIN, APPLY, CAUGHT",
        "PLAIN, APPLY, CAUGHT_AND_CLEARED",
        "PLAIN, POSITION, CAUGHT",
        "PLAIN, SYNC, CAUGHT_AND_CLEARED",
        "PLAIN, SYNC, THROWN",
        "PLAIN, READ, THROWN_AND_CLEARED",
        "PLAIN, SHARED_READ, THROWN",
        "CONCURRENT, SYNC, THROWN",
        "PLAIN, READ, CAUGHT",
        "PLAIN, SHARED_READ, CAUGHT",
        "CONCURRENT, APPLY, CAUGHT",
        "CONCURRENT, SYNC, CAUGHT",
        "CONCURRENT, READ, CAUGHT",
        "QUICK, APPLY, CAUGHT",
        "QUICK, READ, CAUGHT",
        "HOSTED, APPLY, CAUGHT"
    })
    @Tag("slow")
    void theCallThatMeetsTheClosedChannelReopensTheStore(Kind kind, Call first, Interrupt how) throws Exception {
        user = first;
        RaftGroup<ChannelStore> group = start(kind);
        interrupt(group, how);
        assertThat(stores).hasSize(1);

        if (first == Call.APPLY) {
            propose(group, "c", "d");
        } else {
            Throwable failed = catchThrowable(() -> {
                switch (first) {
                    case READ -> get(group.read(ChannelStore::lookUp));
                    case SHARED_READ -> group.readShared(ChannelStore::lookUp);
                    default -> get(group.snapshotNow());
                }
            });
            // Only the applier can retry its own call.
            if (first == Call.READ || first == Call.SHARED_READ || kind == Kind.CONCURRENT) {
                assertThat(failed).hasStackTraceContaining("ClosedChannelException");
            } else {
                assertThat(failed).isNull();
            }
            await(() -> stores.size() == 2);
            propose(group, "c", "d");
        }
        assertThat(get(group.read(ChannelStore::lookUp))).containsExactly("a", "b", "c", "d");
        assertThat(stores).hasSize(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"BEFORE", "THROWN", "THROWN_AND_CLEARED"})
    void aReadThatFailsReopensAnIdleStoreEachTime(Interrupt how) throws Exception {
        RaftGroup<ChannelStore> group = start(Kind.PLAIN);
        for (int count : List.of(2, 3)) {
            interrupt(group, how);
            assertThat(get(group.read(ChannelStore::lookUp))).containsExactly("a", "b");
            assertThat(stores).hasSize(count);
        }
    }

    @Test
    void aStoreThatHidesTheCauseIsReopenedByItsNextCommand() throws Exception {
        wrapper = cause -> new IllegalStateException("no index");
        RaftGroup<ChannelStore> group = start(Kind.PLAIN);
        interrupt(group, Interrupt.THROWN);

        propose(group, "c");
        assertThat(group.readShared(ChannelStore::lookUp)).containsExactly("a", "b", "c");
    }

    @ParameterizedTest
    @CsvSource({"PLAIN, false", "PLAIN, true", "CONCURRENT, false", "QUICK, false", "HOSTED, false"})
    @Tag("slow")
    void aStoreWithAChannelPerReadStaysOpen(Kind kind, boolean clearsStatus) throws Exception {
        RaftGroup<ChannelStore> group = start(kind);
        for (String word : List.of("c", "d")) {
            Throwable failed = catchThrowable(() -> group.readShared(store -> {
                Thread.currentThread().interrupt();
                try {
                    return store.sizeByOwnChannel();
                } finally {
                    if (clearsStatus) {
                        Thread.interrupted();
                    }
                }
            }));
            assertThat(Thread.interrupted()).isEqualTo(!clearsStatus);
            assertThat(failed).hasStackTraceContaining("ClosedByInterruptException");
            propose(group, word);
            get(group.snapshotNow());
        }
        assertThat(group.readShared(ChannelStore::lookUp)).containsExactly("a", "b", "c", "d");
        assertThat(stores).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"APPLY", "POSITION", "SYNC"})
    void aStoreThatThrowsAnIoErrorIsReopenedToo(Call first) throws Exception {
        user = first;
        wrapper = cause -> {
            throw new IOError(cause);
        };
        RaftGroup<ChannelStore> group = start(Kind.PLAIN);
        interrupt(group, Interrupt.THROWN);

        propose(group, "c");
        get(group.snapshotNow());
        assertThat(group.readShared(ChannelStore::lookUp)).containsExactly("a", "b", "c");
    }

    @Test
    void aStoreThatAnInterruptHasNotHarmedStaysOpen() throws Exception {
        RaftGroup<ChannelStore> group = start(Kind.PLAIN);
        assertThatThrownBy(() -> group.readShared(store -> {
                    throw new IllegalStateException(new InterruptedException());
                }))
                .isInstanceOf(IllegalStateException.class);

        propose(group, "c");
        get(group.snapshotNow());
        assertThat(stores).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        // The failure recurs after the store was reopened.
        "PLAIN, APPLY, interrupted, true, 2",
        "PLAIN, APPLY, interrupted, false, 2",
        "PLAIN, SYNC, interrupted, true, 2",
        "CONCURRENT, SYNC, interrupted, true, 2",
        // The operating system may have dropped writes.
        "PLAIN, SYNC, interrupted, false, 1",
        // Nothing points to an interrupt.
        "PLAIN, APPLY, shared, false, 1",
        "PLAIN, APPLY, none, true, 1"
    })
    @Tag("slow")
    void anyOtherFailureHalts(Kind kind, Call call, String read, boolean isClosedChannel, int opened) throws Exception {
        user = Call.READ;
        RaftGroup<ChannelStore> group = start(kind);
        switch (read) {
            case "interrupted" -> interrupt(group, Interrupt.CAUGHT);
            case "shared" -> group.readShared(ChannelStore::lookUp);
            default -> get(group.read(ChannelStore::lookUp));
        }
        failure = isClosedChannel ? new ClosedChannelException() : new IOException("Input/output error");
        failing = call;

        CompletableFuture<?> unused = call == Call.SYNC ? group.snapshotNow() : group.propose(command("c"));
        assertThatThrownBy(() -> get(group.halted())).hasStackTraceContaining(failure.toString());
        assertThat(stores).hasSize(opened);
    }

    @Test
    void aMemberThatClosesFirstStartsAgain() throws Exception {
        RaftGroup<ChannelStore> group = start(Kind.PLAIN);
        interrupt(group, Interrupt.CAUGHT);
        group.close();

        assertThat(start(Kind.PLAIN, new Members("n1"), "n1").readShared(ChannelStore::lookUp))
                .containsExactly("a", "b");
    }

    @ParameterizedTest
    @EnumSource(names = {"THROWN", "CAUGHT"})
    @Tag("slow")
    void anInterruptOnEveryMemberHaltsNone(Interrupt how) throws Exception {
        Members members = new Members("n1", "n2", "n3");
        List<RaftGroup<ChannelStore>> all = members.addresses.keySet().stream()
                .map(id -> start(Kind.PLAIN, members, id))
                .toList();
        propose(leaderOf(all), "a");
        all.forEach(member -> interrupt(member, how));

        propose(leaderOf(all), "b", "c");
        for (RaftGroup<ChannelStore> member : all) {
            assertThat(get(member.read(ChannelStore::lookUp))).containsExactly("a", "b", "c");
        }
    }
}
