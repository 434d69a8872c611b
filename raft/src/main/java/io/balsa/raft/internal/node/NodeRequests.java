package io.balsa.raft.internal.node;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.members.MemberPolicy;
import io.balsa.raft.internal.node.handoff.Observed;
import io.balsa.raft.internal.node.health.HealthView;
import io.balsa.raft.internal.node.leadership.LeaderFence;
import io.balsa.raft.internal.node.lifecycle.NodeLife;
import io.balsa.raft.internal.node.membership.AddressCheck;
import io.balsa.raft.internal.node.membership.MemberNames;
import io.balsa.raft.internal.node.membership.MembershipWatch;
import io.balsa.raft.internal.node.requests.AdminRequest;
import io.balsa.raft.internal.node.requests.Budget;
import io.balsa.raft.internal.node.requests.Callback;
import io.balsa.raft.internal.node.requests.RequestTable;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.internal.state.hosted.BatchService;
import io.balsa.raft.internal.state.hosted.FunctionBatch;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.NodeStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Decides where a request to a {@link RaftNode} goes: it is answered at once if the node can't serve it or needs no
 * task for it, and is passed to {@link Admission} otherwise. Thread-safe.
 */
final class NodeRequests {
    private final NodeDescription description;
    private final NodeLife life;
    private final NodeMachinery machinery;
    private final MembershipWatch membership;
    private final HealthView health;
    private final Supplier<NodeStatus> status;

    /** Holds the requests of {@link #onExecutor} until the application has their responses. */
    private final RequestTable callbacks;

    NodeRequests(
            NodeDescription description,
            NodeLife life,
            NodeMachinery machinery,
            HealthView health,
            Supplier<NodeStatus> status) {
        this.description = description;
        this.life = life;
        this.machinery = machinery;
        this.membership = machinery.membership;
        this.health = health;
        this.status = status;
        RaftOptions options = description.options;
        this.callbacks = new RequestTable(
                new Budget("callbacks", options.maxPendingProposals(), options.maxUncommittedBytes() * 2));
    }

    /** @param fencingToken the leadership to which a command is bound, or {@link LeaderFence#NONE} */
    CompletableFuture<ClientResponse> submit(ClientRequest request, long fencingToken) {
        if (request instanceof ClientRequest.Status && !life.hasStopped()) {
            return CompletableFuture.completedFuture(
                    new ClientResponse.Status(status.get(), Optional.of(description.log.encrypts())));
        }
        Optional<ClientResponse> direct = respondAtOnce(request);
        if (direct.isPresent()) {
            return CompletableFuture.completedFuture(direct.get());
        }
        if (request instanceof ClientRequest.Propose command) {
            return machinery.admission.admitProposal(command, fencingToken);
        }
        return request instanceof ClientRequest.ChangeMembership || request instanceof ClientRequest.TransferLeadership
                ? administer(request)
                : machinery.admission.admit(request);
    }

    /** See {@link BatchService}. */
    CompletableFuture<ClientResponse> submitBatch(ClientRequest.Read request, FunctionBatch batch) {
        Optional<ClientResponse> direct = respondAtOnce(request);
        return direct.isPresent()
                ? CompletableFuture.completedFuture(direct.get())
                : machinery.admission.admitRead(request, batch);
    }

    /** The response to a request that needs none of the node's tasks, or must not wait for them. */
    private Optional<ClientResponse> respondAtOnce(ClientRequest request) {
        if (!life.isRunning()) {
            return Optional.of(new ClientResponse.Unavailable(life.whyNotRunning()));
        }
        if (membership.isBarred()) {
            Optional<Exclusion> why = membership.exclusion();
            if (why.isPresent()) {
                return Optional.of(new ClientResponse.Unavailable(why.get().detail()));
            }
        }
        return HealthReport.isRequest(request)
                ? Optional.of(new ClientResponse.Answer(0, health.report().encode()))
                : machinery.health.respond(request, machinery::leaderHint);
    }

    IntConsumer submitAll(List<ClientRequest.Propose> commands, long fencingToken, Responses responses) {
        if (!life.isRunning() || membership.isBarred() || machinery.health.screensCommands()) {
            RaftService separately = command -> submit(command, fencingToken);
            return separately.submitAll(commands, responses);
        }
        machinery.admission.admitAll(commands, fencingToken, responses);
        // Nothing here waits for a connection.
        return position -> {};
    }

    /** Returns a service that appends commands during one leadership, or never. */
    RaftService boundTo(long fencingToken) {
        return new RaftService() {
            @Override
            public CompletableFuture<ClientResponse> submit(ClientRequest request) {
                return NodeRequests.this.submit(request, fencingToken);
            }

            @Override
            public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
                return NodeRequests.this.submitAll(commands, fencingToken, responses);
            }
        };
    }

    /**
     * The leader first looks at what only its transport knows. The other servers refuse the request anyway. A server
     * that is elected meanwhile refuses it too ({@link AdminRequest#isCheckedIn}).
     */
    private CompletableFuture<ClientResponse> administer(ClientRequest request) {
        Observed observed = machinery.driver.observed();
        if (observed.role() != Role.LEADER) {
            return machinery.admission.admit(request);
        }
        Configuration members = observed.configuration();
        MemberNames names = new MemberNames(members, description.transport);
        ClientRequest resolved = resolveByPolicy(names.resolve(request), members);
        return names.refuse(request)
                .or(() -> AddressCheck.refuse(description.id, resolved, members, description.transport))
                .or(() -> machinery.rivals.reject(resolved))
                .or(() -> rejectByPolicy(resolved))
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> machinery.admission.administer(resolved, observed.term()));
    }

    private ClientRequest resolveByPolicy(ClientRequest request, Configuration members) {
        return request instanceof ClientRequest.ChangeMembership change
                        && description.memberCommands instanceof MemberPolicy policy
                ? new ClientRequest.ChangeMembership(policy.resolve(change.change(), members))
                : request;
    }

    private Optional<ClientResponse> rejectByPolicy(ClientRequest request) {
        return request instanceof ClientRequest.ChangeMembership change
                        && description.memberCommands instanceof MemberPolicy policy
                ? policy.objectionTo(change.change())
                : Optional.empty();
    }

    /** Counts the request until its callback has run, so that slow callbacks cause rejections, and no backlog. */
    CompletableFuture<ClientResponse> onExecutor(int bytes, ClientRequest request) {
        Callback callback = new Callback(bytes, callbacks);
        return callbacks.admit(callback, admitted -> {
            CompletableFuture<?> unused = submit(request, LeaderFence.NONE)
                    .whenComplete((response, failure) -> life.tell(() -> admitted.answer(response)));
        });
    }
}
