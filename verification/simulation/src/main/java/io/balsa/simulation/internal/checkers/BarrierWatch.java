package io.balsa.simulation.internal.checkers;

import io.balsa.raft.core.LogEntry;
import io.balsa.simulation.WorkloadContext;
import io.balsa.statemachine.internal.proto.ArriveAtBarrier;
import io.balsa.statemachine.internal.proto.BarrierArrived;
import io.balsa.statemachine.internal.proto.BarrierLeft;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.LeaveBarrier;
import io.balsa.statemachine.internal.proto.Result;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Computes from the log alone which clients wait at a barrier and which have passed. Compares the group's state and its
 * answers with that. The rules: no client passes before enough clients wait, all clients of a generation pass with the
 * same entry, and a client that left or died does not count.
 */
public final class BarrierWatch {
    private static final String INVARIANT = "barrier";

    private record Handle(long session, long holder) {}

    private static final class Place {
        private final Set<Handle> waiting = new HashSet<>();
        private final Map<Handle, Long> passed = new HashMap<>();

        /** The clients that passed, by generation. */
        private final NavigableMap<Long, Set<Handle>> generations = new TreeMap<>();
    }

    /** An arrival that a client has begun: the barrier, its session, and the length of the log at that time. */
    public record Ticket(String barrier, long session, long afterIndex) {}

    private final WorkloadContext context;
    private final Map<String, Place> places = new HashMap<>();
    private long appliedIndex;

    public BarrierWatch(WorkloadContext context) {
        this.context = context;
    }

    /**
     * Called when an entry is applied, before the result of its command. Clients that have died by then no longer wait.
     */
    public void pass(LogEntry entry, LongPredicate lives) {
        appliedIndex = entry.index();
        endSessions(lives);
    }

    public void endSessions(LongPredicate lives) {
        for (Place place : places.values()) {
            place.waiting.removeIf(handle -> !lives.test(handle.session()));
            place.passed.keySet().removeIf(handle -> !lives.test(handle.session()));
        }
    }

    /** Called when a command is executed. A repeated command is reported only once. */
    public void executed(LogEntry entry, Command command, Result result) {
        if (result.hasBarrierArrived()) {
            arrived(entry, command.getSession(), command.getArriveAtBarrier(), result.getBarrierArrived());
        } else if (result.hasBarrierLeft()) {
            left(entry, command.getSession(), command.getLeaveBarrier(), result.getBarrierLeft());
        }
    }

    private void arrived(LogEntry entry, long session, ArriveAtBarrier command, BarrierArrived result) {
        Place place = places.computeIfAbsent(command.getName(), name -> new Place());
        Handle handle = new Handle(session, command.getHolder());
        place.passed.remove(handle);
        place.waiting.add(handle);
        int there = place.waiting.size();
        boolean complete = there == command.getParties();
        context.require(
                result.getPassed() == complete && result.getGeneration() == (complete ? entry.index() : 0),
                INVARIANT,
                () -> String.format(
                        Locale.ROOT,
                        "after entry %d, %d of %d parties wait at %s, but its result is %s",
                        entry.index(),
                        there,
                        command.getParties(),
                        command.getName(),
                        result));
        if (complete) {
            place.generations.put(entry.index(), Set.copyOf(place.waiting));
            place.waiting.forEach(each -> place.passed.put(each, entry.index()));
            place.waiting.clear();
        }
    }

    private void left(LogEntry entry, long session, LeaveBarrier command, BarrierLeft result) {
        Place place = places.computeIfAbsent(command.getName(), name -> new Place());
        Handle handle = new Handle(session, command.getHolder());
        Long generation = place.passed.remove(handle);
        boolean waited = place.waiting.remove(handle);
        BarrierLeft.Kind right = waited
                ? BarrierLeft.Kind.LEFT
                : generation != null ? BarrierLeft.Kind.PASSED : BarrierLeft.Kind.NOT_THERE;
        context.require(
                result.getKind() == right && result.getGeneration() == (generation == null ? 0 : generation),
                INVARIANT,
                () -> String.format(
                        Locale.ROOT,
                        "in entry %d, %s leaves %s with the result %s instead of %s",
                        entry.index(),
                        handle,
                        command.getName(),
                        result,
                        right));
    }

    /** Called when a client is about to arrive. Its session is at a barrier only once at a time. */
    public Ticket arriving(String barrier, long session) {
        return new Ticket(barrier, session, appliedIndex);
    }

    /** Called when a client is told that it passed. */
    public void toldPassed(Ticket ticket, long generation) {
        Set<Handle> together = place(ticket).generations.getOrDefault(generation, Set.of());
        context.require(
                generation > ticket.afterIndex() && isAmong(together, ticket),
                INVARIANT,
                () -> String.format(
                        Locale.ROOT,
                        "%s was told that it passed with entry %d, but that entry let these pass: %s",
                        ticket,
                        generation,
                        together));
    }

    /** Called when a client is told that it has left the barrier. */
    public void toldLeft(Ticket ticket) {
        Place place = place(ticket);
        context.require(
                !isAmong(place.waiting, ticket),
                INVARIANT,
                () -> String.format(Locale.ROOT, "%s was told that it left, but it still waits", ticket));
        place.generations
                .tailMap(ticket.afterIndex(), false)
                .forEach((generation, together) -> context.require(
                        !isAmong(together, ticket),
                        INVARIANT,
                        () -> String.format(
                                Locale.ROOT,
                                "%s was told that it left, but it passed with entry %d",
                                ticket,
                                generation)));
    }

    private Place place(Ticket ticket) {
        return places.computeIfAbsent(ticket.barrier(), name -> new Place());
    }

    private static boolean isAmong(Set<Handle> handles, Ticket ticket) {
        return handles.stream().anyMatch(handle -> handle.session() == ticket.session());
    }
}
