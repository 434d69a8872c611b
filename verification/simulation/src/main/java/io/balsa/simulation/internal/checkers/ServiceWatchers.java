package io.balsa.simulation.internal.checkers;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.core.LogEntry;
import io.balsa.simulation.ClientProcess;
import io.balsa.simulation.WorkloadContext;
import io.balsa.statemachine.CoordinationStateMachine;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.ListServices;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceEvent;
import io.balsa.statemachine.session.ServiceList;
import io.balsa.statemachine.session.ServiceListener;
import io.balsa.statemachine.session.Session;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Checks every watch on services against the log. Its reports up to an index must equal the state of a state machine
 * that has applied the committed entries up to that index, no matter how often the watch moved from server to server.
 */
public final class ServiceWatchers {
    /** The version of the state machine's queries that this class uses. */
    static final int QUERY_VERSION = 1;

    private static final byte[] LIST_SERVICES = Query.newBuilder()
            .setVersion(QUERY_VERSION)
            .setListServices(ListServices.newBuilder())
            .build()
            .toByteArray();

    private final WorkloadContext context;
    private final CoordinationStateMachine reference;
    /** The registry after each entry that changed it. It maps each instance to the entry that registered it. */
    private final TreeMap<Long, Map<String, Long>> projection = new TreeMap<>();

    private long applied;

    /** @param reference a state machine that has applied all committed entries, including the present one */
    public ServiceWatchers(WorkloadContext context, CoordinationStateMachine reference) {
        this.context = context;
        this.reference = reference;
        projection.put(0L, Map.of());
    }

    /** Called for each committed entry, in order. */
    public void applied(LogEntry entry) {
        applied = entry.index();
        Map<String, Long> now = registry();
        if (!now.equals(projection.lastEntry().getValue())) {
            projection.put(entry.index(), now);
        }
    }

    private Map<String, Long> registry() {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        reference.read(LIST_SERVICES, reply);
        Map<String, Long> registry = new TreeMap<>();
        try {
            Answer.parseFrom(reply.join())
                    .getServiceList()
                    .getServicesList()
                    .forEach(service -> registry.put(
                            service.getInstance().getName() + "/"
                                    + service.getInstance().getId(),
                            service.getRegistrationIndex()));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the list of services can't be read", e);
        }
        return registry;
    }

    public void watch(ClientProcess process, Session session) {
        session.services().watch("", new Listener(process));
    }

    /** One watch, and what it has reported so far. */
    private final class Listener implements ServiceListener {
        private final ClientProcess process;
        private final Map<String, Long> view = new TreeMap<>();
        private long index;
        private boolean listed;
        private long listedIndex;
        /** The reported changes of entry {@code index}. */
        private final Set<String> toldOfIndex = new HashSet<>();

        Listener(ClientProcess process) {
            this.process = process;
        }

        @Override
        public void onList(ServiceList list) {
            process.note(() -> "watch begins at " + list.index());
            context.require(
                    list.index() <= applied && (!listed || list.index() >= index),
                    "watch-stream",
                    () -> String.format(
                            Locale.ROOT,
                            "%s gets a list of index %d after one of index %d",
                            process.name(),
                            list.index(),
                            index));
            listed = true;
            index = list.index();
            listedIndex = list.index();
            view.clear();
            list.services().forEach(service -> view.put(nameOf(service), service.registrationIndex()));
            compare(index);
        }

        @Override
        public void onEvent(ServiceEvent event) {
            process.witness(event.index());
            process.note(() -> "watch tells " + event.kind() + " " + nameOf(event.service()) + " at " + event.index());
            context.require(
                    event.index() >= index && event.index() <= applied,
                    "watch-stream",
                    () -> String.format(
                            Locale.ROOT,
                            "%s is told an event of entry %d after %d",
                            process.name(),
                            event.index(),
                            index));
            if (event.index() > index) {
                // All earlier entries are reported, so the view must equal the state just before this one.
                compare(event.index() - 1);
                index = event.index();
                toldOfIndex.clear();
            }
            context.require(
                    event.index() > listedIndex && toldOfIndex.add(event.kind() + " " + nameOf(event.service())),
                    "watch-stream",
                    () -> String.format(
                            Locale.ROOT,
                            "%s is told again that entry %d did %s %s",
                            process.name(),
                            event.index(),
                            event.kind(),
                            nameOf(event.service())));
            switch (event.kind()) {
                case REGISTERED, UPDATED ->
                    view.put(nameOf(event.service()), event.service().registrationIndex());
                case DEREGISTERED, EXPIRED -> view.remove(nameOf(event.service()));
            }
        }

        @Override
        public void onEnd(RequestException cause) {
            process.note(() -> "watch ends: " + cause.getMessage());
        }

        private void compare(long at) {
            Map<String, Long> expected = projection.floorEntry(at).getValue();
            context.require(
                    view.equals(expected),
                    "watch-stream",
                    () -> String.format(
                            Locale.ROOT,
                            "%s was told %s up to entry %d, but the log says %s",
                            process.name(),
                            view,
                            at,
                            expected));
        }

        private String nameOf(RegisteredService service) {
            return service.instance().name() + "/" + service.instance().id();
        }
    }
}
