package io.balsa.statemachine.internal.client.parked;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.reads.ServiceParts;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.ServiceEvents;
import io.balsa.statemachine.internal.proto.WatchServices;
import io.balsa.statemachine.session.PacedListener;
import io.balsa.statemachine.session.ServiceListener;
import io.balsa.statemachine.session.ServiceWatch;
import java.time.Duration;

/**
 * Reads the changes of a service after a log index, calls the listener, and continues after these changes.
 *
 * <p>Any server can answer, since the index says exactly which changes are needed. So no change is missed or reported twice
 * when a server fails.
 */
public final class ServiceWatchLoop extends WatchLoop implements ServiceWatch {
    /** Used as index: begin with a list. */
    public static final long FROM_A_LIST = -1;

    private static final int MAX_EVENTS = 1000;

    private final String name;
    private final ServiceListener listener;
    private volatile long index;

    /** The number of events in the chunks so far of the entry after {@link #index}. */
    private int chunkedEvents;

    private ServiceWatchLoop(Engine engine, String name, long index, ServiceListener listener) {
        super(engine, name, name.isEmpty() ? "watch all services" : "watch service '" + name + "'", listener);
        this.name = name;
        this.index = index;
        this.listener = listener;
    }

    public static ServiceWatch start(Engine engine, String name, long index, ServiceListener listener) {
        ServiceWatchLoop watch = new ServiceWatchLoop(engine, name, index, listener);
        watch.begin();
        return watch;
    }

    @Override
    public long index() {
        return Math.max(0, index);
    }

    @Override
    void askNext() {
        if (index == FROM_A_LIST) {
            list();
        } else {
            WatchServices query = WatchServices.newBuilder()
                    .setName(name)
                    .setAfterIndex(index)
                    .setMaxEvents(MAX_EVENTS)
                    .setOnlyChecked(listener.needsOnlyCheckedInstances())
                    .setSkipEvents(chunkedEvents)
                    .build();
            follow(chunkedEvents > 0 ? index + 1 : index, builder -> builder.setWatchServices(query), this::tell);
        }
    }

    @Override
    void unchanged(Duration ago) {
        listener.onUnchanged(ago);
    }

    @Override
    void advance(long throughIndex) {
        if (throughIndex > index) {
            index = throughIndex;
            if (listener instanceof PacedListener paced) {
                paced.onProgress(throughIndex);
            }
        }
    }

    @Override
    void beginAnew() {
        index = FROM_A_LIST;
        chunkedEvents = 0;
    }

    private void list() {
        if (listener instanceof PacedListener.OfServices paced) {
            askListener(paced::list, listed -> index = listed);
            return;
        }
        // A watch that begins after an acknowledged registration must have it in the list.
        ask(
                ServiceParts.list(
                        engine(),
                        name,
                        ReadConsistency.LINEARIZABLE,
                        ServiceParts.whatDiscover(name),
                        listener::listFilter),
                list -> {
                    listener.onList(list);
                    index = list.index();
                });
    }

    private void tell(Answer answer) {
        ServiceEvents events = answer.getServiceEvents();
        if (answer.hasCompacted()) {
            beginAnew();
            askAnew();
            return;
        }
        chunkedEvents =
                events.hasChunk() && !events.getChunk().getIsLast() ? chunkedEvents + events.getEventsCount() : 0;
        for (io.balsa.statemachine.internal.proto.ServiceEvent event : events.getEventsList()) {
            if (!goesOn()) {
                return;
            }
            // The changes of all earlier entries were reported. This entry may have more than one.
            index = Math.max(index, event.getIndex() - 1);
            listener.onEvent(Wire.serviceEvent(event));
        }
        index = Math.max(index, events.getThroughIndex());
    }
}
