package io.balsa.server.http.api;

import io.balsa.raft.client.RequestException;
import io.balsa.server.http.Api.Route;
import io.balsa.server.http.Api.Watched;
import io.balsa.server.http.ApiException;
import io.balsa.server.http.ApiRequest;
import io.balsa.server.http.EventStream;
import io.balsa.server.http.Inputs;
import io.balsa.server.json.JsonObject;
import io.balsa.server.json.KeyJson;
import io.balsa.server.json.LockJson;
import io.balsa.server.json.ServiceJson;
import io.balsa.statemachine.session.KeyChange;
import io.balsa.statemachine.session.KeyChangeListener;
import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.KeyListener;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.LockListener;
import io.balsa.statemachine.session.PacedListener;
import io.balsa.statemachine.session.ServiceEvent;
import io.balsa.statemachine.session.Services;
import io.balsa.statemachine.session.StateClient;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The watches of the HTTP port. */
final class HttpWatches {
    /** {@link EventStream#lastEventId} has it. */
    private static final String LAST_EVENT_ID = "lastEventId";

    private static final String KEYS_ONLY = "keysOnly";

    static final List<Route> ROUTES = List.of(
            new Watched("/v1/watch/key", Inputs.of("name").optional(KEYS_ONLY, LAST_EVENT_ID), HttpWatches::key),
            new Watched(
                    "/v1/watch/keys",
                    Inputs.NONE.optionalOrEmpty("prefix").optional("previous", KEYS_ONLY, LAST_EVENT_ID),
                    HttpWatches::keys),
            new Watched("/v1/watch/lock", Inputs.of("name").optional(LAST_EVENT_ID), HttpWatches::lock),
            new Watched("/v1/watch/services", Inputs.NONE.optional("name", LAST_EVENT_ID), HttpWatches::services));

    private HttpWatches() {}

    /** Sends the events of a watch. The stream ends with the watch, also if its user has no right to read. */
    private abstract static class Sender implements PacedListener {
        final EventStream stream;

        Sender(EventStream events) {
            this.stream = events;
        }

        @Override
        public boolean waitsForRight() {
            return false;
        }

        @Override
        public Optional<Runnable> admit(int bytes) {
            return stream.admit(memoryOf(bytes));
        }

        /** More changes may come before the watch asks again. */
        @Override
        public CompletableFuture<Void> whenReady(int bytes) {
            return stream.whenReady(memoryOf(bytes + bytes / 4));
        }

        /** A response is held encoded, decoded and as JSON values. Many small changes take more than their bytes, but their number is limited. */
        private static long memoryOf(long responseBytes) {
            return 3 * responseBytes + Math.min(16 * responseBytes, 1 << 20);
        }

        @Override
        public void onEnd(RequestException cause) {
            stream.fail(cause);
        }
    }

    private static AutoCloseable key(StateClient client, ApiRequest request, EventStream events) {
        String key = request.parameter("name");
        boolean isKeysOnly = request.isTrue(KEYS_ONLY);
        class Values extends Sender implements KeyListener, KeyChangeListener {
            private Optional<String> seen = events.lastEventId();

            Values() {
                super(events);
            }

            @Override
            public void onValue(Optional<KeyValue> value) {
                String revision = Long.toString(value.map(KeyValue::revision).orElse(0L));
                if (!seen.equals(Optional.of(revision))) {
                    events.send(revision, "key", KeyJson.of(key, value, isKeysOnly));
                }
                seen = Optional.empty();
            }

            /** Only the latest state counts. A list without the key says that it has no value. */
            @Override
            public void onChanges(KeyChanges changes) {
                onValue(changes.changes().stream()
                        .reduce((earlier, later) -> later)
                        .flatMap(KeyChange::value));
            }
        }
        return isKeysOnly
                ? client.keyValues().watch(KeyRange.ofKey(key).keysOnly(), new Values())
                : client.watchKey(key, new Values());
    }

