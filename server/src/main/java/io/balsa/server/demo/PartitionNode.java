package io.balsa.server.demo;

import io.balsa.cap.CapManager;
import io.balsa.cap.CapMaps;
import io.balsa.cap.CapOptions;
import io.balsa.cap.CapSession;
import io.balsa.cap.EmbeddedCapNode;
import io.balsa.cap.NoQuorumException;
import io.balsa.cap.gossip.Compression;
import io.balsa.cap.internal.gossip.EventualMapsAccess;
import io.balsa.cap.internal.gossip.GossipDriver;
import io.balsa.cap.internal.gossip.MemberGossip;
import io.balsa.cap.map.EventualMap;
import io.balsa.cap.map.EventualMapOptions;
import io.balsa.cap.map.EventualMaps;
import io.balsa.cap.map.ValueFormat;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.CompareAndSetResult;
import io.balsa.statemachine.session.Expected;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.SessionOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * One node of {@link PartitionDemo}, in a process of its own. It keeps orders in the replicated log (CP), and visits in a replicated map (AP).
 *
 * <p>Each line of its standard input is a request: a number, a {@link Question} and perhaps an argument. It answers on standard output with
 * the same number, when it has the answer. It ends with its standard input.
 */
public final class PartitionNode {
    /** What a node is asked. */
    enum Question {
        /** Adds an order; answers {@link #OK} or why not. */
        ORDER,
        /** All orders, by a strong read. */
        ORDERS,
        /** The orders that this node knows of. */
        KNOWN_ORDERS,
        /** Adds a visit; answers {@link #OK} or why not. */
        VISIT,
        /** The visits that this node knows of. */
        VISITS,
        /** The mode of its {@link CapManager}. */
        MODE,
        /** Whether it leads. */
        IS_LEADER
    }

    static final String READY = "ready";
    static final String OK = "ok";
    static final String NO_QUORUM = "NoQuorum";
    static final String UNKNOWN = "unknown";
    static final String FAILED = "failed";

    /** The node listens here; the other nodes reach it through {@link PartitionNetwork}. */
    static final String LISTEN_HOST = "127.0.0.1";

    private static final String KEY = "orders";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    /** Longer than the demo, so that a session outlives the partition. */
    private static final Duration SESSION_TTL = Duration.ofMinutes(2);

    /** The usual detection takes 2.5 s, which is long in a demo. */
    private static final Map<String, String> OPTIONS = Map.of(
            "cap.partition_tolerance.partition_detection.interval", "300ms",
            "cap.partition_tolerance.partition_detection.failure_threshold", "5",
            "cap.maps.visits", "ap");

    private final PrintStream out;
    private final CoordinationNode node;
    private final CapManager manager;
    private final KeyValues values;
    private final EventualMap<String> visits;

    private PartitionNode(
            PrintStream out, CoordinationNode node, CapManager manager, KeyValues values, EventualMap<String> visits) {
        this.out = out;
        this.node = node;
        this.manager = manager;
        this.values = values;
        this.visits = visits;
    }

    /**
     * Runs a node.
     *
     * @param arguments its name, its data directory, and {@code name=address} for each member
     */
    public static void main(String[] arguments) throws IOException {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        CoordinationNode.Builder builder = CoordinationNode.builder(arguments[0])
                .clusterId("demo")
                .dataDirectory(Path.of(arguments[1]))
                .listenHost(LISTEN_HOST)
                // Five nodes that start at once on a busy machine greet each other slowly.
                .rpcTimeout(START_TIMEOUT);
        List<NodeId> members = new ArrayList<>();
        for (String member : List.of(arguments).subList(2, arguments.length)) {
            String[] nameAndAddress = member.split("=", 2);
            builder.member(nameAndAddress[0], nameAndAddress[1]);
            members.add(NodeId.of(nameAndAddress[0]));
        }
        CapOptions options = CapOptions.read(OPTIONS);
        CoordinationNode node = builder.start();
        EventualMaps maps = EventualMapsAccess.over(
                new GossipDriver(new MemberGossip(node.memberMessages(), "maps"), members, Compression.NONE));
        EventualMap<String> visits = CapMaps.open(maps, options, "visits", EventualMapOptions.of(ValueFormat.text()));
        node.awaitReady(START_TIMEOUT);
        CapManager manager = EmbeddedCapNode.watch(node, options, Optional.of(maps.node()));
        CapSession session = new CapSession(
                node.openSession(SessionOptions.builder()
                        .ttl(SESSION_TTL)
                        .requestTimeout(SESSION_TTL)
                        .build()),
                manager);
        out.println(READY);
        new PartitionNode(out, node, manager, session.keyValues(), visits).answerAll();
        // All that it wrote is deleted with it, so it need not stop in order.
        Runtime.getRuntime().halt(0);
    }

    private void answerAll() throws IOException {
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            String[] words = line.split(" ", -1);
            CompletableFuture<Void> unused = answer(Question.valueOf(words[1]), words[2])
                    .exceptionally(PartitionNode::describe)
                    .thenAccept(answer -> out.println(words[0] + " " + answer));
        }
    }

    private CompletableFuture<String> answer(Question question, String argument) {
        return switch (question) {
            case ORDER -> order(argument);
            case ORDERS -> values.getAsync(KEY, ReadConsistency.LINEARIZABLE).thenApply(PartitionNode::text);
            case KNOWN_ORDERS -> values.getAsync(KEY, ReadConsistency.LOCAL).thenApply(PartitionNode::text);
            case VISIT -> visits.put(argument, "").thenApply(done -> OK);
            case VISITS ->
                CompletableFuture.completedFuture(
                        String.join(",", visits.local().keySet()));
            case MODE ->
                CompletableFuture.completedFuture(manager.state().mode().name().toLowerCase(Locale.ROOT));
            case IS_LEADER ->
                CompletableFuture.completedFuture(Boolean.toString(node.status().role() == Role.LEADER));
        };
    }

    /** Adds to what is there, and tries again if another node was quicker. */
    private CompletableFuture<String> order(String number) {
        return values.getAsync(KEY, ReadConsistency.LINEARIZABLE).thenCompose(present -> {
            Expected expected =
                    present.map(there -> Expected.revision(there.revision())).orElse(Expected.absent());
            String orders = present.map(there -> there.text() + ",").orElse("") + number;
            return values.compareAndSetAsync(KEY, expected, orders.getBytes(StandardCharsets.UTF_8))
                    .thenCompose((CompareAndSetResult result) ->
                            result.isSet() ? CompletableFuture.completedFuture(OK) : order(number));
        });
    }

    private static String text(Optional<KeyValue> value) {
        return value.map(KeyValue::text).orElse("");
    }

    private static String describe(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof NoQuorumException) {
            return NO_QUORUM;
        }
        return cause instanceof OutcomeUnknownException ? UNKNOWN : FAILED + ": " + cause.getMessage();
    }
}
