package io.balsa.statemachine.internal.state.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.internal.proto.RegisteredService;
import io.balsa.statemachine.internal.proto.ServiceEvent;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.SnapshotSection;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Neither watches nor snapshots can tell where the pages of the history end. */
class EventHistoryTest {
    private static final int MAX_EVENTS = 60;

    private final EventHistory history =
            new EventHistory(StateMachineLimits.DEFAULT.with(StateLimit.EVENTS, MAX_EVENTS), 0);

    private StoredEvent add(long index, int bytes) {
        ServiceEvent event = ServiceEvent.newBuilder()
                .setIndex(index)
                .setService(RegisteredService.newBuilder().setCheckReason("x".repeat(bytes)))
                .build();
        history.add(event);
        return StoredEvent.of(event, false);
    }

    @Test
    void behavesLikeAQueueOfEntries() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        List<List<StoredEvent>> model = new ArrayList<>();
        for (long index = 1; index < 5_000; index += random.nextInt(20) == 0 ? 40 : 1) {
            List<SnapshotRecord> atCut = model.stream()
                    .flatMap(List::stream)
                    .map(EventHistory::recordOf)
                    .toList();
            SnapshotSection cut = history.cut();
            List<StoredEvent> entry = new ArrayList<>();
            for (int left = random.nextInt(20) == 0 ? random.nextInt(2, MAX_EVENTS + 20) : 1; left > 0; left--) {
                entry.add(add(index, random.nextInt(600)));
            }
            model.add(entry);
            while (model.stream().mapToInt(List::size).sum() > MAX_EVENTS) {
                model.remove(0);
            }

            long cursor = index - random.nextInt(100);
            assertThat(history.after(cursor))
                    .containsExactlyElementsOf(model.stream()
                            .filter(events -> events.get(0).index() > cursor)
                            .toList());
            List<SnapshotRecord> written = new ArrayList<>();
            cut.writeTo(written::add);
            assertThat(written).isEqualTo(atCut);
        }
    }

    @Test
    void aNewEventMakesNoSnapshotRetainALargeOne() {
        add(1, 60_000);
        SnapshotSection cut = history.cut();

        add(2, 10);

        assertThat(cut.retainedBytes()).isZero();
    }
}
