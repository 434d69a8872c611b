package io.balsa.statemachine.internal.node.permissions;

import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.group.verify.VerifyRequests;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRefusedException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.access.AccessEvent;
import io.balsa.statemachine.access.AccessObserver;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.internal.access.AccessRules;
import io.balsa.statemachine.internal.access.Demands;
import io.balsa.statemachine.internal.access.UserRights;
import io.balsa.statemachine.internal.node.PartsService;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/**
 * The first part of a node that a client's request meets. Finds out which user a client is, and gives it a {@link UserService}, which
 * checks all its requests. Requests of this process and of other members pass unchecked. Thread-safe.
 */
// Each future that is returned completes with the last of its stages.
@SuppressWarnings("FutureReturnValueIgnored")
public final class AccessGate implements RaftService {
    private static final Demand VERIFY = new Demand("verify", "", Set.of(Right.ADMINISTER));

    private final RaftService service;
    private final KnownRules rules;
    private final Logins logins;
    private final AccessDryRun dryRun;
    private final AccessObserver observer;
    private final Optional<PartsService> parts;

    /**
     * @param service the rest of the node
     * @param parts knows the rights for requests to other parts than Raft; empty if the node has none
     */
    public AccessGate(
            RaftService service,
            KnownRules rules,
            Logins logins,
            AccessObserver observer,
            Optional<PartsService> parts) {
        this.service = service;
        this.rules = rules;
        this.logins = logins;
        this.dryRun = new AccessDryRun(logins);
        this.observer = observer;
        this.parts = parts;
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        return service.submit(request);
    }

    @Override
    public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
        return service.submitAll(commands, responses);
    }

    @Override
    public void takeBack(CompletableFuture<ClientResponse> submitted) {
        service.takeBack(submitted);
    }

    /** A client that has shown nothing. */
    @Override
    public RaftService forClient(String host) {
        return new UserService(this, service.forClient(host), ClientIdentity.anonymous(host));
    }

    /** A member that has not come to the port for clients has checked its requests itself. Those that it forwards count for their client's limits. */
    @Override
    public CompletableFuture<RaftService> forClient(ClientIdentity client) {
        if (client.isMember() && client.certificateName().isEmpty()) {
            return CompletableFuture.completedFuture(client.isForwarded() ? service.forClient(client.host()) : service);
        }
        return user(client).thenApply(user -> user);
    }

    /**
     * Logs in a client.
     *
     * @return fails with {@link ClientRefusedException} if its credentials are wrong, or can't be checked now
     */
    public CompletableFuture<UserService> user(ClientIdentity client) {
        CompletableFuture<UserService> user = new CompletableFuture<>();
        Futures.pass(
                () -> logIn(client)
                        .thenApply(login -> new UserService(this, service.forClient(client.host()), client, login)),
                user);
        return user;
    }

    /**
     * Puts the checks of a client before its connection to the leader.
     *
     * @param client the service that this gate gave to a client of the client port
     */
    public RaftService forwarded(RaftService client, RaftService leader) {
        return new ForwardedRequests(rules, ((UserService) client).at(leader));
    }

    // ---- for the services of users ---------------------------------------------------------------------------------

    /**
     * The rights of a client by the rules that a node knew.
     *
     * @param rules not the present ones if they have changed since
     */
    record Login(AccessRules rules, UserRights rights) {}

    public KnownRules rules() {
        return rules;
    }

    Logins logins() {
        return logins;
    }

    AccessDryRun dryRun() {
        return dryRun;
    }

    AccessObserver observer() {
        return observer;
    }

    /** What a request needs a right for. */
    Demand demandOf(ClientRequest request) {
        if (VerifyRequests.matches(request)) {
            return VERIFY;
        }
        return request instanceof ClientRequest.ForPart forPart && parts.isPresent()
                ? parts.get().demandOf(forPart)
                : Demands.of(request);
    }

    /** The result that an answer has, for the observer. */
    String resultOf(ClientRequest request, ClientResponse.Answer answer) {
        return request instanceof ClientRequest.ForPart forPart && !VerifyRequests.matches(request) && parts.isPresent()
                ? parts.get().resultOf(forPart, answer.answer())
                : "done";
    }

    /**
     * Finds the present rights of a client.
     *
     * @return fails with {@link ClientRefusedException} if its credentials are wrong, or can't be checked now
     */
    CompletableFuture<Login> logIn(ClientIdentity client) {
        AccessRules before = rules.present();
        CompletableFuture<Login> result = new CompletableFuture<>();
        logIn(client, before)
                .handle((login, refusal) -> refusal == null
                        ? CompletableFuture.completedFuture(login)
                        : logInWithNewerRules(client, before, refusal))
                .thenCompose(login -> login)
                .whenComplete((login, failure) -> {
                    if (failure == null) {
                        result.complete(login);
                    } else {
                        tellOfRefusal(client);
                        result.completeExceptionally(Futures.unwrap(failure));
                    }
                });
        return result;
    }

    private CompletableFuture<Login> logIn(ClientIdentity client, AccessRules present) {
        return logins.rightsOf(client, present).thenApply(rights -> new Login(present, rights));
    }

    /** The user may be so new that this node has not learned of it. */
    private CompletableFuture<Login> logInWithNewerRules(ClientIdentity client, AccessRules before, Throwable refusal) {
        return rules.refresh().thenCompose(isFresh -> {
            AccessRules present = rules.present();
            if (present != before) {
                return logIn(client, present);
            }
            if (!isFresh && present.isOpen()) {
                return CompletableFuture.failedFuture(
                        new ClientRefusedException("this node finds no leader, so it can't check users yet", true));
            }
            return CompletableFuture.failedFuture(
                    isFresh || rules.areCurrent()
                            ? refusal
                            : new ClientRefusedException(
                                    "this node has restarted and finds no leader, so it can't check users yet", true));
        });
    }

    private void tellOfRefusal(ClientIdentity client) {
        String claimed =
                client.credentials().map(credentials -> credentials.user()).orElse("");
        observer.answered(new AccessEvent("", client.host(), new Demand("login", claimed, Set.of()), "denied"));
    }
}
