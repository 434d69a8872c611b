package io.balsa.statemachine.internal.client.reads;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.ListServices;
import io.balsa.statemachine.internal.proto.ServiceEvent;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceList;
import io.balsa.statemachine.session.ServiceListener;
import io.balsa.statemachine.session.ServicePage;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.StateClient;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads a list of services that may need several answers. Each part shows the state at another log index. The last part has
 * all changes since the first one; with them the list becomes the state at one index.
 */
public final class ServiceParts {
    private static final int MAX_ATTEMPTS = 10;

    private record Key(String name, String id) implements Comparable<Key> {
        static Key of(io.balsa.statemachine.internal.proto.RegisteredService service) {
            return new Key(
                    service.getInstance().getName(), service.getInstance().getId());
        }

        @Override
        public int compareTo(Key other) {
            int byName = name.compareTo(other.name);
            return byName == 0 ? id.compareTo(other.id) : byName;
        }
    }

    private final Engine engine;
    private final String name;
    private final ReadConsistency consistency;
    private final String what;
    private final Supplier<Function<RegisteredService, Optional<RegisteredService>>> filters;
    private PartialList<TreeMap<Key, RegisteredService>> services;
    private Function<RegisteredService, Optional<RegisteredService>> filter = Optional::of;
    private long firstIndex;
    private int attempts = 1;

    private ServiceParts(
            Engine engine,
            String name,
            ReadConsistency consistency,
            String what,
            Supplier<Function<RegisteredService, Optional<RegisteredService>>> filters) {
        this.filters = filters;
        this.engine = engine;
        this.name = name;
        this.consistency = consistency;
        this.what = what;
    }

    /**
     * Lists the instances of a service.
     *
     * @param what the name of the request in messages
     */
    public static CompletableFuture<ServiceList> list(
            Engine engine, String name, ReadConsistency consistency, String what) {
        return list(engine, name, consistency, what, () -> Optional::of);
    }

    /** Lists the instances that pass the filters; see {@link ServiceListener#listFilter}. */
    public static CompletableFuture<ServiceList> list(
            Engine engine,
            String name,
            ReadConsistency consistency,
            String what,
            Supplier<Function<RegisteredService, Optional<RegisteredService>>> filters) {
        return new ServiceParts(engine, name, consistency, what, filters).begin();
    }

    /** See {@link StateClient#servicePageAsync}. */
    public static CompletableFuture<ServicePage> page(
            Engine engine, String name, Optional<ServiceInstance> after, int limit, ReadConsistency consistency) {
        return page(engine, name, after, limit, consistency, false);
    }

    /**
     * See {@link StateClient#unhealthyServicePageAsync}. The server skips healthy instances only as far as that is
     * quick.
     */
    public static CompletableFuture<ServicePage> unhealthyPage(
            Engine engine, String name, Optional<ServiceInstance> after, int limit, ReadConsistency consistency) {
        return page(engine, name, after, limit, consistency, true).thenCompose(page -> {
            List<RegisteredService> unhealthy = page.services().stream()
                    .filter(service -> service.status() == ServiceStatus.UNHEALTHY)
                    .toList();
            return unhealthy.isEmpty() && page.more()
                    ? unhealthyPage(engine, name, Optional.of(page.last()), limit, consistency)
                    : CompletableFuture.completedFuture(new ServicePage(unhealthy, page.index(), page.more()));
        });
    }

    private static CompletableFuture<ServicePage> page(
            Engine engine,
            String name,
            Optional<ServiceInstance> after,
            int limit,
            ReadConsistency consistency,
            boolean skipsHealthy) {
        if (limit <= 0) {
            throw new IllegalArgumentException("the limit must be positive, not " + limit);
        }
        String what = whatDiscover(name);
        ListServices.Builder part = ListServices.newBuilder()
                .setName(name)
                .setInParts(true)
                .setLimit(limit)
                .setSkipHealthy(skipsHealthy);
        after.ifPresent(last -> part.setAfterName(last.name()).setAfterId(last.id()));
        return engine.read(consistency, query -> query.setListServices(part), what)
                .thenApply(answer -> {
                    if (!answer.hasServiceList()) {
                        throw Wire.unexpected(what, answer.getAnswerCase());
                    }
                    io.balsa.statemachine.internal.proto.ServiceList list = answer.getServiceList();
                    return new ServicePage(
                            list.getServicesList().stream()
                                    .limit(limit)
                                    .map(Wire::registered)
                                    .toList(),
                            list.getIndex(),
                            list.getHasMore() || list.getServicesCount() > limit);
                });
    }

    private CompletableFuture<ServiceList> begin() {
        services = new PartialList<>(what, new TreeMap<>());
        filter = filters.get();
        firstIndex = 0;
        ListServices first =
                ListServices.newBuilder().setName(name).setInParts(true).build();
        return ask(consistency, first);
    }

    private CompletableFuture<ServiceList> ask(ReadConsistency of, ListServices part) {
        return engine.read(of, query -> query.setListServices(part), what).thenCompose(this::take);
    }

    private CompletableFuture<ServiceList> take(Answer answer) {
        if (!answer.hasServiceList()) {
            throw Wire.unexpected(what, answer.getAnswerCase());
        }
        io.balsa.statemachine.internal.proto.ServiceList list = answer.getServiceList();
        if (firstIndex == 0 && !list.getHasMore()) {
            return CompletableFuture.completedFuture(new ServiceList(
                    Wire.serviceList(list).services().stream()
                            .flatMap(service -> filter.apply(service).stream())
                            .toList(),
                    list.getIndex()));
        }
        if (list.getIsOutdated()) {
            return again();
        }
        list.getServicesList().forEach(this::put);
        if (!list.getHasMore()) {
            list.getChangesList().forEach(this::correct);
            return CompletableFuture.completedFuture(
                    new ServiceList(List.copyOf(services.get().values()), list.getIndex()));
        }
        if (firstIndex == 0) {
            firstIndex = list.getIndex();
        }
        services.expectMore(list.getServicesCount(), list.getSerializedSize());
        Key last = Key.of(list.getServices(list.getServicesCount() - 1));
        // Any server can answer that has reached the index of the first part.
        return ask(
                ReadConsistency.SESSION,
                ListServices.newBuilder()
                        .setName(name)
                        .setInParts(true)
                        .setAfterName(last.name())
                        .setAfterId(last.id())
                        .setSinceIndex(firstIndex)
                        .build());
    }

    private CompletableFuture<ServiceList> again() {
        attempts++;
        return attempts > MAX_ATTEMPTS
                ? CompletableFuture.failedFuture(new NotAppliedException(
                        what + " was not answered: the services change faster than they can be listed; try again"))
                : begin();
    }

    private void put(io.balsa.statemachine.internal.proto.RegisteredService service) {
        Key key = Key.of(service);
        filter.apply(Wire.registered(service))
                .ifPresentOrElse(kept -> services.get().put(key, kept), () -> services.get()
                        .remove(key));
    }

    private void correct(ServiceEvent change) {
        switch (change.getKind()) {
            case REGISTERED, UPDATED -> put(change.getService());
            case DEREGISTERED, EXPIRED -> services.get().remove(Key.of(change.getService()));
            case UNSPECIFIED, UNRECOGNIZED -> throw Wire.unexpected(what, change.getKind());
        }
    }

    public static String whatDiscover(String name) {
        return name.isEmpty() ? "list all services" : "list service '" + name + "'";
    }
}
