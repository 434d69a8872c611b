package io.balsa.statemachine.session;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.StateMachine;
import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.statemachine.internal.machine.FormerState;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.UseFormat;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The real state machine behind a connection that the test can cut, in {@link VirtualTime}. One server stands for the
 * cluster.
 */
final class VirtualCluster implements RaftService {
    private static final String ADDRESS = "server:1";
    private static final long CLOCK_MILLIS = 50;
    private static final long FIRST_OF_SUCCESSOR = 1_766_000_000_000_000L;

    private final VirtualTime time;
    private CoordinationMachine machine = new CoordinationMachine();
    private long lastIndex;
    private long clockMillis = 1_000_000;
    private long clockSetAtMillis;
    private long appliedAtMillis = clockMillis;
    private boolean isStopped;
    private boolean isCutOff;
    private boolean losesAnswers;
    private Function<Command, Optional<ClientResponse>> refusals = command -> Optional.empty();
    private final List<Command> commands = new ArrayList<>();

    VirtualCluster(VirtualTime time) {
        this.time = time;
        clockSetAtMillis = time.nowMillis();
        tick();
    }

    /** A client with the same clock. */
    RaftClient client() {
        return client(this);
    }

    /** A client with the same clock, which reaches the cluster through another service. */
    RaftClient client(RaftService service) {
        return new RaftClientBuilder()
                .service(ADDRESS, service)
                .timer(time.timer())
                .executor(Runnable::run)
                .seed(1)
                .build();
    }

    /** Disconnects the client. The clock of the servers goes on. */
    void cutOff(boolean value) {
        isCutOff = value;
    }

    /** Stops the servers, or leaves them without a leader. Their replicated clock stands still. */
    void stop() {
        clockMillis = clock();
        isStopped = true;
    }

    /** Starts the servers again with their old state. */
    void start() {
        if (isStopped) {
            clockSetAtMillis = time.nowMillis();
            isStopped = false;
        }
    }

    /** From now on commands are executed, but their answers are lost. */
    void losesAnswers(boolean value) {
        losesAnswers = value;
    }

    /** Answers some commands without executing them. */
    void refuse(Function<Command, Optional<ClientResponse>> value) {
        refusals = value;
    }

    /** Deletes all data, so that the log begins again. */
    void wipe() {
        machine = new CoordinationMachine();
        lastIndex = 0;
    }

    /** Does what the leader of a new or upgraded cluster does before its first command. */
    void useNewestFormat(long generation) {
        executeAgain(Command.newBuilder()
                .setVersion(FormatVersions.COMMAND)
                .setUseFormat(
                        UseFormat.newBuilder().setFormat(FormatVersions.COMMAND).setGeneration(generation))
                .build());
    }

    /** The present state. */
    byte[] snapshot() {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        try (StateMachine.Snapshot cut = machine.cutSnapshot()) {
            cut.writeTo(snapshot);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return snapshot.toByteArray();
    }

    /** Begins with a snapshot of the present state, like a server that has lagged behind. */
    void restore() {
        begin(snapshot());
    }

    /** Replaces the cluster by a new one with an earlier state, like a restored backup. */
    void replace(byte[] former) {
        lastIndex = FIRST_OF_SUCCESSOR;
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        try {
            FormerState.writeForNewCluster(new ByteArrayInputStream(former), lastIndex, state);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        begin(state.toByteArray());
    }

    private void begin(byte[] snapshot) {
        machine = new CoordinationMachine();
        try {
            machine.restore(new ByteArrayInputStream(snapshot));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** All commands that were executed, in their order. */
    List<Command> commands() {
        return commands;
    }

    /** Applies a command that was sent earlier and arrives only now. */
    void executeAgain(Command command) {
        apply(EntryType.COMMAND, command.toByteArray());
    }

    private long clock() {
        return isStopped ? clockMillis : clockMillis + time.nowMillis() - clockSetAtMillis;
    }

    private void tick() {
        if (!isStopped && machine.nextDeadlineMillis() <= clock()) {
            apply(EntryType.CLOCK, new byte[0]);
        }
        time.schedule(TimeUnit.MILLISECONDS.toNanos(CLOCK_MILLIS), this::tick);
    }

    private byte[] apply(EntryType type, byte[] payload) {
        appliedAtMillis = clock();
        lastIndex++;
        return machine.apply(new LogEntry(lastIndex, 1, type, clock(), payload));
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        if (isCutOff || isStopped) {
            return CompletableFuture.completedFuture(new ClientResponse.Unavailable("can't connect"));
        }
        if (request instanceof ClientRequest.Propose propose) {
            Command command = parsed(propose.command());
            Optional<ClientResponse> refusal = refusals.apply(command);
            if (refusal.isPresent()) {
                return CompletableFuture.completedFuture(refusal.get());
            }
            commands.add(command);
            byte[] result = apply(EntryType.COMMAND, propose.command());
            return losesAnswers
                    ? new CompletableFuture<>()
                    : CompletableFuture.completedFuture(new ClientResponse.Applied(lastIndex, result));
        }
        ClientRequest.Read read = (ClientRequest.Read) request;
        if (read.minIndex() > lastIndex) {
            return after(read.timeoutMillis());
        }
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        machine.measureIdle(() -> Math.max(0, clock() - appliedAtMillis));
        machine.read(read.query(), reply);
        CompletableFuture<ClientResponse> response = after(read.timeoutMillis());
        CompletableFuture<?> unused = reply.thenAccept(answer -> {
            if (!isCutOff && !isStopped) {
                response.complete(new ClientResponse.Answer(lastIndex, answer));
            }
        });
        return response;
    }

    private CompletableFuture<ClientResponse> after(long millis) {
        CompletableFuture<ClientResponse> response = new CompletableFuture<>();
        time.schedule(
                TimeUnit.MILLISECONDS.toNanos(millis), () -> response.complete(new ClientResponse.ReadTimedOut()));
        return response;
    }

    private static Command parsed(byte[] command) {
        try {
            return Command.parseFrom(command);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }
}
