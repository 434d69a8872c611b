package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.internal.storage.store.DiskMachine;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.internal.storage.store.StorePosition;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.StateMachine;
import io.balsa.simulation.CounterMachine;
import io.balsa.simulation.CounterWorkload;
import io.balsa.simulation.Fault;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.SimulationResult;
import io.balsa.simulation.Simulator;
import io.balsa.simulation.internal.machines.SimulatedDisk;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Simulates clusters whose state is a {@link DiskState}. Balsa's own code moves its checkpoints, in real temporary directories, and the power may
 * fail at each sync. The store loses its unsynced writes in half of the restarts. After every step, it must hold exactly the committed commands up
 * to its position. Some checkpoints fail or are corrupt, which only verifying or only opening them detects.
 */
public final class SimulatedStores {
    /** Faults that the model of the disk describes for stores too. */
    private static final Set<Fault> FAULTS = EnumSet.of(
            Fault.LOSS,
            Fault.REPLAY,
            Fault.PARTITION,
            Fault.CLOG,
            Fault.KILL,
            Fault.POWER_LOSS,
            Fault.POWER_LOSS_WHILE_WRITING,
            Fault.RESTART_OF_ALL,
            Fault.PAUSE,
            Fault.DISK_STALL,
            Fault.DISK_FULL,
            Fault.LEADER_TRANSFER,
            Fault.MEMBERSHIP_CHANGE,
            Fault.DISK_LOSS,
            Fault.STRANDED_LEADER);

    /** Shorter than the time in which faults are injected. */
    private static final long CRASHES_NANOS = TimeUnit.SECONDS.toNanos(20);

    private static final String GROUP = "simulation";
    private static final String FILE = "counter";
    private static final String FAILS_TO_OPEN = "fails-to-open";
    private static final String FAILS_TO_VERIFY = "fails-to-verify";

    /** The content of a store: its position, and the number of commands up to it. */
    private record Content(String position, long count) {
        static final Content EMPTY = new Content("", 0);

        static Content readFrom(Path directory) throws IOException {
            if (!Files.exists(directory.resolve(FILE))) {
                return EMPTY;
            }
            List<String> lines = Files.readAllLines(directory.resolve(FILE));
            return new Content(lines.get(0), Long.parseLong(lines.get(1)));
        }

        void writeTo(Path directory) throws IOException {
            Files.write(directory.resolve(FILE), List.of(position, Long.toString(count)));
        }

        long index() {
            return StorePosition.decode(HexFormat.of().parseHex(position), GROUP)
                    .orElseThrow()
                    .index();
        }
    }

    /** What a disk has of its store besides the files. */
    private static final class Cache {
        private final Path directory;
        private Content synced = Content.EMPTY;
        private Content written = Content.EMPTY;

        Cache(Path directory) {
            this.directory = directory;
        }
    }

    private final Path root;
    private final SplittableRandom random;
    private final IdentityHashMap<SimulatedDisk, Cache> caches = new IdentityHashMap<>();

    private SimulatedStores(Path root, long seed) {
        this.root = root;
        this.random = new SplittableRandom(seed);
    }

