package io.balsa.raft;

import io.balsa.raft.port.StateMachine;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/**
 * A map of words for tests. {@code key=value} sets a value and returns the previous one. {@code alarm=20} does the
 * same, and sets {@code rung=20} after 20 ms. {@code fail} throws an exception.
 */
final class Words implements ReplicatedState {
    final Map<String, String> words = new TreeMap<>();
    /** If set, {@link #writeState} throws it. */
    volatile RuntimeException writeFailure;

    /** Commands wait for this latch. */
    volatile CountDownLatch gate = new CountDownLatch(0);

    /** Runs in each command, behind the gate. */
    volatile Runnable inCommand = () -> {};

    /** If set, {@link #readState} throws it. */
    IOException readFailure;

    private long deadlineMillis = StateMachine.NO_DEADLINE;
    volatile long index;
    long timeMillis;

    static byte[] command(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static CompletableFuture<byte[]> propose(RaftGroup<Words> group, String text) {
        return group.propose(command(text));
    }

    @Override
    public byte[] apply(byte[] command) {
        try {
            gate.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        inCommand.run();
        String[] parts = new String(command, StandardCharsets.UTF_8).split("=", 2);
        if (parts.length < 2) {
            throw new IllegalStateException("planted");
        }
        if (parts[0].equals("alarm")) {
            deadlineMillis = timeMillis + Long.parseLong(parts[1]);
        }
        String before = words.put(parts[0], parts[1]);
        return before == null ? null : before.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void writeState(DataOutput output) throws IOException {
        if (writeFailure != null) {
            throw writeFailure;
        }
        output.writeInt(words.size());
        for (Map.Entry<String, String> word : words.entrySet()) {
            output.writeUTF(word.getKey());
            output.writeUTF(word.getValue());
        }
    }

    @Override
    public void readState(DataInput input) throws IOException {
        if (readFailure != null) {
            throw readFailure;
        }
        for (int left = input.readInt(); left > 0; left--) {
            words.put(input.readUTF(), input.readUTF());
        }
    }

    @Override
    public void advance(long newIndex, long newTimeMillis) {
        index = newIndex;
        timeMillis = newTimeMillis;
        if (timeMillis >= deadlineMillis) {
            deadlineMillis = StateMachine.NO_DEADLINE;
            words.put("rung", words.get("alarm"));
        }
    }

    @Override
    public long nextDeadlineMillis() {
        return deadlineMillis;
    }
}
