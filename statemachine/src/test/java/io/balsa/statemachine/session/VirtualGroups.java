package io.balsa.statemachine.session;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Several {@link VirtualCluster}s with one clock, for tests of what spans several groups. Everything runs on the thread of the test. */
public final class VirtualGroups {
    private static final long LONGEST_MILLIS = 600_000;

    private static final long LONGEST_WAY_NANOS = 3_000_000;

    private final VirtualTime time = new VirtualTime();
    private Optional<RandomGenerator> random = Optional.empty();
    private final Map<String, VirtualCluster> clusters = new LinkedHashMap<>();

    public VirtualGroups(String... names) {
        for (String name : names) {
            clusters.put(name, new VirtualCluster(time));
        }
    }

    /** A client process with a session at each group. It may die between any two requests. */
    public final class ClientProcess {
        private final Map<String, Session> sessions = new LinkedHashMap<>();
        private int commandsLeft = Integer.MAX_VALUE;
        private boolean losesLastAnswer;

        private ClientProcess(Duration ttl) {
            clusters.forEach((name, cluster) -> {
                RaftClient client = new RaftClientBuilder()
                        .service("server:1", service(cluster))
                        .timer(time.timer())
                        .executor(Runnable::run)
                        .seed(1)
                        .build();
                SessionOptions options = SessionOptions.builder()
                        .ttl(ttl)
                        .requestTimeout(Duration.ofSeconds(2))
                        .build();
                sessions.put(name, await(Session.overAsync(client, options, client::close, time)));
            });
        }

        private RaftService service(VirtualCluster cluster) {
            return request -> {
                if (commandsLeft <= 0) {
                    return new CompletableFuture<>();
                }
                boolean isLast = false;
                if (request instanceof ClientRequest.Propose propose && !isKeepAlive(propose)) {
                    commandsLeft--;
                    isLast = commandsLeft == 0;
                }
                CompletableFuture<ClientResponse> answer = random.isPresent()
                        ? onTheWay().thenCompose(arrived -> cluster.submit(request))
                        : cluster.submit(request);
                if (isLast && losesLastAnswer) {
                    return new CompletableFuture<>();
                }
                return random.isPresent()
                        ? answer.thenCompose(response -> onTheWay().thenApply(arrived -> response))
                        : answer;
            };
        }

        private CompletableFuture<Void> onTheWay() {
            CompletableFuture<Void> arrived = new CompletableFuture<>();
            time.schedule(random.orElseThrow().nextLong(LONGEST_WAY_NANOS), () -> arrived.complete(null));
            return arrived;
        }

        /** Dies after this number of commands, before it gets the answer to the last one, or after it. */
        public void diesAfter(int commands, boolean getsLastAnswer) {
            commandsLeft = commands;
            losesLastAnswer = !getsLastAnswer;
        }

        public boolean isDead() {
            return commandsLeft <= 0;
        }

        public Map<String, Session> sessions() {
            return sessions;
        }
    }

    private static boolean isKeepAlive(ClientRequest.Propose propose) {
        try {
            return io.balsa.statemachine.internal.proto.Command.parseFrom(propose.command())
                    .hasKeepAlive();
        } catch (com.google.protobuf.InvalidProtocolBufferException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    public ClientProcess process(Duration ttl) {
        return new ClientProcess(ttl);
    }

    /** From now on each request and each answer takes a random time, so that those of several clients overtake each other. */
    public void delayRequests(RandomGenerator delays) {
        random = Optional.of(delays);
    }

    /** Disconnects all clients of a group, or connects them again. */
    public void cutOff(String group, boolean value) {
        clusters.get(group).cutOff(value);
    }

    /** How many commands of a kind a group has executed, such as {@code PREPARE_PART}. */
    public long commands(String group, String operation) {
        return clusters.get(group).commands().stream()
                .filter(command -> command.getOperationCase().name().equals(operation))
                .count();
    }

    /** The kinds of all commands that a group has executed. */
    public List<String> commands(String group) {
        return clusters.get(group).commands().stream()
                .map(command -> command.getOperationCase().name())
                .toList();
    }

    public Timer timer() {
        return time.timer();
    }

    public void advance(Duration duration) {
        time.advance(duration.toMillis());
    }

    /** Moves the clock until a future is done. */
    public <T> T await(CompletableFuture<T> future) {
        time.advanceUntil(future::isDone, LONGEST_MILLIS);
        return future.getNow(null);
    }
}
