package io.balsa.raft.internal.node.commands;

import io.balsa.raft.internal.core.CoreOptions;
import io.balsa.raft.internal.health.ApplyCost;
import io.balsa.raft.internal.node.requests.Budget;
import io.balsa.raft.internal.node.requests.RequestTable;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.CommandEnvelope;
import io.balsa.raft.internal.port.RequestTrace;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * A leader's real {@link ProposalQueue} and {@link CommitWindow} in virtual time, in front of a model of three members.
 * A link carries one message after the other. A disk syncs what has arrived, and what arrives meanwhile waits for the
 * next sync, as in the real log writer.
 */
final class WindowedLog {
    static final long MILLI = 1_000_000;

    /** What a real client keeps in flight at most. */
    private static final int MAX_CLIENT_BYTES = 8 << 20;

    private static final int MAX_CLIENT_COMMANDS = 4096;

    /** Small commands travel in runs, each of which is one proposal. */
    private static final int RUN_BYTES = 12_800;

    private static final long HOP_NANOS = MILLI / 10;

    /** Clients reach the leader over a fast link, so a burst does not arrive at one instant. */
    private static final long CLIENT_MEGABITS = 4_000;

    /** A real log syncs a second time after so many bytes, to move its durable mark. */
    private static final long MARK_BYTES = 1 << 20;

    /** @param jitterPercent by how much a sync may be shorter or longer */
    record Hardware(int syncMillis, int jitterPercent, int roundTripMillis, int megabits) {}

    private record Event(long nanos, long order, Runnable action) {}

