package io.balsa.raft.internal.client.engine;

import io.balsa.raft.core.Role;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Notices that the leader does not respond, and asks other servers whether there is a new leader. If the process of a leader
 * is stopped, its connections stay open. So without this check, clients would notice it only when their attempts time out.
 *
 * <p>A call is sent again only if it may be repeated. The new leader must itself report that it leads, unless the
 * client is logged in there already. Owned by the loop.
 */
final class LeaderWatch {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);
    /** While a call waits for a response that should come soon, this many silent ticks in a row each ask another server. */
    private static final int EAGER_TICKS = 8;
    /**
     * If all waiting calls may take long, other servers are first asked after this many silent ticks, and then less and less
     * often.
     */
    private static final int FIRST_TICK_FOR_LONG_CALLS = 4;

    /** The largest number of silent ticks between two such questions. */
    private static final int LONGEST_INTERVAL_TICKS = 16;

    private final Dispatcher dispatcher;
    private final Endpoints endpoints;

    /** The servers that were asked for their status, and have not responded yet. */
    private final Set<String> unanswered = new HashSet<>();

    /** Null while it does not tick. */
    private Runnable cancelTick;

    // The state of the last tick.
    private String lastLeader;
    private long lastAnswers;
    private long lastNanos;
    private int silentTicks;
    private long highestTerm;

    LeaderWatch(Dispatcher dispatcher) {
        this.dispatcher = dispatcher;
        this.endpoints = dispatcher.endpoints();
    }

    /** Starts the ticks if they are not running. Called when a call begins. */
    void begin() {
        if (cancelTick == null) {
            lastNanos = dispatcher.nanoTime();
            cancelTick = dispatcher.loop().schedule(TICK_NANOS, this::tick);
        }
    }

    /** Stops the ticks. */
    void reset() {
        unanswered.clear();
        if (cancelTick != null) {
            cancelTick.run();
            cancelTick = null;
        }
    }

    private void tick() {
        cancelTick = null;
        if (dispatcher.pending().isEmpty()) {
            return;
        }
        String leader = endpoints.leader().orElse(null);
        long answers = endpoints.leaderAnswers();
        boolean isSilent = leader != null && leader.equals(lastLeader) && answers == lastAnswers;
        silentTicks = isSilent ? silentTicks + 1 : 0;
        if (isSilent && isTimeToAsk(leader)) {
            askAnother(leader);
        }
        lastLeader = leader;
        lastAnswers = answers;
        begin();
    }

    private boolean isTimeToAsk(String leader) {
        int ticks = silentTicks;
        boolean isTimeForLongCalls = ticks % LONGEST_INTERVAL_TICKS == 0
                || (ticks >= FIRST_TICK_FOR_LONG_CALLS && Integer.bitCount(ticks) == 1);
        return (isTimeForLongCalls || ticks <= EAGER_TICKS) && isAwaited(leader, isTimeForLongCalls);
    }

    /** Whether a call has waited for a server since the last tick. */
    private boolean isAwaited(String leader, boolean countsLongCalls) {
        for (Call<?> call : dispatcher.pending().copy()) {
            if (call.hasWaitedFor(leader, lastNanos) && (countsLongCalls || !call.mayTakeLong())) {
                return true;
            }
        }
        return false;
    }

    private void askAnother(String silent) {
        List<String> others = endpoints.others(silent);
        if (others.isEmpty()) {
            return;
        }
        String next = others.get(silentTicks % others.size());
        // With many clients, repeated questions would slow down the servers during their election.
        boolean willReport = endpoints.hasStandbyAt(next)
                && (unanswered.contains(next) || dispatcher.leaderNews().isSubscribedAt(next));
        if (!willReport || silentTicks >= EAGER_TICKS) {
            askForSuccessor(silent, next);
        }
    }

    /**
     * Called when a server has reported a new leader. If the last one is silent, its calls need not wait for the next
     * tick.
     *
     * @param named the new leader's address; empty if it is unknown
     */
    void elected(String reporter, String named) {
        if (silentTicks == 0 || reporter.equals(lastLeader) || !isAwaited(lastLeader, true)) {
            return;
        }
        if (!named.equals(lastLeader) && endpoints.hasStandbyAt(named)) {
            moveCalls(lastLeader, named);
        } else {
            askForSuccessor(lastLeader, reporter);
        }
    }

    private void askForSuccessor(String silent, String asked) {
        ask(asked, answer -> {
            highestTerm = Math.max(highestTerm, answer.term());
            String named = answer.leader().map(LeaderHint::clientAddress).orElse("");
            if (answer.role() == Role.LEADER) {
                found(silent, asked, answer);
            } else if (!named.equals(silent) && answer.term() == highestTerm && endpoints.hasStandbyAt(named)) {
                moveCalls(silent, named);
            } else if (!named.equals(silent) && endpoints.mayConnectTo(named)) {
                endpoints.distrust(named);
                ask(named, itself -> {
                    if (LeaderRoute.isLeader(itself, answer.leader().orElseThrow())) {
                        found(silent, named, itself);
                    }
                });
            } else if (isAwaited(silent, false)) {
                dispatcher.leaderNews().subscribeAt(asked, answer.leader());
            }
        });
    }

    /** A failed request needs no handling: the next tick asks again. */
    private void ask(String address, Consumer<NodeStatus> answered) {
        unanswered.add(address);
        dispatcher.loop().when(dispatcher.status(address, STATUS_TIMEOUT), (status, failure) -> {
            unanswered.remove(address);
            if (failure == null) {
                answered.accept(status);
            }
        });
    }

    private void found(String silent, String address, NodeStatus itself) {
        if (itself.role() == Role.LEADER && itself.term() >= highestTerm) {
            moveCalls(silent, address);
        }
    }

    private void moveCalls(String silent, String successor) {
        endpoints.leader(successor);
        dispatcher.pending().copy().forEach(call -> call.leave(silent, successor));
    }
}
