package io.balsa.server.direct;

import io.balsa.cap.proto.CapAnswer;
import io.balsa.cap.proto.CapRequest;
import io.balsa.raft.adapter.HostAndPort;
import io.balsa.raft.port.DaemonThreads;
import io.balsa.raft.proto.ClientRequestFrame;
import io.balsa.raft.proto.ClientResponseFrame;
import io.balsa.statemachine.StateLimit;
import io.balsa.statemachine.proto.Answer;
import io.balsa.statemachine.proto.GetKey;
import io.balsa.statemachine.proto.KeyState;
import io.balsa.statemachine.proto.Query;
import io.balsa.statemachine.session.KeyValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Reads one key, at the level that the nodes choose, like {@link io.balsa.cap.DefaultLevelService}. */
public final class DirectGet {
    /** As long as the usual client waits to learn the clusters of its addresses. */
    public static final int PATIENCE_MILLIS = 300;

    /** The whole read may take this many times as long as one answer. */
    private static final int STEPS = 3;

    private static final int QUERY_VERSION = 1;
    private static final String CAP_PART = "balsa-cap-data";
    private static final byte[] CAP_MARK = ("\0" + CAP_PART).getBytes(StandardCharsets.US_ASCII);

    /** What the cluster has answered: a value, or that the key has none. */
    public record Found(Optional<KeyValue> value) {}

    private final long longestMillis;
    private volatile Found found;

    private DirectGet(long longestMillis) {
        this.longestMillis = longestMillis;
    }

    /**
     * Empty if the usual client must read the key.
     *
     * @param patienceMillis how long a node may take for each answer. The call returns after three times as long at the latest
     */
    public static Optional<Found> read(List<HostAndPort> addresses, String key, int patienceMillis) {
        if (key.getBytes(StandardCharsets.UTF_8).length > StateLimit.NAME_BYTES.value()) {
            return Optional.empty();
        }
        DirectGet get = new DirectGet((long) STEPS * patienceMillis);
        try (DirectCluster cluster = new DirectCluster(patienceMillis)) {
            // To look up a name has no timeout, so another thread does it.
            Thread reader = DaemonThreads.create("balsa-get", () -> get.run(cluster, addresses, key));
            reader.start();
            reader.join(get.longestMillis);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return Optional.ofNullable(get.found);
    }

    private void run(DirectCluster cluster, List<HostAndPort> addresses, String key) {
        FieldWriter query = new FieldWriter()
                .number(Query.VERSION_FIELD_NUMBER, QUERY_VERSION)
                .message(Query.GET_KEY_FIELD_NUMBER, new FieldWriter().text(GetKey.KEY_FIELD_NUMBER, key));
        try {
            cluster.greet(addresses);
            Fields state = new Fields(ask(cluster, query)).message(Answer.KEY_STATE_FIELD_NUMBER);
            found = new Found(keyValue(key, state));
        } catch (IOException unusual) {
            // The usual client finds out why.
        }
    }

    private byte[] ask(DirectCluster cluster, FieldWriter query) throws IOException {
        FieldWriter atTheirLevel = new FieldWriter()
                .number(CapRequest.KIND_FIELD_NUMBER, CapRequest.Kind.READ_VALUE)
                .message(CapRequest.VALUE_FIELD_NUMBER, query);
        Fields response = cluster.ask(
                ClientRequestFrame.FOR_PART_FIELD_NUMBER,
                new FieldWriter()
                        .text(ClientRequestFrame.ForPart.PART_FIELD_NUMBER, CAP_PART)
                        .message(ClientRequestFrame.ForPart.CONTENT_FIELD_NUMBER, atTheirLevel)
                        .number(ClientRequestFrame.ForPart.TIMEOUT_MILLIS_FIELD_NUMBER, longestMillis));
        if (!response.has(ClientResponseFrame.INVALID_FIELD_NUMBER)) {
            return unpack(answer(response));
        }
        if (response.message(ClientResponseFrame.INVALID_FIELD_NUMBER)
                        .number(ClientResponseFrame.Invalid.DENIED_FIELD_NUMBER)
                != 0) {
            // A second request would only add an entry to the audit log.
            throw new IOException("a cluster with users");
        }
        // The node has no section cap.
        return answer(cluster.ask(
                ClientRequestFrame.READ_FIELD_NUMBER,
                new FieldWriter()
                        .number(
                                ClientRequestFrame.Read.CONSISTENCY_FIELD_NUMBER,
                                ClientRequestFrame.Read.Consistency.LINEARIZABLE_VALUE)
                        .message(ClientRequestFrame.Read.QUERY_FIELD_NUMBER, query)
                        .number(ClientRequestFrame.Read.TIMEOUT_MILLIS_FIELD_NUMBER, longestMillis)));
    }

    private static byte[] answer(Fields response) throws IOException {
        return response.message(ClientResponseFrame.ANSWER_FIELD_NUMBER)
                .bytes(ClientResponseFrame.Answer.ANSWER_FIELD_NUMBER);
    }

    private static byte[] unpack(byte[] marked) throws IOException {
        if (Arrays.mismatch(marked, CAP_MARK) != CAP_MARK.length) {
            throw new IOException("an answer of another part");
        }
        Fields answer = new Fields(Arrays.copyOfRange(marked, CAP_MARK.length, marked.length));
        if (answer.number(CapAnswer.OUTCOME_FIELD_NUMBER) != CapAnswer.Outcome.DONE_VALUE
                || answer.number(CapAnswer.IS_DEGRADED_FIELD_NUMBER) != 0) {
            throw new IOException("a refusal, or the answer of a degraded node");
        }
        return answer.bytes(CapAnswer.READ_FIELD_NUMBER);
    }

    private static Optional<KeyValue> keyValue(String key, Fields state) {
        if (state.number(KeyState.EXISTS_FIELD_NUMBER) == 0) {
            return Optional.empty();
        }
        long remainingMillis = state.number(KeyState.REMAINING_MILLIS_FIELD_NUMBER);
        return Optional.of(new KeyValue(
                key,
                state.bytes(KeyState.VALUE_FIELD_NUMBER),
                state.number(KeyState.REVISION_FIELD_NUMBER),
                state.number(KeyState.CREATE_REVISION_FIELD_NUMBER),
                state.number(KeyState.VERSION_FIELD_NUMBER),
                state.number(KeyState.SESSION_FIELD_NUMBER),
                remainingMillis == 0 ? Optional.empty() : Optional.of(Duration.ofMillis(remainingMillis))));
    }
}
