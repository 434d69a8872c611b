package io.balsa.statemachine.internal.node.permissions;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Checks the requests that this node forwards for one client, in their order. The leader trusts a member, so this node checks the client's
 * permissions and writes the audit log, as it does for its HTTP port. No password leaves the node.
 *
 * <p>The rules of a follower may be a moment old. That is harmless for a command, which carries its user and is checked again when it is
 * applied. An administrator's request has no second check, so it waits for the current rules. Used on one thread.
 */
final class ForwardedRequests implements RaftService {
    private static final ClientResponse NO_RULES = new ClientResponse.Unavailable(
            "it has not confirmed the permissions of users to this node; a retry can succeed");

    private final KnownRules rules;
    private final RaftService checked;
    /** Completes when the last request has been passed on. */
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    /** @param checked the connection to the leader behind the client's {@link UserService} */
    ForwardedRequests(KnownRules rules, RaftService checked) {
        this.rules = rules;
        this.checked = checked;
    }

    @Override
    // The outer future says when the request was passed on, and the inner one is returned.
    @SuppressWarnings("FutureReturnValueIgnored")
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        if (last.isDone() && !needsCurrentRules(request)) {
            return checked.submit(request);
        }
        CompletableFuture<CompletableFuture<ClientResponse>> passed = last.thenCompose(before ->
                        needsCurrentRules(request) ? rules.refresh() : CompletableFuture.completedFuture(true))
                .thenApply(areCurrent ->
                        areCurrent ? checked.submit(request) : CompletableFuture.completedFuture(NO_RULES));
        last = passed.handle((response, failure) -> null);
        return passed.thenCompose(Function.identity());
    }

    private boolean needsCurrentRules(ClientRequest request) {
        return request instanceof ClientRequest.Propose ? !rules.areConfirmed() : request.isChange();
    }
}