    private static AutoCloseable keys(StateClient client, ApiRequest request, EventStream events) {
        boolean isKeysOnly = request.isTrue(KEYS_ONLY);
        if (isKeysOnly && request.isTrue("previous")) {
            throw ApiException.invalid("keysOnly omits all values, so it excludes previous");
        }
        KeyRange all = KeyRange.of(request.parameter("prefix", ""));
        KeyRange prefix = isKeysOnly ? all.keysOnly() : all;
        KeyRange keys = request.isTrue("previous") ? prefix.withPrevious() : prefix;
        KeyValues values = client.keyValues();
        class Changes extends Sender implements PacedListener.OfKeys {
            private final KeyListing listing = new KeyListing(values, prefix, events);

            /** The event of an entry that comes in chunks; null between two entries. */
            private EventStream.PagedEvent chunked;

            Changes() {
                super(events);
            }

            @Override
            public long list(KeyChanges.Kind reason) {
                if (chunked != null && chunked.isBegun()) {
                    ApiException dropped = new ApiException(
                            503, "unavailable", "the history dropped a change while it was sent; a retry can succeed");
                    events.fail(dropped);
                    throw dropped;
                }
                chunked = null;
                return listing.send(reason);
            }

            @Override
            public void onProgress(long revision) {
                events.advance(Long.toString(revision));
            }

            @Override
            public void onChunk(KeyChanges chunk, boolean isLast) {
                if (chunked == null) {
                    chunked = events.sendInPages(
                            Long.toString(chunk.revision()),
                            "changes",
                            KeyJson.eventStart(chunk.kind(), chunk.revision()),
                            "keys");
                }
                chunked.add((List<?>) KeyJson.of(chunk, isKeysOnly).get("keys"), isLast);
                chunked = isLast ? null : chunked;
            }

            @Override
            public void onChanges(KeyChanges changes) {
                events.send(Long.toString(changes.revision()), "changes", KeyJson.of(changes, isKeysOnly));
            }
        }
        KeyChangeListener listener = new Changes();
        Optional<Long> last = events.lastEventId().map(HttpWatches::revision);
        return last.isPresent() ? values.watchFrom(keys, last.get(), listener) : values.watch(keys, listener);
    }

    private static long revision(String id) {
        if (id.matches("\\d{1,18}")) {
            return Long.parseLong(id);
        }
        throw notAnId(id);
    }

    private static ApiException notAnId(String id) {
        return ApiException.invalid("Last-Event-ID must be the id of an event of this watch, not '" + id + "'");
    }

    private static AutoCloseable lock(StateClient client, ApiRequest request, EventStream events) {
        class Holders extends Sender implements LockListener {
            private Optional<String> seen = events.lastEventId();

            Holders() {
                super(events);
            }

            @Override
            public void onHolders(LockInfo lock) {
                String version = Long.toString(lock.version());
                if (!seen.equals(Optional.of(version))) {
                    Map<String, Object> json = LockJson.listed(lock);
                    // A watch hears of holders only.
                    json.remove("waiterCount");
                    events.send(version, "lock", json);
                }
                seen = Optional.empty();
            }
        }
        return client.watchLock(request.parameter("name"), new Holders());
    }

    private static AutoCloseable services(StateClient client, ApiRequest request, EventStream events) {
        String name = request.parameter("name", Services.ALL);
        Optional<Place> last = events.lastEventId().map(Place::parse);
        ServiceEvents listener = new ServiceEvents(client, name, events, last);
        return last.isPresent()
                ? client.watchServicesFrom(name, last.get().index() - 1, listener)
                : client.watchServices(name, listener);
    }

    /**
     * How far a client has seen the events of services. One entry of the log can have several events.
     *
     * @param index of the last entry
     * @param count the number of its events that the client has seen
     */
    private record Place(long index, long count) {
        /** A list has the effect of all events of its index. */
        static Place afterList(long index) {
            return new Place(index + 1, 0);
        }

        static Place parse(String id) {
            String[] parts = id.split("-", -1);
            try {
                if (parts.length == 2) {
                    Place place = new Place(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
                    if (place.index > 0 && place.count >= 0) {
                        return place;
                    }
                }
            } catch (NumberFormatException malformed) {
                // The exception below names the expected form.
            }
            throw notAnId(id);
        }

        @Override
        public String toString() {
            return index + "-" + count;
        }
    }

    /** Numbers the events, and leaves out those that the client has seen. */
    private static final class ServiceEvents extends Sender implements PacedListener.OfServices {
        private final StateClient client;
        private final String name;
        private final Place seen;
        private Place place = new Place(0, 0);

        ServiceEvents(StateClient client, String name, EventStream events, Optional<Place> seen) {
            super(events);
            this.client = client;
            this.name = name;
            this.seen = seen.orElse(place);
        }

        @Override
        public long list() {
            long index = new ServiceListing(client, name, stream, listed -> Place.afterList(listed)
                            .toString())
                    .send();
            place = Place.afterList(index);
            return index;
        }

        @Override
        public void onProgress(long index) {
            if (index >= seen.index()) {
                stream.advance(Place.afterList(index).toString());
            }
        }

        @Override
        public void onEvent(ServiceEvent event) {
            place = new Place(event.index(), place.index() == event.index() ? place.count() + 1 : 1);
            if (place.index() == seen.index() && place.count() <= seen.count()) {
                return;
            }
            Map<String, Object> json =
                    new JsonObject().with("index", event.index()).withAll(ServiceJson.of(event.service()));
            stream.send(place.toString(), event.kind().name().toLowerCase(Locale.ROOT), json);
        }
    }
}
