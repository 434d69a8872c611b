package io.balsa.server.http.api;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.http.EventStream;
import io.balsa.server.json.ServiceJson;
import io.balsa.statemachine.internal.state.StateLimit;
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

    /** Most services have few instances. Their list must not wait for the memory of a full page, which is all that watches have. */
    private static final int FEW_INSTANCES = 16;

    /** An instance is held encoded and decoded. Its JSON is charged when it is queued. */
    private static final long INSTANCE_MEMORY_BYTES = 2 * StateLimit.INSTANCE_BYTES.value();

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
            boolean more = !sendIfAtMost(1) && !sendIfAtMost(FEW_INSTANCES);
            while (more) {
                more = stream.withCapacity(PAGE_MEMORY_BYTES, () -> sendPage(read(INSTANCES_PER_PAGE)));
            }
            return index;
        } catch (RuntimeException failure) {
            if (event != null) {
                stream.fail(failure);
            }
            throw failure;
        }
    }

    /** Sends the whole list if it is so short, and returns whether it was. Otherwise sends nothing, so that a list is split no more often. */
    private boolean sendIfAtMost(int instances) {
        return stream.withCapacity(instances * INSTANCE_MEMORY_BYTES, () -> {
            ServicePage page = read(instances);
            if (!page.more()) {
                sendPage(page);
            }
            return !page.more();
        });
    }

    private ServicePage read(int limit) {
        return client.servicePageAsync(name, last, limit, ReadConsistency.SESSION)
                .join();
    }

    /** Returns whether another page follows. */
    private boolean sendPage(ServicePage page) {
        if (event == null) {
            index = page.index();
            event = stream.sendInPages(eventId.apply(index), "list", Map.of("index", index), "services");
        }
        event.add(page.services().stream().map(ServiceJson::of).toList(), !page.more());
        last = page.more() ? Optional.of(page.last()) : Optional.empty();
        return page.more();
    }
}
