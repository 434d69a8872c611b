package io.balsa.server;

import io.balsa.typed.Command;
import io.balsa.typed.Timed;
import java.util.Map;
import java.util.TreeMap;

/** The state with deadlines of docs/guide/library.md, which {@link DocumentsTest} compares with this one. */
final class TypedHolds {
    private TypedHolds() {}

    // The example begins here.
    static final class Seats implements Timed {
        final Map<String, Long> heldUntil = new TreeMap<>();
        long nowMillis;

        @Override
        public void advance(long index, long timeMillis) { // before each command, and at the deadline
            nowMillis = timeMillis;
            heldUntil.values().removeIf(deadline -> deadline <= timeMillis);
        }

        @Override
        public long nextDeadlineMillis() {
            return heldUntil.values().stream().min(Long::compare).orElse(NO_DEADLINE);
        }
    }

    record Hold(String seat) implements Command<Seats, Boolean> {
        @Override
        public Boolean apply(Seats seats) {
            return seats.heldUntil.putIfAbsent(seat, seats.nowMillis + 60_000) == null;
        }
    }
    // The example ends here.
}
