package io.balsa.server.http.api;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.http.EventStream;
import io.balsa.server.json.ServiceJson;
import io.balsa.statemachine.StateLimit;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServicePage;
import io.balsa.statemachine.session.StateClient;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * Streams all instances of a watch as one event, page by page. Earlier states of services can't be read, so later pages may already show
 * changes after the index of the first one. The watch continues from that index, so none is lost. Blocks; used on the thread of the watch.
 */
final class ServiceListing {
    /** Their JSON takes about as much memory as the largest response of the cluster. */
    static final int INSTANCES_PER_PAGE = 4_000;

    private static final long PAGE_MEMORY_BYTES = 3 * StateLimit.ANSWER_BYTES.value();

    private final StateClient client;
    private final String name;
    private final EventStream stream;
    private final LongFunction<String> eventId;
    private EventStream.PagedEvent event;
    private Optional<ServiceInstance> last = Optional.empty();
    private long index;

    /** @param eventId gives the id of the event for the index of the list */
    ServiceListing(StateClient client, String name, EventStream stream, LongFunction<String> eventId) {
        this.client = client;
        this.name = name;
        this.stream = stream;
        this.eventId = eventId;
    }

    /** Sends the list, or ends the stream. Returns the index of the list. Called once. */
    long send() {
        try {
            boolean more = true;
            while (more) {
                more = stream.withCapacity(PAGE_MEMORY_BYTES, this::sendPage);
            }
            return index;
        } catch (RuntimeException failure) {
            if (event != null) {
                stream.fail(failure);
            }
            throw failure;
        }
    }

    /** Returns whether another page follows. */
    private boolean sendPage() {
        ServicePage page = client.servicePageAsync(name, last, INSTANCES_PER_PAGE, ReadConsistency.SESSION)
                .join();
        if (event == null) {
            index = page.index();
            event = stream.sendInPages(eventId.apply(index), "list", Map.of("index", index), "services");
        }
        event.add(page.services().stream().map(ServiceJson::of).toList(), !page.more());
        last = page.more() ? Optional.of(page.last()) : Optional.empty();
        return page.more();
    }
}
