package io.balsa.statemachine.internal.state.sessions;

import io.balsa.raft.internal.core.Invariant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** One barrier: the parties that wait, and those that have passed and have not acknowledged it. */
public final class Barrier {
    private record Handle(long session, long holder) implements Comparable<Handle> {
        private static final Comparator<Handle> BY_SESSION_AND_HOLDER =
                Comparator.comparingLong(Handle::session).thenComparing(Handle::holder, Long::compareUnsigned);

        @Override
        public int compareTo(Handle other) {
            return BY_SESSION_AND_HOLDER.compare(this, other);
        }
    }

    private final String name;
    private int parties;

    /** In the order of arrival. */
    private final Map<Handle, Arrival> waiting = new LinkedHashMap<>();

    private final NavigableMap<Handle, Arrival> passed = new TreeMap<>();

    public Barrier(String name) {
        this.name = name;
    }

    public String name() {
        return name;
    }

    /** The number of waiting parties that opens the barrier; 0 while no party waits. */
    public int parties() {
        return parties;
    }

    public int waitingCount() {
        return waiting.size();
    }

    /** In the order of arrival; a view. */
    public Collection<Arrival> waiting() {
        return waiting.values();
    }

    /** By session and holder; a view. */
    public Collection<Arrival> passed() {
        return passed.values();
    }

    public boolean isEmpty() {
        return waiting.isEmpty() && passed.isEmpty();
    }

    /** The arrival of this handle, waiting or passed, or null. */
    public Arrival find(long session, long holder) {
        Handle handle = new Handle(session, holder);
        Arrival arrival = waiting.get(handle);
        return arrival == null ? passed.get(handle) : arrival;
    }

    /**
     * Adds an arrival. One from a snapshot may have passed already.
     *
     * @param ofParties the number of parties that opens the barrier; ignored for an arrival that has passed
     */
    public void add(Arrival arrival, int ofParties) {
        Handle handle = handleOf(arrival);
        Invariant.check(find(handle.session(), handle.holder()) == null, "a handle is at a barrier once");
        if (arrival.hasPassed()) {
            passed.put(handle, arrival);
            return;
        }
        Invariant.check(
                waiting.isEmpty() || parties == ofParties,
                "all arrivals at a barrier wait for the same number of parties");
        parties = ofParties;
        waiting.put(handle, arrival);
    }

    public void remove(Arrival arrival) {
        Map<Handle, Arrival> place = arrival.hasPassed() ? passed : waiting;
        Invariant.check(place.remove(handleOf(arrival), arrival), "an arrival leaves once");
        if (waiting.isEmpty()) {
            parties = 0;
        }
    }

    /** Lets all waiting parties pass. */
    public List<Arrival> open(long generation) {
        List<Arrival> through = List.copyOf(waiting.values());
        waiting.clear();
        parties = 0;
        for (Arrival arrival : through) {
            arrival.pass(generation);
            passed.put(handleOf(arrival), arrival);
        }
        return through;
    }

    private static Handle handleOf(Arrival arrival) {
        return new Handle(arrival.session().id(), arrival.holder());
    }
}
