package io.balsa.raft.internal.group.agreement;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.network.client.RaftConnection;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * The tasks by which a running member keeps its {@link AtomicState} in agreement with its group. They all run on one
 * timer, and none waits, so a simulator can run them on its clock. Thread-safe.
 */
public final class Agreement implements FallibleTask, AutoCloseable {
    private static final ClientResponse CLOSING = new ClientResponse.NotLeader(Optional.empty());

    /**
     * Describes the member.
     *
     * @param name the member in messages
     * @param digestVersion only checksums of the same version are compared
     * @param acceptedIndex up to which this member keeps its own outcomes
     * @param acceptance spells the builder's option that sets an index as accepted
     */
    public record Settings(String name, int digestVersion, long acceptedIndex, Function<Long, String> acceptance) {}

    /** How a member that differs reaches a leader. Neither method may block. */
    public interface Leaders {
        RaftConnection connect(LeaderHint leader);

        /** Leads to {@link #sealRequested} there, unless the message is lost. */
        void askForSeal(NodeId leader);
    }

    /**
     * What the tasks need of their member.
     *
     * @param disk runs the steps of a repair that write files
     * @param isOutvoted whether the state differs, by a marker or by a verification
     * @param wake keeps the group from sleeping, so that its node acts on a divergence
     * @param onRepaired called when a seal has confirmed a repair. It must not block
     */
    public record Parts(
            RaftNode node,
            RaftOptions options,
            Timer timer,
            Executor disk,
            SealBudget budget,
            Leaders leaders,
            BooleanSupplier isOutvoted,
            Runnable wake,
            Runnable onRepaired) {
        int maxCommandBytes() {
            return options.maxCommandBytes();
        }

        long snapshotBytes() {
            return node.snapshotWriter().retention().snapshotBytes();
        }
    }

    private record Leadership(Bookkeeper books, FailureBrake brake) {}

    private final Parts parts;
    private final AtomicState state;
    private final Mender mender;

    /** Null unless this member leads. */
    private volatile Leadership leadership;

    private volatile boolean isClosing;

    private Agreement(Parts parts, AtomicState state) {
        this.parts = parts;
        this.state = state;
        this.mender = new Mender(parts, state);
    }

    /** Starts the tasks for a node that runs. */
    public static Agreement start(Parts parts, AtomicState state) {
        Agreement agreement = new Agreement(parts, state);
        state.listen(agreement.new Events());
        state.ledger.listen(agreement::changed, parts.onRepaired());
        agreement.changed();
        return agreement;
    }

    private final class Events implements AtomicState.Listener {
        @Override
        public void sealed() {
            if (leadership == null) {
                parts.budget().charge(parts.snapshotBytes(), parts.timer().nanoTime());
            }
        }

        @Override
        public void undone(long session, String command, long restoreNanos) {
            Leadership current = leadership;
            if (current != null) {
                current.brake().undone(session, command, restoreNanos);
            }
        }
    }

    private void changed() {
        Leadership current = leadership;
        if (current != null) {
            current.books().changed();
        }
        mender.changed();
    }

    /**
     * See {@link RaftNode#followLeadership}.
     *
     * @return whether this member may do a leader's work, which one that differs may not
     */
    public boolean leadershipChanged(RaftService bound) {
        endLeadership();
        state.ledger.leads(bound != null);
        if (bound != null && !isClosing) {
            leadership = new Leadership(
                    new Bookkeeper(parts, state, bound), new FailureBrake(parts.timer(), parts.options()));
            changed();
        }
        return bound != null && state.divergence().isEmpty();
    }

    private void endLeadership() {
        Leadership ended = leadership;
        leadership = null;
        if (ended != null) {
            ended.books().end();
            ended.brake().end();
        }
    }

    /** A repaired member waits for a seal. */
    public void sealRequested() {
        Leadership current = leadership;
        if (current != null) {
            current.books().requestSeal();
        }
    }

    /** Returns the service through which the application's commands must reach a node or a leadership. */
    public RaftService before(RaftService next) {
        return new RaftService() {
            @Override
            public CompletableFuture<ClientResponse> submit(ClientRequest request) {
                Leadership current = leadership;
                if (current == null || !(request instanceof ClientRequest.Propose command)) {
                    return next.submit(request);
                }
                if (isClosing) {
                    return CompletableFuture.completedFuture(CLOSING);
                }
                current.books().beforeCommands();
                return current.brake().isEngaged() ? current.brake().submit(command, next) : next.submit(command);
            }

            @Override
            public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
                Leadership current = leadership;
                if (current != null && (isClosing || current.brake().isEngaged())) {
                    return RaftService.super.submitAll(commands, responses);
                }
                if (current != null) {
                    current.books().beforeCommands();
                }
                return next.submitAll(commands, responses);
            }
        };
    }

    @Override
    public Optional<String> failure() {
        return Optional.ofNullable(leadership)
                .flatMap(current -> current.brake().warning())
                .or(mender::warning);
    }

    /**
     * Lets a leader that closes send further commands to its successor, and record its last ones.
     *
     * @return completes when that is done or impossible
     */
    public CompletableFuture<Void> finish() {
        isClosing = true;
        Leadership current = leadership;
        if (current == null) {
            return CompletableFuture.completedFuture(null);
        }
        current.brake().end();
        return current.books().finish();
    }

    /** Ends the tasks. Call it before the node closes. */
    @Override
    public void close() {
        isClosing = true;
        Leadership current = leadership;
        if (current != null) {
            current.books().end();
            current.brake().end();
        }
        mender.close();
    }
}
