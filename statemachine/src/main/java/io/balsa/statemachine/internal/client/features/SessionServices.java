package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.client.RequestException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.engine.Operation;
import io.balsa.statemachine.internal.client.parked.ServiceWatchLoop;
import io.balsa.statemachine.internal.client.reads.ServiceParts;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.DeregisterService;
import io.balsa.statemachine.internal.proto.ReportCheck;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.ServiceHealth;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceList;
import io.balsa.statemachine.session.ServiceListener;
import io.balsa.statemachine.session.ServiceWatch;
import io.balsa.statemachine.session.Services;
import io.balsa.statemachine.session.SessionExpiredException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** The service registry of a session. */
public final class SessionServices implements Services {
    /** At four bytes each, they fit the limit of a name, which the servers apply to a reason. */
    private static final int MAX_REASON_CHARACTERS = 128;

    private static final long ANY = 0;

    private final Engine engine;
    private final LastingRegistrations registrations;

    /** @param registrations the instances that are registered again after a lost session */
    public SessionServices(Engine engine, LastingRegistrations registrations) {
        this.engine = engine;
        this.registrations = registrations;
    }

    @Override
    public long register(ServiceInstance instance) {
        Operation operation = LastingRegistrations.operation(instance);
        return engine.commands().await(begin(operation, instance), operation.what());
    }

    @Override
    public CompletableFuture<Long> registerAsync(ServiceInstance instance) {
        return engine.deliver(begin(LastingRegistrations.operation(instance), instance));
    }

    private CompletableFuture<Long> begin(Operation operation, ServiceInstance instance) {
        Optional<RequestException> rejection = InstanceAdmission.rejection(engine, instance);
        if (rejection.isPresent()) {
            return CompletableFuture.failedFuture(rejection.get());
        }
        return engine.call(() -> follow(
                registrations.begin(instance),
                engine.commands().submit(operation).thenApply(outcome -> {
                    if (!outcome.result().hasServiceRegistered()) {
                        throw Wire.unexpected(operation.what(), outcome.result().getOutcomeCase());
                    }
                    return outcome.result().getServiceRegistered().getRegistrationIndex();
                })));
    }

    @Override
    public CompletableFuture<Boolean> updateAsync(ServiceInstance instance) {
        // It is checked here, since it may be sent much later.
        Optional<RequestException> rejection = InstanceAdmission.rejection(engine, instance)
                .or(() -> LastingRegistrations.operation(instance).refusal());
        return engine.deliver(
                rejection.isPresent()
                        ? CompletableFuture.failedFuture(rejection.get())
                        : engine.call(() -> registrations.update(instance)));
    }

    /** Reports the outcome of a registration to its attempt. */
    static CompletableFuture<Long> follow(LastingRegistrations.Attempt attempt, CompletableFuture<Long> registration) {
        return registration.whenComplete((index, failure) -> {
            if (failure == null) {
                attempt.confirmed(index);
            } else {
                attempt.failed();
            }
        });
    }

    @Override
    public ServiceHealth health(ServiceInstance instance, Duration interval) {
        HealthUpdates updates = new HealthUpdates(engine, registrations);
        ThrottledHealth health = new ThrottledHealth(
                engine.loop(), engine.runtime(), updates::write, engine.dependents()::remove, instance, interval);
        engine.dependents().add(health);
        return health;
    }

    @Override
    public boolean deregister(String name, String id) {
        return engine.commands().awaitInAnyCase(remove(name, id), whatDeregister(name, id));
    }

    @Override
    public CompletableFuture<Boolean> deregisterAsync(String name, String id) {
        return engine.deliver(remove(name, id));
    }

    @Override
    public boolean deregister(String name, String id, long registrationIndex) {
        return engine.commands().awaitInAnyCase(remove(name, id, registrationIndex), whatDeregister(name, id));
    }

    @Override
    public CompletableFuture<Boolean> deregisterAsync(String name, String id, long registrationIndex) {
        return engine.deliver(remove(name, id, registrationIndex));
    }

    private CompletableFuture<Boolean> remove(String name, String id) {
        return engine.call(() -> {
            registrations.remove(name, id);
            return engine.commands()
                    .submit(deregisterOperation(name, id, () -> ANY))
                    .thenApply(outcome -> deregistered(name, id, outcome));
        });
    }

