package io.balsa.simulation;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.health.Activities;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.Divergence;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.internal.state.sessions.GroupSessions;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.internal.storage.store.DiskMachine;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.StateMachine;
import io.balsa.simulation.SickMember.Site;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The states of a {@link SickMember}, whose calls suffer its fault. */
final class SickStates {
    /** Other queries are always quick. */
    static final byte[] SICK_QUERY = {1};

    private SickStates() {}

    static StateMachine of(SickMember member) {
        return switch (member.group.product) {
            case COORDINATION -> new Counter(member);
            case MEMORY, HOST -> new InMemory(member);
            case DISK -> new OnDisk(member);
        };
    }

    private static class Counter extends CounterMachine implements Divergence.Source {
        final SickMember member;
        final GroupSessions sessions = new GroupSessions();

        Counter(SickMember member) {
            this.member = member;
        }

        @Override
        public Optional<Divergence> divergence() {
            return Optional.of(new Divergence(
                            "it differs", member.group.members.stream().anyMatch(other -> !other.differs)))
                    .filter(any -> member.differs);
        }

        @Override
        public byte[] apply(LogEntry entry) {
            GroupSessions.Step step = sessions.take(entry);
            if (step.entry().type() == EntryType.COMMAND) {
                member.call(Site.APPLY);
            }
            return sessions.respond(step, super.apply(step.entry()));
        }

        @Override
        public void read(byte[] query, CompletableFuture<byte[]> reply) {
            if (Arrays.equals(query, SICK_QUERY)) {
                member.call(Site.READ);
            }
            // The echo also says that the group has sessions.
            reply.complete(query);
        }

        @Override
        public Snapshot cutSnapshot() {
            member.call(Site.SYNC);
            Snapshot cut = super.cutSnapshot();
            return new Snapshot() {
                @Override
                public long index() {
                    return cut.index();
                }

                @Override
                public void writeTo(OutputStream output) throws IOException {
                    member.call(Site.WRITE);
                    cut.writeTo(output);
                }

                @Override
                public void close() {
                    cut.close();
                }
            };
        }

        @Override
        public void restore(InputStream input) throws IOException {
            member.call(Site.RESTORE);
            super.restore(input);
        }
    }

    private static final class InMemory extends Counter implements HostedMachine {
        InMemory(SickMember member) {
            super(member);
        }

        @Override
        public long skippedEntries() {
            return sessions.skippedEntries();
        }

        @Override
        public Activities activities() {
            return member.activities;
        }
    }

    private static final class OnDisk extends Counter implements HostedMachine, Syncer {
        private final DiskMachine<Store> machine;

        OnDisk(SickMember member) {
            super(member);
            StoreDirectory directory = new StoreDirectory(member.group.directory.resolve(member.id.value()), this);
            machine = new DiskMachine<>(path -> new Store(member, path), directory, "group", "");
        }

        @Override
        public long skippedEntries() {
            return machine.sessions().skippedEntries();
        }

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
            return machine.applyAll(entries);
        }

        @Override
        public Snapshot cutSnapshot() {
            return machine.cutSnapshot();
        }

        @Override
        public void restore(InputStream input) throws IOException {
            member.call(Site.RESTORE);
            machine.restore(input);
        }

        @Override
        public void restored(SnapshotMetadata snapshot) {
            machine.restored(snapshot);
        }

        @Override
        public void force(FileChannel channel, Path file) {
            // The power never fails here.
        }

        @Override
        public void forceDirectory(Path directory) {
            // Nor here.
        }
    }

    /** Holds only its position. */
    private static final class Store implements DiskState {
        private static final String FILE = "position";
        private final SickMember member;
        private final Path directory;
        private byte[] position;

        Store(SickMember member, Path directory) throws IOException {
            this.member = member;
            this.directory = directory;
            this.position = Files.exists(directory.resolve(FILE)) ? Files.readAllBytes(directory.resolve(FILE)) : null;
        }

        @Override
        public byte[] position() {
            return position;
        }

        @Override
        public List<byte[]> apply(List<Command> commands, byte[] newPosition) {
            commands.forEach(command -> member.call(Site.APPLY));
            position = newPosition;
            return Collections.nCopies(commands.size(), null);
        }

        @Override
        public void sync() throws IOException {
            member.call(Site.SYNC);
            Files.write(directory.resolve(FILE), position);
        }

        @Override
        public void checkpoint(Path target) throws IOException {
            Files.createDirectory(target);
            Path sparse = target.resolve("sparse");
            try (RandomAccessFile copy = new RandomAccessFile(sparse.toFile(), "rw")) {
                for (long step = 1; step <= member.checkpointSteps; step++) {
                    member.call(Site.CHECKPOINT);
                    copy.setLength(step << 25);
                }
            }
            Files.delete(sparse);
            Files.write(target.resolve(FILE), position);
        }

        @Override
        public void close() {
            // Nothing is open.
        }
    }
}
