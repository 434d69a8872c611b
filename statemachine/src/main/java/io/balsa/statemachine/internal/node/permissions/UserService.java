package io.balsa.statemachine.internal.node.permissions;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.node.requests.FailureCounts;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRefusedException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.LinkStatus;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.access.AccessEvent;
import io.balsa.statemachine.access.AccessObserver;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.internal.access.AccessRules;
import io.balsa.statemachine.internal.access.Demands;
import io.balsa.statemachine.internal.access.UserRights;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/**
 * Checks each request of one client for the rights of its user, before anything else of the node sees it. A change of rights counts for the
 * next request. Thread-safe.
 *
 * <p>Without users, it only marks each command as unchecked. With users, it reads the operation and the name of a request, and compares the
 * name with the rights. While users are only prepared, that comparison is a {@linkplain AccessDryRun dry run}.
 */
// Each future that is returned completes with the last of its stages. A connection is closed without waiting.
@SuppressWarnings({"FutureReturnValueIgnored", "try"})
public final class UserService implements RaftService, AutoCloseable {
    private static final String NOT_CURRENT =
            "the node has restarted and finds no leader, so it does not know the rights of users";
    private static final String NOT_CONFIRMED =
            "the node has started and finds no leader, so it does not know whether the cluster has users";

    /** The result of a request that was refused for want of a right. */
    private static final String DENIED = "denied";

    private static final String DONE = "done";

    /** All queries without a known operation need the same. */
    private static final Demand UNKNOWN_QUERY = Demands.ofQuery(new byte[0]);

    private final AccessGate gate;
    private final RaftService service;
    private final ClientIdentity client;
    private final AccessDryRun.Client dryRun;
    /** Another node answers without a check, as this node has made it. */
    private final boolean isOtherNode;

    private volatile AccessGate.Login login;
    /** Shared by the requests that wait for it. Guarded by this. */
    private CompletableFuture<AccessGate.Login> loggingIn = new CompletableFuture<>();

    /** A client that has not logged in yet. It does so with its first request, if the cluster has users. */
    UserService(AccessGate gate, RaftService service, ClientIdentity client) {
        this(gate, service, client, new AccessGate.Login(AccessRules.OPEN, UserRights.UNCHECKED));
    }

    /** @param service the rest of the node, or a connection to another one */
    UserService(AccessGate gate, RaftService service, ClientIdentity client, AccessGate.Login login) {
        this(gate, service, client, login, gate.dryRun().of(client));
    }

    private UserService(
            AccessGate gate,
            RaftService service,
            ClientIdentity client,
            AccessGate.Login login,
            AccessDryRun.Client dryRun) {
        this.dryRun = dryRun;
        this.gate = gate;
        this.service = service;
        this.client = client;
        this.isOtherNode = service instanceof AutoCloseable;
        this.login = login;
        this.loggingIn.complete(login);
    }

    /** The same client at another service, such as another node. */
    public UserService at(RaftService other) {
        return new UserService(gate, other, client, login, dryRun);
    }

    /** The present user; empty while the cluster has no users. */
    public String user() {
        return gate.rules().present().isOpen() ? "" : login.rights().user();
    }

    /** As of the last request or {@link #refusalOf}. */
    public List<Grant> grants() {
        return login.rights().grants();
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        KnownRules rules = gate.rules();
        boolean areKnown = isOtherNode ? rules.areConfirmed() : rules.areCurrent();
        if (!areKnown && !(request instanceof ClientRequest.Status)) {
            return rules.refresh()
                    .thenCompose(isFresh -> isFresh
                            ? submit(request)
                            : CompletableFuture.completedFuture(
                                    new ClientResponse.Unavailable(rules.hasUsers() ? NOT_CURRENT : NOT_CONFIRMED)));
        }
        AccessRules present = rules.present();
        // A client that needs a user loses its admission with the cluster's last user.
        if (present.isOpen() && !client.needsUser() && gate.observer() == AccessObserver.NONE) {
            return stillAllowed(request, present, service.submit(checked(request, present, login.rights())));
        }
        AccessGate.Login known = login;
        if (known.rules() != present) {
            return serveAfterLogin(request, false);
        }
        Demand demand = gate.demandOf(request);
        return known.rights().allow(demand) ? pass(request, demand, known) : refuseIfCurrent(request, demand, known);
    }

