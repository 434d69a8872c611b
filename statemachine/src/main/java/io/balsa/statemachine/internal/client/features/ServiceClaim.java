package io.balsa.statemachine.internal.client.features;

import io.balsa.statemachine.internal.client.engine.Operation;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.RegisterService;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceList;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * The result of registering an instance that another client may have.
 *
 * @param registrationIndex the log index of the registration; 0 if another client has the instance
 * @param takenBy the session of the other client; 0 if the instance was registered
 */
record ServiceClaim(long registrationIndex, long takenBy) {
    boolean isTaken() {
        return takenBy != 0;
    }

    /**
     * Registers an instance, unless a session of another client has it. This is one command. A cluster refuses it while a
     * member may have an older version. Then the instance is looked up first and registered after that, which replaces a
     * registration that another client makes between the two steps.
     *
     * @param ownSessions gives the sessions of this client, with the present one. It is called again after the look-up,
     *     since the client may have opened another session meanwhile and registered the instance there
     * @param send sends a command in the present session
     * @param list lists the instances of a service
     */
    static CompletableFuture<ServiceClaim> claim(
            ServiceInstance instance,
            Supplier<Set<Long>> ownSessions,
            Function<Operation, CompletableFuture<Outcome>> send,
            Function<String, CompletableFuture<ServiceList>> list) {
        Operation operation = LastingRegistrations.operation(instance);
        Set<Long> atFirst = ownSessions.get();
        return send.apply(unlessTaken(instance, atFirst))
                .thenApply(outcome -> of(operation, outcome))
                .exceptionallyCompose(failure -> Failures.unwrap(failure) instanceof InvalidRequestException
                        ? claimAfterLookup(
                                operation,
                                instance,
                                by -> atFirst.contains(by) || ownSessions.get().contains(by),
                                send,
                                list)
                        : CompletableFuture.failedFuture(failure));
    }

    private static CompletableFuture<ServiceClaim> claimAfterLookup(
            Operation operation,
            ServiceInstance instance,
            LongPredicate isOwnSession,
            Function<Operation, CompletableFuture<Outcome>> send,
            Function<String, CompletableFuture<ServiceList>> list) {
        return list.apply(instance.name()).thenCompose(present -> present.services().stream()
                .filter(service -> service.instance().id().equals(instance.id()))
                .filter(service -> !isOwnSession.test(service.session()))
                .findFirst()
                .map(other -> CompletableFuture.completedFuture(new ServiceClaim(0, other.session())))
                .orElseGet(() -> send.apply(operation).thenApply(outcome -> of(operation, outcome))));
    }

    private static ServiceClaim of(Operation operation, Outcome outcome) {
        Result result = outcome.result();
        if (result.hasServiceTaken()) {
            return new ServiceClaim(0, result.getServiceTaken().getSession());
        }
        if (!result.hasServiceRegistered()) {
            throw new CompletionException(Wire.unexpected(operation.what(), result.getOutcomeCase()));
        }
        return new ServiceClaim(result.getServiceRegistered().getRegistrationIndex(), 0);
    }

    private static Operation unlessTaken(ServiceInstance instance, Set<Long> ownSessions) {
        RegisterService command = RegisterService.newBuilder()
                .setInstance(Wire.toProto(instance))
                .setKeepOthers(true)
                .addAllOwnSessions(ownSessions)
                .build();
        return new Operation(
                LastingRegistrations.operation(instance).what(),
                builder -> builder.setRegisterService(command),
                command.getSerializedSize());
    }
}