    private CompletableFuture<Boolean> remove(String name, String id, long registrationIndex) {
        return engine.call(() -> {
            CompletableFuture<Void> settled = registrations.settled(name, id);
            LongSupplier index = registrations.remove(name, id, registrationIndex);
            // It must name the index that an update in flight gets. Later registrations may overtake it, since they get
            // another one.
            CompletableFuture<Outcome> sent =
                    settled.thenCompose(done -> engine.commands().submit(deregisterOperation(name, id, index)));
            engine.commands().expectRelease(sent);
            return sent.thenApply(outcome -> deregistered(name, id, outcome)).whenComplete((existed, failure) -> {
                if (failure != null) {
                    insist(name, id, index, Failures.unwrap(failure));
                }
            });
        });
    }

    /** Repeats a failed deregistration. Otherwise the session would keep an instance alive that the application has removed. */
    private void insist(String name, String id, LongSupplier index, Throwable failure) {
        boolean isFinal = failure instanceof InvalidRequestException || failure instanceof SessionExpiredException;
        if (!isFinal && !engine.state().isFinal()) {
            engine.commands().insist(deregisterOperation(name, id, index));
        }
    }

    /** @param registrationIndex gives the index of the registration when the command is sent */
    static Operation deregisterOperation(String name, String id, LongSupplier registrationIndex) {
        return Operation.givingBack(
                whatDeregister(name, id),
                builder -> builder.setDeregisterService(DeregisterService.newBuilder()
                        .setName(name)
                        .setId(id)
                        .setRegistrationIndex(registrationIndex.getAsLong())));
    }

    private static Boolean deregistered(String name, String id, Outcome outcome) {
        if (!outcome.result().hasServiceDeregistered()) {
            throw Wire.unexpected(whatDeregister(name, id), outcome.result().getOutcomeCase());
        }
        return outcome.result().getServiceDeregistered().getExisted();
    }

    @Override
    public CompletableFuture<Boolean> reportCheckAsync(
            String name, String id, long registrationIndex, boolean isFailing) {
        return reportCheckAsync(name, id, registrationIndex, isFailing, "");
    }

    @Override
    public CompletableFuture<Boolean> reportCheckAsync(
            String name, String id, long registrationIndex, boolean isFailing, String reason) {
        int[] kept = reason.codePoints().limit(MAX_REASON_CHARACTERS).toArray();
        String what = "report a check of service '" + name + "/" + id + "'";
        Operation operation = new Operation(
                what,
                builder -> builder.setReportCheck(ReportCheck.newBuilder()
                        .setName(name)
                        .setId(id)
                        .setRegistrationIndex(registrationIndex)
                        .setFailing(isFailing)
                        .setReason(new String(kept, 0, kept.length))));
        return engine.deliver(engine.commands().submit(operation).thenApply(outcome -> {
            if (!outcome.result().hasCheckReported()) {
                throw Wire.unexpected(what, outcome.result().getOutcomeCase());
            }
            return outcome.result().getCheckReported().getExisted();
        }));
    }

    private static String whatDeregister(String name, String id) {
        return "deregister service '" + name + "/" + id + "'";
    }

    @Override
    public ServiceList discover(String name) {
        return discover(name, ReadConsistency.LINEARIZABLE);
    }

    @Override
    public ServiceList discover(String name, ReadConsistency consistency) {
        return engine.commands().await(list(engine, name, consistency), ServiceParts.whatDiscover(name));
    }

    @Override
    public CompletableFuture<ServiceList> discoverAsync(String name, ReadConsistency consistency) {
        return engine.deliver(list(engine, name, consistency));
    }

    /** Lists the instances of a service. */
    public static CompletableFuture<ServiceList> list(Engine engine, String name, ReadConsistency consistency) {
        return ServiceParts.list(engine, name, consistency, ServiceParts.whatDiscover(name));
    }

    @Override
    public ServiceWatch watch(String name, ServiceListener listener) {
        return ServiceWatchLoop.start(engine, name, ServiceWatchLoop.FROM_A_LIST, listener);
    }

    @Override
    public ServiceWatch watchFrom(String name, long afterIndex, ServiceListener listener) {
        return ServiceWatchLoop.start(engine, name, afterIndex, listener);
    }
}
