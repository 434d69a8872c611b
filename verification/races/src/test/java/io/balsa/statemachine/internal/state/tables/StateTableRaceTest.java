package io.balsa.statemachine.internal.state.tables;

import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The state machine replaces, adds and removes rows while the snapshot's thread walks a cut. The encoder only notes the rows that it gets, since
 * Lincheck needs seconds to instrument Protobuf.
 */
class StateTableRaceTest extends RaceTest {
    @Override
    protected void scenario(Threads threads) {
        StateTable<Integer, String> table = StateTable.sorted();
        table.put(10, "first");
        table.put(20, "second");
        Queue<String> encoded = new ConcurrentLinkedQueue<>();
        SnapshotSection cut = table.cut((key, row) -> {
            encoded.add(row);
            return List.of();
        });

        threads.execute(() -> {
            cut.anyMatch(record -> false);
            cut.close();
        });
        table.put(10, "replaced");
        table.put(15, "added");
        table.remove(15);
        threads.join();

        check(
                List.copyOf(encoded).equals(List.of("first", "second")),
                "A snapshot has the rows as they were at its cut.");
        check(cut.retainedBytes() == 0 && !table.hasCuts(), "A closed cut retains nothing.");
        check(table.size() == 2 && table.get(10).equals("replaced"), "The table has all changes.");
    }
}
