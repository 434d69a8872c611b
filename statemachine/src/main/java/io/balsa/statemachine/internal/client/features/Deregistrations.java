package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.proto.ListServices;
import io.balsa.statemachine.internal.proto.ServiceEvent;
import io.balsa.statemachine.internal.proto.ServiceList;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out whether another client deregistered an instance before its session was lost. Such an instance must not come back with the next
 * session.
 *
 * <p>The cluster keeps the latest events of services. If they reach back to the registration, they tell it. If not, they still have the end of
 * the session, which ended all instances that it had: an instance without such an event was removed earlier. In doubt, the instance comes back,
 * for example if the server has an older version and does not tell events.
 *
 * <p>An operator removes an ID, whichever process has it. So that also ends a registration which a twin has displaced.
 */
public final class Deregistrations {
    private final Engine engine;

    public Deregistrations(Engine engine) {
        this.engine = engine;
    }

    /**
     * Whether another client removed the instance.
     *
     * @param registrationIndex the index of its last registration
     */
    public CompletableFuture<Boolean> isRemoved(ServiceInstance instance, long registrationIndex) {
        long aliveIndex = engine.sessions().present().aliveIndex();
        return changes(instance, registrationIndex - 1)
                .thenCompose(all -> all.getIsOutdated() && aliveIndex > 0
                        ? changes(instance, aliveIndex)
                                .thenApply(latest -> hasEnded(latest, registrationIndex) || isLongGone(latest))
                        : CompletableFuture.completedFuture(hasEnded(all, registrationIndex)))
                .exceptionally(unknown -> false);
    }

    /**
     * Whether another client removed the instance after an index at which it was still registered.
     *
     * @param inDoubt the result if the cluster no longer has the events since then
     */
    CompletableFuture<Boolean> isRemovedSince(
            ServiceInstance instance, long registrationIndex, long presentIndex, boolean inDoubt) {
        return changes(instance, presentIndex)
                .thenApply(since -> since.getIsOutdated() ? inDoubt : hasEnded(since, registrationIndex));
    }

    /**
     * Whether an operator has removed the instance after an index, even if a twin had it. False if the server can't
     * tell.
     */
    CompletableFuture<Boolean> isRemovedByOperator(ServiceInstance instance, long sinceIndex) {
        return changes(instance, sinceIndex).thenApply(ServiceList::getWasRemovedByOperator);
    }

    /** The present registration of the instance, if any, and the index of that state. */
    CompletableFuture<ServiceList> lookUp(ServiceInstance instance) {
        return changes(instance, 0);
    }

    private CompletableFuture<ServiceList> changes(ServiceInstance instance, long sinceIndex) {
        ListServices query = ListServices.newBuilder()
                .setName(instance.name())
                .setOnlyId(instance.id())
                .setSinceIndex(sinceIndex)
                .build();
        return engine.read(
                        ReadConsistency.SESSION,
                        builder -> builder.setListServices(query),
                        "look for service '" + instance.name() + "/" + instance.id() + "'")
                .thenApply(answer -> answer.getServiceList());
    }

    private static boolean hasEnded(ServiceList list, long registrationIndex) {
        return list.getWasRemovedByOperator()
                || list.getChangesList().stream()
                        .anyMatch(change -> change.getKind() == ServiceEvent.Kind.DEREGISTERED
                                && change.getService().getRegistrationIndex() == registrationIndex);
    }

    /** An older server may give the second answer. It lists no instance either, and does not say that it has looked for changes. */
    static boolean isLongGone(ServiceList latest) {
        return latest.getHasChanges() && latest.getChangesCount() == 0 && latest.getServicesCount() == 0;
    }
}
