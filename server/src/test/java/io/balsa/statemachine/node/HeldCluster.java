package io.balsa.statemachine.node;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.internal.port.transport.ForwardingTransport;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;

/**
 * Three real nodes whose leader commits only as far as the test allows. The followers acknowledge no more than that, as
 * if their syncs were slow, so heartbeats still get their responses.
 */
final class HeldCluster implements AutoCloseable {
    final LocalCluster nodes;
    final CoordinationNode leader;
    final CoordinationNode follower;

    /** The other follower. */
    final CoordinationNode successor;

    private final Map<String, Transport.Receiver> receivers = new ConcurrentHashMap<>();

    /** Per node, the keys of the puts and transactions that it has passed to Raft. */
    private final Map<String, Set<String>> arrived = new ConcurrentHashMap<>();

    private volatile long heldTerm;
    private volatile long maxAcknowledged = Long.MAX_VALUE;

    HeldCluster(UnaryOperator<CoordinationNode.Builder> more) {
        nodes = LocalCluster.start(3, node -> more.apply(describe(node)));
        leader = nodes.node(nodes.awaitLeader(TestTimeouts.DEFAULT));
        List<CoordinationNode> others = nodes.nodes().stream()
                .filter(node -> !node.id().equals(leader.id()))
                .toList();
        follower = others.get(0);
        successor = others.get(1);
        heldTerm = leader.status().term();
    }

    private CoordinationNode.Builder describe(CoordinationNode.Builder node) {
        String id = CoordinationNodeAccess.description(node).settings.id.value();
        Set<String> keys = arrived.computeIfAbsent(id, any -> ConcurrentHashMap.newKeySet());
        CoordinationNodeAccess.description(node).settings.transport = transport -> new Holding(id, transport);
        return CoordinationNodeAccess.clientService(
                node.electionTimeout(Duration.ofSeconds(5)), service -> new Noting(service, keys));
    }

    static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .atMost(TestTimeouts.DEFAULT)
                .until(condition);
    }

    private long lastIndex() {
        return CoordinationNodeAccess.running(leader).raft().status().lastIndex();
    }

    /** Lets the leader commit what is in its log now, and nothing more. Returns the last index. */
    long hold() {
        long last = lastIndex();
        maxAcknowledged = last;
        await(
                "the commit",
                () -> CoordinationNodeAccess.running(leader).raft().status().lastApplied() >= last);
        return last;
    }

    void release() {
        maxAcknowledged = Long.MAX_VALUE;
    }

    boolean hasReachedLeader(String key) {
        return arrived.get(leader.id().name()).contains(key);
    }

    void awaitEntryAfter(long index) {
        await("an entry", () -> lastIndex() > index);
    }

    /** Waits until the leader has appended what it may and both followers have that. Returns the last index. */
    long awaitReplicated() {
        // The driver takes requests in their order, so it has seen all commands when it has confirmed a read.
        CoordinationNodeAccess.running(leader).raft().awaitReady(TestTimeouts.DEFAULT);
        awaitEntryAfter(maxAcknowledged);
        await("the replication", () -> nodes.nodes().stream()
                .allMatch(node ->
                        CoordinationNodeAccess.running(node).raft().status().lastIndex() == lastIndex()));
        return lastIndex();
    }

    /** Starts an election, without a wait for the election timeout. The next leader is not held. */
    void electSuccessor() {
        receivers.get(successor.id().name()).onMessage(new Message.TimeoutNow(leader.id(), successor.id(), heldTerm));
    }

    @Override
    public void close() {
        nodes.close();
    }

    private final class Holding extends ForwardingTransport {
        private final String id;

        Holding(String id, Transport transport) {
            super(transport);
            this.id = id;
        }

        @Override
        public void start(Receiver receiver) {
            receivers.put(id, receiver);
            super.start(receiver);
        }

        @Override
        public void send(Message message) {
            super.send(
                    message instanceof Message.AppendEntriesAccepted ack && ack.term() == heldTerm
                            ? new Message.AppendEntriesAccepted(
                                    ack.from(),
                                    ack.to(),
                                    ack.term(),
                                    Math.min(ack.matchIndex(), maxAcknowledged),
                                    ack.round(),
                                    ack.loyaltyMillis())
                            : message);
        }
    }

    /** The number of pending requests would also count retries. */
    private record Noting(RaftService service, Set<String> keys) implements RaftService {
        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            CompletableFuture<ClientResponse> response = service.submit(request);
            if (request instanceof ClientRequest.Propose propose) {
                note(propose);
            }
            return response;
        }

        @Override
        public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
            IntConsumer takeBack = service.submitAll(commands, responses);
            commands.forEach(this::note);
            return takeBack;
        }

        private void note(ClientRequest.Propose propose) {
            try {
                Command command = Command.parseFrom(propose.command());
                keys.add(command.getPut().getKey());
                command.getTransact()
                        .getThenList()
                        .forEach(action -> keys.add(action.getPut().getKey()));
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void takeBack(CompletableFuture<ClientResponse> submitted) {
            service.takeBack(submitted);
        }

        @Override
        public RaftService forClient(String client) {
            return new Noting(service.forClient(client), keys);
        }

        @Override
        public CompletableFuture<RaftService> forClient(ClientIdentity client) {
            return service.forClient(client).thenApply(theirs -> new Noting(theirs, keys));
        }
    }
}