    /** Passes on a run as a whole if all of it is allowed by the current rules, and there is no audit log. */
    @Override
    public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
        if (isOtherNode || !gate.rules().areCurrent() || gate.observer() != AccessObserver.NONE) {
            return RaftService.super.submitAll(commands, responses);
        }
        AccessRules present = gate.rules().present();
        AccessGate.Login known = login;
        List<ClientRequest.Propose> marked = new ArrayList<>(commands.size());
        for (int i = 0; i < commands.size(); i++) {
            ClientRequest.Propose command = commands.get(i);
            if ((!present.isOpen() || client.needsUser())
                    && (known.rules() != present || !known.rights().allow(gate.demandOf(command)))) {
                return RaftService.super.submitAll(commands, responses);
            }
            marked.add(marked(command, senderOf(command, present, known.rights())));
        }
        return service.submitAll(marked, present.isOpen() ? stillAllowed(commands, present, responses) : responses);
    }

    /** Repeats the commands of a run that were not checked, and that the state machine denied, since the cluster has got its first user. */
    private Responses stillAllowed(List<ClientRequest.Propose> commands, AccessRules before, Responses responses) {
        return (first, some) -> {
            if (gate.rules().present() == before) {
                responses.take(first, some);
                return;
            }
            for (int i = 0; i < some.size(); i++) {
                int position = first + i;
                if (needsAnotherCheck(commands.get(position), some.get(i))) {
                    submitAll(List.of(commands.get(position)), responses.from(position));
                } else {
                    responses.take(position, List.of(some.get(i)));
                }
            }
        };
    }

    /** Rights were granted perhaps a moment ago, and this node does not know it yet. */
    private CompletableFuture<ClientResponse> refuseIfCurrent(
            ClientRequest request, Demand demand, AccessGate.Login known) {
        return gate.rules()
                .refresh()
                .thenCompose(isFresh -> gate.rules().present() == known.rules()
                        ? refuse(demand, known.rights())
                        : serveAfterLogin(request, true));
    }

    /**
     * Serves a request when the rules have changed since the client has logged in.
     *
     * @param isRefreshed whether the rules were refreshed after the request arrived
     */
    private CompletableFuture<ClientResponse> serveAfterLogin(ClientRequest request, boolean isRefreshed) {
        return logIn().handle((newLogin, failure) -> {
                    Demand demand = gate.demandOf(request);
                    if (failure != null) {
                        return notLoggedIn(demand, failure);
                    }
                    if (newLogin.rules() != gate.rules().present()) {
                        return serveAfterLogin(request, isRefreshed);
                    }
                    login = newLogin;
                    UserRights rights = newLogin.rights();
                    if (rights.allow(demand)) {
                        return pass(request, demand, newLogin);
                    }
                    return isRefreshed ? refuse(demand, rights) : refuseIfCurrent(request, demand, newLogin);
                })
                .thenCompose(response -> response);
    }

    private synchronized CompletableFuture<AccessGate.Login> logIn() {
        if (loggingIn.isDone()) {
            loggingIn = gate.logIn(client);
        }
        return loggingIn;
    }

    /** See {@link NodeUser#refresh}. */
    public CompletableFuture<Void> refresh() {
        return login.rules() == gate.rules().present()
                ? CompletableFuture.completedFuture(null)
                : logIn().thenAccept(newLogin -> login = newLogin);
    }

    @Override
    public CompletableFuture<Boolean> confirmLogin() {
        KnownRules rules = gate.rules();
        // A node that has just started may have admitted the client before it knew of any user.
        CompletableFuture<Void> current =
                rules.areCurrent() ? refresh() : rules.refresh().thenCompose(_ -> refresh());
        return current.handle((_, failure) -> failure == null
                || !(Futures.unwrap(failure) instanceof ClientRefusedException refusal)
                || refusal.tryAgain());
    }

    /** Why the user may not do this; empty if it may. Tells the observer of a missing right. Does not wait. */
    public Optional<String> refusalOf(Demand demand) {
        AccessRules present = gate.rules().present();
        if (!gate.rules().areCurrent() && !demand.rights().isEmpty()) {
            return Optional.of(NOT_CURRENT);
        }
        AccessGate.Login known = login;
        if (known.rules() != present) {
            CompletableFuture<AccessGate.Login> again = logIn();
            if (!again.isDone()) {
                return Optional.of("the users of the cluster have just changed; try again");
            } else if (again.isCompletedExceptionally()) {
                return Optional.of("the client must log in again");
            }
            known = again.join();
            login = known;
        }
        if (known.rights().allow(demand)) {
            present.prepared().ifPresent(prepared -> dryRun.check(demand, prepared));
            return Optional.empty();
        }
        tellOfRefusal(known.rights().deniedIn(demand), known.rights().user());
        return Optional.of(known.rights().refusalOf(demand));
    }

    private CompletableFuture<ClientResponse> notLoggedIn(Demand demand, Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        return cause instanceof ClientRefusedException refusal && refusal.tryAgain()
                ? CompletableFuture.completedFuture(new ClientResponse.Unavailable(refusal.getMessage()))
                : refuse(demand, "", new ClientResponse.Denied("the client must log in again: " + cause.getMessage()));
    }

    private CompletableFuture<ClientResponse> refuse(Demand demand, UserRights rights) {
        boolean isUnknown = rights.isProven() && demand.equals(UNKNOWN_QUERY);
        return refuse(
                rights.deniedIn(demand),
                rights.user(),
                new ClientResponse.Denied(
                        rights.refusalOf(demand),
                        isUnknown ? ClientResponse.Code.UNKNOWN_QUERY : ClientResponse.Code.OTHER));
    }

    private CompletableFuture<ClientResponse> refuse(Demand demand, String user, ClientResponse.Denied response) {
        tellOfRefusal(demand, user);
        return CompletableFuture.completedFuture(response);
    }

    private void tellOfRefusal(Demand demand, String user) {
        gate.observer().answered(new AccessEvent(user, client.host(), demand, DENIED));
    }

    private CompletableFuture<ClientResponse> pass(ClientRequest request, Demand demand, AccessGate.Login allowed) {
        UserRights rights = allowed.rights();
        CompletableFuture<ClientResponse> answer = service.submit(checked(request, allowed.rules(), rights));
        if (gate.observer() != AccessObserver.NONE) {
            var unused = answer.thenAccept(response -> tellOfAnswer(request, demand, rights, response));
        }
        return stillAllowed(request, allowed.rules(), answer);
    }

    /** The state machine and other nodes may deny what this node allows. */
    private void tellOfAnswer(ClientRequest request, Demand demand, UserRights rights, ClientResponse response) {
        boolean isWanted = gate.observer().wants(demand);
        String result =
                isWanted || response instanceof ClientResponse.Applied || response instanceof ClientResponse.Denied
                        ? resultOf(request, response)
                        : "";
        if (result.equals(DONE) && !demand.parts().isEmpty()) {
            String done = demand.operation().equals(Demands.PREPARED) ? "prepared" : DONE;
            executed(request, response).stream().filter(gate.observer()::wants).forEach(part -> gate.observer()
                    .answered(new AccessEvent(nameOf(rights), client.host(), part, done)));
        } else if (isWanted || result.equals(DENIED)) {
            gate.observer().answered(new AccessEvent(nameOf(rights), client.host(), demand, result));
        }
    }

    /** What a transaction has done. An audit log has each change like that of a single command. */
    private static List<Demand> executed(ClientRequest transaction, ClientResponse response) {
        try {
            Result result = Result.parseFrom(((ClientResponse.Applied) response).result());
            return result.hasTransacted()
                    ? Demands.ofExecuted(((ClientRequest.Propose) transaction).command(), result.getTransacted())
                            .parts()
                    : List.of();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("command and result were parsed before", e);
        }
    }

    /**
     * Repeats some requests if the rules have changed while they waited for their answers, which may take hours. A watch ends instead, since
     * its client has had answers and must ask from there:
     *
     * <ul>
     *   <li>a question, so that it gets no answer after the user has lost the right
     *   <li>a command that was not checked, since this node did not know the first user yet, and that the state machine denied
     * </ul>
     */
    private CompletableFuture<ClientResponse> stillAllowed(
            ClientRequest request, AccessRules before, CompletableFuture<ClientResponse> answer) {
        boolean mayRepeat = !(request instanceof ClientRequest.Propose) || before.isOpen();
        // A request to another node can be taken back only by its own future.
        if (answer.isDone() || !mayRepeat || isOtherNode) {
            return answer;
        }
        if (request instanceof ClientRequest.Read read && read.isWatched()) {
            return answer.thenApply(
                    response -> gate.rules().present() == before ? response : new ClientResponse.ReadTimedOut());
        }
        return answer.thenCompose(response -> gate.rules().present() != before && needsAnotherCheck(request, response)
                ? submit(request)
                : CompletableFuture.completedFuture(response));
    }

    private boolean needsAnotherCheck(ClientRequest request, ClientResponse response) {
        return request instanceof ClientRequest.Propose
                ? resultOf(request, response).equals(DENIED)
                : !gate.demandOf(request).isChange();
    }

    /** The name for an audit log. A client with the certificate of a node has the name of the node. */
    private String nameOf(UserRights rights) {
        return client.isMember() ? client.certificateName().orElse("") : rights.user();
    }

    /** The form in which an allowed request is passed on. A watch gets answers only while the rules are those by which it was allowed. */
    private ClientRequest checked(ClientRequest request, AccessRules rules, UserRights rights) {
        UserRights sender = senderOf(request, rules, rights);
        if (request instanceof ClientRequest.Read read && read.isWatched()) {
            return read.watchedBy(read.watcher().whilst(() -> gate.rules().present() == rules));
        }
        return request instanceof ClientRequest.Propose propose ? marked(propose, sender) : request;
    }

    /**
     * The user that a command carries. A prepared user's command carries its name already, so it is not denied if
     * authentication is turned on before it is applied, or before this node has heard of that.
     */
    private UserRights senderOf(ClientRequest request, AccessRules rules, UserRights rights) {
        return rules.prepared().isEmpty()
                ? rights
                : dryRun.check(gate.demandOf(request), rules.prepared().get());
    }

    private static ClientRequest.Propose marked(ClientRequest.Propose propose, UserRights rights) {
        return rights.marksCommands()
                ? propose.with(rights.mark(propose.command()), propose.isUpkeep(), propose.trace())
                : propose;
    }

    private String resultOf(ClientRequest request, ClientResponse response) {
        if (response instanceof ClientResponse.Answer answer) {
            return gate.resultOf(request, answer);
        }
        if (response instanceof ClientResponse.Applied applied) {
            try {
                Result result = Result.parseFrom(applied.result());
                if (result.hasError()) {
                    return result.getError().getCode() == Error.Code.DENIED ? DENIED : "refused";
                }
            } catch (InvalidProtocolBufferException e) {
                return "unknown";
            }
        }
        return FailureCounts.reasonOf(response).orElse(DONE);
    }

    @Override
    public void takeBack(CompletableFuture<ClientResponse> submitted) {
        service.takeBack(submitted);
    }

    @Override
    public LinkStatus linkStatus() {
        return service.linkStatus();
    }

    /** Closes the connection to another node. */
    @Override
    public void close() throws Exception {
        if (service instanceof AutoCloseable connection) {
            connection.close();
        }
    }
}
