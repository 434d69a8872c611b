package io.balsa.statemachine.session;

import io.balsa.raft.client.RequestException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.proto.DeregisterService;
import io.balsa.statemachine.proto.ReportCheck;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The service registry of a {@link ClientSession}. */
final class SessionServices implements Services {
    private static final long ANY = 0;

    private final ClientSession session;
    private final LastingRegistrations registrations;

    /** @param registrations the instances that are registered again after a lost session */
    SessionServices(ClientSession session, LastingRegistrations registrations) {
        this.session = session;
        this.registrations = registrations;
    }

    @Override
    public long register(ServiceInstance instance) {
        Operation operation = LastingRegistrations.operation(instance);
        return Failures.await(
                begin(operation, instance, session.commands()::submitInTurn), timeout(), operation.what());
    }

    @Override
    public CompletableFuture<Long> registerAsync(ServiceInstance instance) {
        return session.deliver(begin(LastingRegistrations.operation(instance), instance, session.commands()::submit));
    }

    private Duration timeout() {
        return session.options().requestTimeout();
    }

    private CompletableFuture<Long> begin(
            Operation operation, ServiceInstance instance, Function<Operation, CompletableFuture<Outcome>> submit) {
        LastingRegistrations.Attempt attempt = registrations.begin(instance);
        return follow(attempt, submit.apply(operation).thenApply(outcome -> {
            if (!outcome.result().hasServiceRegistered()) {
                throw Wire.unexpected(operation.what(), outcome.result().getOutcomeCase());
            }
            return outcome.result().getServiceRegistered().getRegistrationIndex();
        }));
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
        HealthUpdates updates = new HealthUpdates(session, registrations);
        ThrottledHealth health = new ThrottledHealth(
                session.runtime(), updates::write, session.dependents()::remove, instance, interval);
        session.dependents().add(health);
        return health;
    }

    @Override
    public boolean deregister(String name, String id) {
        registrations.remove(name, id);
        return deregistered(name, id, session.commands().giveBack(deregisterOperation(name, id, () -> ANY)));
    }

    @Override
    public CompletableFuture<Boolean> deregisterAsync(String name, String id) {
        registrations.remove(name, id);
        return submitDeregistration(name, id, () -> ANY);
    }

    @Override
    public boolean deregister(String name, String id, long registrationIndex) {
        LongSupplier index = registrations.remove(name, id, registrationIndex);
        try {
            return deregistered(name, id, session.commands().giveBack(deregisterOperation(name, id, index)));
        } catch (RequestException failure) {
            insist(name, id, index, failure);
            throw failure;
        }
    }

    @Override
    public CompletableFuture<Boolean> deregisterAsync(String name, String id, long registrationIndex) {
        LongSupplier index = registrations.remove(name, id, registrationIndex);
        return submitDeregistration(name, id, index).whenComplete((existed, failure) -> {
            if (failure != null) {
                insist(name, id, index, Failures.unwrap(failure));
            }
        });
    }

    /** Repeats a failed deregistration. Otherwise the session would keep an instance alive that the application has removed. */
    private void insist(String name, String id, LongSupplier index, Throwable failure) {
        boolean isFinal = failure instanceof InvalidRequestException || failure instanceof SessionExpiredException;
        if (!isFinal && !session.state().isFinal()) {
            session.commands().insist(deregisterOperation(name, id, index));
        }
    }

    private CompletableFuture<Boolean> submitDeregistration(String name, String id, LongSupplier registrationIndex) {
        return session.deliver(session.commands()
                .submit(deregisterOperation(name, id, registrationIndex))
                .thenApply(outcome -> deregistered(name, id, outcome)));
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
        String what = "report a check of service '" + name + "/" + id + "'";
        Operation operation = new Operation(
                what,
                builder -> builder.setReportCheck(ReportCheck.newBuilder()
                        .setName(name)
                        .setId(id)
                        .setRegistrationIndex(registrationIndex)
                        .setFailing(isFailing)));
        return session.deliver(session.commands().submit(operation).thenApply(outcome -> {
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
        return Failures.await(list(session, name, consistency), timeout(), whatDiscover(name));
    }

    @Override
    public CompletableFuture<ServiceList> discoverAsync(String name, ReadConsistency consistency) {
        return session.deliver(list(session, name, consistency));
    }

    /** Lists the instances of a service. */
    static CompletableFuture<ServiceList> list(ClientSession session, String name, ReadConsistency consistency) {
        return ServiceParts.list(session, name, consistency, whatDiscover(name));
    }

    static String whatDiscover(String name) {
        return name.isEmpty() ? "list all services" : "list service '" + name + "'";
    }

    @Override
    public ServiceWatch watch(String name, ServiceListener listener) {
        return ServiceWatchLoop.start(session, name, ServiceWatchLoop.FROM_A_LIST, listener);
    }

    @Override
    public ServiceWatch watchFrom(String name, long afterIndex, ServiceListener listener) {
        return ServiceWatchLoop.start(session, name, afterIndex, listener);
    }
}
