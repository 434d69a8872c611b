package io.balsa.raft.internal.core;

import io.balsa.raft.core.Configuration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/**
 * The servers that still run after a {@link MembershipHistory}, connected without faults. If they are a majority, they must
 * elect a leader and commit.
 */
final class Survivors {
    /** Far more than a few split votes take. */
    private static final long MAX_MILLIS = 60 * CoreCluster.ELECTION_TIMEOUT_MILLIS;

    private final CoreCluster cluster;
    private final SafetyChecker checker;
    private final List<CoreServer> servers;

    /** @param chosen a set as in {@link Majorities} */
    Survivors(MembershipHistory history, int chosen) {
        cluster = history.cluster();
        checker = history.checker();
        List<CoreServer> all = history.servers();
        servers = all.stream()
                .filter(server -> ((chosen >> all.indexOf(server)) & 1) == 1)
                .toList();
    }

    /**
     * Stops all other servers, and runs these until a voter leads, no change is in flight, and a new command is committed.
     *
     * @param isLost whether the network loses a message, given its receiver
     * @return false if that did not happen in time
     */
    boolean commit(BiPredicate<CoreServer, Message> isLost) {
        for (CoreServer server : cluster.servers()) {
            if (!servers.contains(server)) {
                server.crash(0);
            }
        }
        settle(isLost);
        for (long passed = 0; passed < MAX_MILLIS; ) {
            Optional<CoreServer> leader = cluster.leader().filter(this::isEstablished);
            if (leader.isPresent()) {
                long lastIndex = leader.get().logLastIndex();
                cluster.propose(leader.get().id().value(), "last");
                settle(isLost);
                if (checker.committedEntries() > lastIndex) {
                    return true;
                }
            }
            long millis = servers.stream()
                    .mapToLong(server -> server.core().millisUntilTimeout())
                    .min()
                    .orElseThrow();
            servers.forEach(server -> server.step(new Input.Tick(millis)));
            passed += millis;
            settle(isLost);
        }
        return false;
    }

    private boolean isEstablished(CoreServer leader) {
        Configuration group = leader.core().configuration();
        return group.isVoter(leader.id()) && !group.isJoint() && leader.core().commitIndex() == leader.logLastIndex();
    }

    private void settle(BiPredicate<CoreServer, Message> isLost) {
        cluster.settle(message -> {
            CoreServer sender = cluster.server(message.from());
            CoreServer receiver = cluster.server(message.to());
            return !sender.isUp() || !receiver.isUp() || isLost.test(receiver, message);
        });
    }

    @Override
    public String toString() {
        return servers.stream()
                .map(server -> "\n" + server.id() + " " + server.core().role() + " term "
                        + server.core().term() + " last " + server.logLastIndex() + "/"
                        + server.termAt(server.logLastIndex()) + " commit "
                        + server.core().commitIndex() + " in " + server.core().configuration())
                .collect(Collectors.joining());
    }
}