    /** Runs a seed, which draws its mix from these kinds of faults; from all that suit stores if there are none. */
    public static SimulationResult run(long seed, Set<Fault> faults) {
        try {
            Path root = Files.createTempDirectory("balsa-stores");
            try {
                SimulatedStores stores = new SimulatedStores(root, seed);
                return Simulator.run(
                        seed,
                        SimulationOptions.builder()
                                .stateMachine(() -> stores.new StoreOfProcess())
                                .workload(CounterWorkload::new)
                                .faults(faults.isEmpty() ? FAULTS : faults)
                                .build());
            } finally {
                StoreDirectory.delete(root);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The store of one process.  */
    private final class StoreOfProcess extends CounterMachine implements StoredMachine {
        private SimulatedNode node;
        private SimulatedDisk.Faults faults;
        private Cache cache;
        private DiskMachine<Store> machine;

        @Override
        public StateMachine onDisk(SimulatedNode server, SimulatedDisk disk, SimulatedDisk.Faults injected) {
            node = server;
            faults = injected;
            cache = caches.computeIfAbsent(disk, any -> new Cache(root.resolve("disk" + caches.size())));
            Syncer syncer = new Syncer() {
                @Override
                public void force(FileChannel channel, Path file) {
                    faults.afterOperation("sync");
                }

                @Override
                public void forceDirectory(Path directory) {
                    faults.afterOperation("sync");
                }
            };
            machine = new DiskMachine<>(Store::new, new StoreDirectory(cache.directory, syncer), GROUP, "");
            return new Hosted();
        }

        @Override
        public long value() {
            return cache.written.count();
        }

        private void check(long appliedIndex) {
            Ledger ledger = node.cluster().ledger();
            long index = cache.written.index();
            long commands = LongStream.rangeClosed(1, Math.min(index, ledger.committedEntries()))
                    .filter(each -> ledger.committed(each).type() == EntryType.COMMAND)
                    .count();
            if (index < appliedIndex || index > ledger.committedEntries() || commands != value()) {
                throw node.cluster()
                        .world()
                        .fail(
                                "state-machine-safety",
                                node + " has applied entry " + appliedIndex + ", but its store has " + value()
                                        + " commands at entry " + index + ", where the log has " + commands);
            }
        }

        private final class Store implements DiskState {
            private final Path directory;
            private final boolean isConcurrent = random.nextBoolean();

            /** A checkpoint that is only tried has a cache of its own. */
            private final Cache cache;

            Store(Path directory) throws IOException {
                this.directory = directory;
                this.cache = directory.endsWith("store") ? StoreOfProcess.this.cache : new Cache(directory);
                if (Files.exists(directory.resolve(FAILS_TO_OPEN))) {
                    throw new IOException("the store is corrupt");
                }
                Content found = Content.readFrom(directory);
                if (!found.equals(cache.synced) || random.nextBoolean()) {
                    cache.written = found;
                }
                cache.synced = found;
            }

            @Override
            public byte[] position() {
                return HexFormat.of().parseHex(cache.written.position());
            }

            @Override
            public List<byte[]> apply(List<Command> commands, byte[] position) {
                cache.written = new Content(HexFormat.of().formatHex(position), value() + commands.size());
                faults.afterOperation("apply");
                return Collections.nCopies(commands.size(), null);
            }

            @Override
            public void sync() throws IOException {
                Content content = cache.written;
                faults.beforeOperation("sync");
                content.writeTo(directory);
                cache.synced = content;
                faults.afterOperation("sync");
            }

            @Override
            public void checkpoint(Path target) throws IOException {
                copy(cache.written, target);
            }

            @Override
            public Optional<View> checkpointView() {
                Content frozen = cache.written;
                return random.nextBoolean() ? Optional.of(target -> copy(frozen, target)) : Optional.empty();
            }

            @Override
            public void verifyCheckpoint(Path checkpoint) throws IOException {
                if (Files.exists(checkpoint.resolve(FAILS_TO_VERIFY))) {
                    throw new IOException("the checkpoint is corrupt");
                }
            }

            private void copy(Content content, Path target) throws IOException {
                content.writeTo(Files.createDirectory(target));
                switch (node.cluster().world().nowNanos() < CRASHES_NANOS ? random.nextInt(10) : -1) {
                    case 0 -> throw new IOException("the copy has failed");
                    case 1 -> Files.createFile(target.resolve(FAILS_TO_OPEN));
                    case 2 -> {
                        new Content(content.position(), content.count() ^ 1).writeTo(target);
                        Files.createFile(target.resolve(FAILS_TO_VERIFY));
                    }
                    default -> {}
                }
                // Large enough for several chunks, and different on each server.
                byte[] padding = new byte[random.nextInt(4_000)];
                random.nextBytes(padding);
                Files.write(target.resolve("padding"), padding);
            }

            @Override
            public boolean isConcurrent() {
                return isConcurrent;
            }

            @Override
            public void close() {
                // An install is too short for the usual faults to hit it.
                if (node.cluster().world().nowNanos() < CRASHES_NANOS && random.nextInt(5) == 0) {
                    node.losePowerWhileWriting(1 + random.nextInt(3));
                }
                // A trial catches every Error, and so would survive a PowerLoss. The next sync loses the power instead.
                if (directory.endsWith("store")) {
                    faults.afterOperation("close");
                }
            }
        }

        /** Reports to the checkers, and serves the workload's reads. */
        private final class Hosted implements HostedMachine {
            @Override
            public boolean isOnDisk() {
                return true;
            }

            @Override
            public SnapshotStorage open(LogStorage log, SnapshotStorage snapshots) {
                return machine.open(log, snapshots);
            }

            @Override
            public List<byte[]> applyAll(List<LogEntry> entries) {
                entries.forEach(entry -> node.cluster().ledger().applying(node, entry));
                List<byte[]> results = machine.applyAll(entries);
                check(entries.get(entries.size() - 1).index());
                return results;
            }

            @Override
            public byte[] apply(LogEntry entry) {
                throw new IllegalStateException("a store gets batches");
            }

            @Override
            public void read(byte[] query, CompletableFuture<byte[]> reply) {
                reply.complete(bytes(value()));
            }

            @Override
            public long nextDeadlineMillis() {
                return NO_DEADLINE;
            }

            @Override
            public Snapshot cutSnapshot() {
                return machine.cutSnapshot();
            }

            @Override
            public void restore(InputStream input) throws IOException {
                machine.restore(input);
            }

            @Override
            public void restored(SnapshotMetadata snapshot) {
                machine.restored(snapshot);
                check(snapshot.index());
            }
        }
    }
}