    private final Hardware hardware;
    private final long term;
    private final SplittableRandom random = new SplittableRandom(1);
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::nanos).thenComparingLong(Event::order));
    private final RequestTable table = new RequestTable(new Budget("commands", 100_000, Long.MAX_VALUE));
    private final CommitWindow window = new CommitWindow();
    private final ProposalQueue queue = new ProposalQueue(
            new ApplyCost(), window, command -> new CommandEnvelope(false, command[0], 0, 0), nanos -> {});
    private final Deque<Command> uncommitted = new ArrayDeque<>();
    private final Disk leader;
    private final List<Disk> followers;

    private long nowNanos;
    private long scheduled;
    private long lastIndex;
    private long commitIndex;
    private long linkFreeNanos;
    private long diskFreeNanos;
    private boolean isStepDue;
    private byte sessions;

    /** @param hasWindow false for the same group with nothing in front of its log */
    WindowedLog(Hardware hardware, boolean hasWindow) {
        this.hardware = hardware;
        // The window of a server that does not lead limits nothing.
        this.term = hasWindow ? 1 : 0;
        this.leader = new Disk(0);
        this.followers = List.of(new Disk(oneWayNanos()), new Disk(oneWayNanos()));
    }

    long nowNanos() {
        return nowNanos;
    }

    void pass(long nanos) {
        long endNanos = nowNanos + nanos;
        at(endNanos, () -> {});
        runUntil(() -> nowNanos >= endNanos);
    }

    void runUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            Event next = events.remove();
            nowNanos = next.nanos;
            next.action.run();
        }
    }

    /** No disk begins a sync for so long. */
    void stallDisks(long nanos) {
        diskFreeNanos = nowNanos + nanos;
    }

    /** Starts a writer that sends as much as a real client would. */
    Client greedy(int commandBytes) {
        return writer(commandBytes, MAX_CLIENT_BYTES, Long.MAX_VALUE, 0);
    }

    /** Starts a writer that keeps about so many bytes in flight. */
    Client modest(int commandBytes, long inFlightBytes) {
        return writer(commandBytes, Math.min(inFlightBytes, MAX_CLIENT_BYTES), Long.MAX_VALUE, 0);
    }

    /** Starts a writer of so many proposals, whose timeouts all begin now. */
    Client burst(int commandBytes, long count, long timeoutNanos) {
        return writer(commandBytes, MAX_CLIENT_BYTES, count, nowNanos + timeoutNanos);
    }

    private Client writer(int commandBytes, long inFlightBytes, long count, long deadlineNanos) {
        int perRun = Math.max(1, RUN_BYTES / commandBytes);
        Client client = new Client(perRun * commandBytes, count, deadlineNanos, 0, false);
        long commands = Math.min(MAX_CLIENT_COMMANDS, (inFlightBytes + commandBytes - 1) / commandBytes);
        for (long sent = 0; sent < commands; sent += perRun) {
            client.send();
        }
        return client;
    }

    /** Starts a session that sends a small command, or a renewal, now and then. */
    Client quiet(boolean isUpkeep) {
        Client client = new Client(100, Long.MAX_VALUE, 0, 100 * MILLI + 2L * hardware.syncMillis * MILLI, isUpkeep);
        client.send();
        return client;
    }

    private void at(long nanos, Runnable action) {
        events.add(new Event(nanos, scheduled++, action));
    }

    private long oneWayNanos() {
        return HOP_NANOS + hardware.roundTripMillis * MILLI / 2;
    }

    private long syncNanos() {
        long percent = 100L + random.nextInt(-hardware.jitterPercent, hardware.jitterPercent + 1);
        return hardware.syncMillis * MILLI * percent / 100;
    }

    private void wakeDriver() {
        if (!isStepDue) {
            isStepDue = true;
            at(nowNanos, this::step);
        }
    }

    /** Does what {@link DriverRequests#step} does for proposals. */
    private void step() {
        isStepDue = false;
        long first = followers.get(0).acknowledged;
        long second = followers.get(1).acknowledged;
        long quorumIndex = Math.max(Math.min(first, second), Math.min(leader.acknowledged, Math.max(first, second)));
        for (; commitIndex < quorumIndex; commitIndex++) {
            Command done = uncommitted.removeFirst();
            done.client.completed(done);
        }
        window.observe(term, commitIndex, nowNanos);
        queue.expire(nowNanos);
        List<Command> batch = new ArrayList<>();
        Proposal next;
        while (!window.isBatchFull() && (next = queue.poll(0, nowNanos)) != null) {
            window.add(next.bytes());
            batch.add((Command) next);
        }
        if (!batch.isEmpty()) {
            append(batch);
            wakeDriver();
        }
    }

    private void append(List<Command> batch) {
        long messageBytes = 0;
        for (Command command : batch) {
            if (messageBytes > 0 && messageBytes + command.bytes() > CoreOptions.USUAL_MESSAGE_BYTES) {
                replicate(messageBytes);
                messageBytes = 0;
            }
            messageBytes += command.bytes();
            uncommitted.addLast(command);
            lastIndex++;
        }
        replicate(messageBytes);
        window.appended(lastIndex, nowNanos);
    }

    private void replicate(long bytes) {
        long index = lastIndex;
        leader.write(index, bytes);
        linkFreeNanos = Math.max(linkFreeNanos, nowNanos) + bytes * 8_000 / hardware.megabits;
        at(linkFreeNanos + oneWayNanos(), () -> followers.forEach(disk -> disk.write(index, bytes)));
    }

    private final class Disk {
        private final long responseNanos;
        private long written;
        private long acknowledged;
        private long unmarkedBytes;
        private boolean isSyncing;

        Disk(long responseNanos) {
            this.responseNanos = responseNanos;
        }

        void write(long index, long bytes) {
            written = index;
            unmarkedBytes += bytes;
            if (!isSyncing) {
                sync();
            }
        }

        private void sync() {
            isSyncing = true;
            long index = written;
            long endNanos = Math.max(nowNanos, diskFreeNanos) + syncNanos();
            if (unmarkedBytes >= MARK_BYTES) {
                unmarkedBytes = 0;
                endNanos += syncNanos();
            }
            at(endNanos, () -> {
                at(nowNanos + responseNanos, () -> {
                    acknowledged = index;
                    wakeDriver();
                });
                isSyncing = false;
                if (written > index) {
                    sync();
                }
            });
        }
    }

    private final class Command extends Proposal {
        private final Client client;
        private final long sentNanos = nowNanos;

        Command(Client client, long timeoutMillis) {
            super(
                    new ClientRequest.Propose(client.command, client.isUpkeep, RequestTrace.NONE, timeoutMillis, true),
                    table);
            this.client = client;
        }
    }

    /** A closed loop of proposals. */
    final class Client {
        private final byte[] command;
        private final long deadlineNanos;
        private final long maxThinkNanos;
        private final boolean isUpkeep;
        private final List<Long> latencies = new ArrayList<>();
        private long unsent;
        private long uploadedNanos;

        /** @param deadlineNanos 0 if its commands name no timeout */
        private Client(int bytes, long count, long deadlineNanos, long maxThinkNanos, boolean isUpkeep) {
            this.command = new byte[bytes];
            this.unsent = count;
            this.deadlineNanos = deadlineNanos;
            this.maxThinkNanos = maxThinkNanos;
            this.isUpkeep = isUpkeep;
            command[0] = ++sessions;
        }

        private void send() {
            if (unsent-- > 0) {
                uploadedNanos = Math.max(uploadedNanos, nowNanos) + command.length * 8_000L / CLIENT_MEGABITS;
                at(uploadedNanos, this::arrive);
            }
        }

        private void arrive() {
            long timeoutMillis = deadlineNanos == 0 ? 0 : Math.max(1, (deadlineNanos - nowNanos) / MILLI);
            Command next = new Command(this, timeoutMillis);
            if (isUpkeep) {
                append(List.of(next));
            } else {
                queue.add(next, nowNanos, bypassing -> {
                    throw new AssertionError("only an open or a duplicate passes the queue");
                });
                wakeDriver();
            }
        }

        private void completed(Command done) {
            latencies.add(nowNanos - done.sentNanos);
            at(nowNanos + HOP_NANOS + (maxThinkNanos == 0 ? 0 : random.nextLong(maxThinkNanos)), this::send);
        }

        /** Those of its committed proposals, in their order. */
        List<Long> latencies() {
            return latencies;
        }
    }
}
