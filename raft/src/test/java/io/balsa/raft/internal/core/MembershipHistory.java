package io.balsa.raft.internal.core;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * A short random history of a group of at most six servers, which leaves their logs and configurations in disagreement.
 * {@link RandomSchedule} draws single messages. This class draws whole moves, such as an election or a membership change, and
 * lets each reach only some servers. So a few moves lead to states that single messages seldom reach.
 *
 * <p>One seed decides everything, and a {@link SafetyChecker} checks each step. After each move all servers run.
 */
final class MembershipHistory {
    /** Only with negative seeds, so that those which have found a fault keep their histories. */
    private final boolean demotes;

    private final SplittableRandom random;
    private final SafetyChecker checker = SafetyChecker.withoutTrace();
    private final CoreCluster cluster;
    private final List<CoreServer> servers;

    /** Elects a leader, starts a membership change, and plays this many further moves. */
    MembershipHistory(long seed, int moves) {
        demotes = seed < 0;
        random = new SplittableRandom(seed);
        cluster = new CoreCluster(drawOptions(), checker);
        checker.watch(cluster);
        servers = List.copyOf(cluster.servers());
        servers.forEach(CoreServer::start);
        campaign(servers.get(0), servers);
        cluster.settle();
        change(servers.get(0));
        for (int i = 0; i < moves; i++) {
            move();
        }
    }

    CoreCluster cluster() {
        return cluster;
    }

    List<CoreServer> servers() {
        return servers;
    }

    SafetyChecker checker() {
        return checker;
    }

    private List<CoreOptions> drawOptions() {
        int voters = draw(List.of(1, 2, 2, 3, 3, 3, 3, 3, 4, 5));
        int size = Math.min(voters + draw(List.of(1, 1, 1, 2)), 6);
        List<NodeId> ids = CoreCluster.ids(size);
        List<NodeId> learners = ids.subList(voters, chance(25) ? size - 1 : size);
        Configuration group = new Configuration(ids.subList(0, voters), List.of(), learners, List.of(), Map.of());
        // With one entry per message, a follower can receive a part of what it lacks.
        long maxMessageBytes = chance(30) ? 1 : CoreOptions.USUAL_MESSAGE_BYTES;
        List<CoreOptions> options = new ArrayList<>();
        for (NodeId id : ids) {
            options.add(new CoreOptions(
                    id,
                    group.isMember(id) ? group : Configuration.EMPTY,
                    CoreCluster.HEARTBEAT_MILLIS,
                    CoreCluster.ELECTION_TIMEOUT_MILLIS,
                    random.nextLong(),
                    maxMessageBytes,
                    2,
                    0,
                    1 << 20,
                    1,
                    1 << 20,
                    CoreOptions.HIGHEST_PRIORITY,
                    CoreOptions.USUAL_CLOCK_DRIFT_PERCENT));
        }
        return options;
    }

    /** Makes the history one move longer. */
    void move() {
        List<CoreServer> leaders = servers.stream().filter(CoreServer::isLeader).toList();
        int kind = random.nextInt(100);
        if (kind < 10) {
            CoreServer server = draw(servers);
            server.crash(random.nextInt(server.disk().unsyncedEntries() + 1));
            server.start();
        } else if (kind < 20) {
            snapshot(leaders.isEmpty() || chance(30) ? draw(servers) : draw(leaders));
        } else if (kind < 45 || leaders.isEmpty()) {
            elect();
        } else {
            lead(draw(leaders), kind);
        }
        // The other messages arrive late, during another move or after the history.
        if (chance(80)) {
            cluster.takeOut(message -> true);
        }
    }

    private void elect() {
        for (int attempt = 0; attempt < 3; attempt++) {
            CoreServer candidate = draw(servers);
            if (!candidate.isLeader()) {
                campaign(candidate, drawSome(75));
                if (candidate.isLeader()) {
                    replicate(candidate);
                    return;
                }
            }
        }
    }

    private void lead(CoreServer leader, int kind) {
        if (kind < 72) {
            change(leader);
            return;
        } else if (kind < 86) {
            cluster.propose(leader.id().value(), "x");
        } else if (kind < 89) {
            leader.step(new Input.TransferLeadership(cluster.nextRequestId(), Optional.empty()));
        } else {
            leader.step(new Input.Tick(CoreCluster.HEARTBEAT_MILLIS));
        }
        replicate(leader);
    }

    private static void snapshot(CoreServer server) {
        server.snapshotNow().ifPresent(metadata -> {
            server.snapshots().taken(metadata, metadata.index() + 1, false);
            server.persist();
        });
    }

    private void change(CoreServer leader) {
        Configuration group = leader.core().configuration();
        List<MembershipChange> changes = new ArrayList<>();
        changes.add(new MembershipChange.Remove(draw(group.members())));
        changes.add(new MembershipChange.Remove(leader.id()));
        if (demotes) {
            changes.add(new MembershipChange.Demote(draw(group.voters())));
        }
        if (!group.learners().isEmpty()) {
            changes.add(new MembershipChange.Promote(draw(group.learners())));
            changes.add(new MembershipChange.Replace(draw(group.voters()), draw(group.learners())));
            changes.add(new MembershipChange.Replace(leader.id(), draw(group.learners())));
        }
        for (CoreServer server : servers) {
            if (!group.isMember(server.id()) && !group.removed().contains(server.id())) {
                changes.add(new MembershipChange.AddLearner(server.id(), ""));
            }
        }
        MembershipChange change = draw(changes);
        long requestId = cluster.nextRequestId();
        checker.changing(requestId, change);
        leader.step(new Input.ChangeMembership(requestId, change));
        replicate(leader);
    }

    /** Lets a server campaign among some servers, if it may. Its first entry stays in flight. */
    private void campaign(CoreServer candidate, List<CoreServer> reached) {
        for (CoreServer server : reached) {
            if (server != candidate) {
                server.step(new Input.Tick(CoreCluster.ELECTION_TIMEOUT_MILLIS));
            }
        }
        // Long enough for a learner too.
        candidate.step(new Input.Tick(4 * CoreCluster.ELECTION_TIMEOUT_MILLIS));
        for (int phases = reached == servers || chance(90) ? 2 : 1; phases > 0 && !candidate.isLeader(); phases--) {
            cluster.deliver(between(List.of(candidate), reached));
            cluster.deliver(between(reached, List.of(candidate)));
        }
    }

    /** A few round trips between a leader and some servers. The last one may reach others, and may be incomplete. */
    private void replicate(CoreServer leader) {
        List<CoreServer> reached = drawSome(chance(50) ? 90 : 60);
        for (int trips = draw(List.of(0, 0, 0, 1, 1, 1, 2, 3, 6)); trips > 0; trips--) {
            send(leader, reached);
            cluster.deliver(between(reached, List.of(leader)));
        }
        if (chance(90)) {
            send(leader, drawSome(35));
        }
    }

    private void send(CoreServer leader, List<CoreServer> reached) {
        leader.persist();
        cluster.deliver(between(List.of(leader), reached));
        reached.forEach(CoreServer::persist);
    }

    private Predicate<Message> between(List<CoreServer> senders, List<CoreServer> receivers) {
        return message -> has(senders, message.from()) && has(receivers, message.to());
    }

    private static boolean has(List<CoreServer> some, NodeId id) {
        for (CoreServer server : some) {
            if (server.id().equals(id)) {
                return true;
            }
        }
        return false;
    }

    private List<CoreServer> drawSome(int percent) {
        return servers.stream().filter(server -> chance(percent)).toList();
    }

    private <T> T draw(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }
}
