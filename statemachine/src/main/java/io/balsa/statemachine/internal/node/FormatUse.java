package io.balsa.statemachine.internal.node;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.UseFormat;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Records in the log the newest format that all members know. From then on the state may have what the format adds, and no member can
 * withdraw it (see {@link MemberFormats}). The leader does this before it passes on the next command of a client. Thread-safe.
 */
final class FormatUse {
    private final RaftService service;
    private final MemberFormats formats;
    private final LongSupplier generations;
    private final AtomicBoolean isInFlight = new AtomicBoolean();

    /** @param generations random numbers, of which the cluster keeps the first as its identity */
    FormatUse(RaftService service, MemberFormats formats, LongSupplier generations) {
        this.generations = generations;
        this.service = service;
        this.formats = formats;
    }

    /** Called before each command. The log has its commands in the order in which they come to Raft. */
    void beforeCommand() {
        if (formats.isUsed(FormatVersions.COMMAND) || isInFlight.get()) {
            return;
        }
        int format = formats.knownByAll();
        // Older formats do not have this command.
        if (format < FormatVersions.WITH_TRANSACTIONS
                || formats.isUsed(format)
                || !isInFlight.compareAndSet(false, true)) {
            return;
        }
        byte[] command = Command.newBuilder()
                .setVersion(format)
                .setUseFormat(UseFormat.newBuilder().setFormat(format).setGeneration(generations.getAsLong()))
                .build()
                .toByteArray();
        CompletableFuture<ClientResponse> answer = service.submit(new ClientRequest.Propose(command, true));
        // If it was lost, the next command tries again.
        CompletableFuture<?> unused = answer.whenComplete((response, failure) -> isInFlight.set(false));
    }
}
