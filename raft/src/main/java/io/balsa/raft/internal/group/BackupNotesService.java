package io.balsa.raft.internal.group;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.node.BackupWarnings;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.internal.storage.backup.MemberNotes;
import io.balsa.raft.port.ClientResponse;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * Responds to a request for the {@link MemberNotes} of a backup, and passes all others on. Thread-safe.
 *
 * @param storeOf the store ID of a member's data directory, if this member knows it
 * @param incarnation see {@link MemberNotes}
 */
public record BackupNotesService(
        RaftService next, RaftNode node, Function<NodeId, Optional<String>> storeOf, String incarnation)
        implements RaftService {
    private static final String PART = "balsa-backup-notes";

    /** Asks for the notes on the snapshot at this index, which the member has begun to send. */
    public static ClientRequest request(long index, long timeoutMillis) {
        return new ClientRequest.ForPart(
                PART, ByteBuffer.allocate(Long.BYTES).putLong(index).array(), false, timeoutMillis);
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        return request instanceof ClientRequest.ForPart forPart
                        && forPart.part().equals(PART)
                ? CompletableFuture.completedFuture(respond(forPart.content()))
                : next.submit(request);
    }

    private ClientResponse respond(byte[] index) {
        if (index.length != Long.BYTES) {
            return new ClientResponse.Invalid("a request for the notes of a backup must name the snapshot's index");
        }
        Map<String, String> stores = new HashMap<>();
        for (NodeId member : node.members().members()) {
            storeOf.apply(member).ifPresent(store -> stores.put(member.value(), store));
        }
        String warning =
                new BackupWarnings(node).at(ByteBuffer.wrap(index).getLong()).orElse("");
        return new ClientResponse.Answer(0, new MemberNotes(stores, incarnation, warning).encode());
    }

    @Override
    public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
        return next.submitAll(commands, responses);
    }
}
