package io.balsa.bench.balsa;

import io.balsa.bench.replication.ReplicationGroup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Writes all waiting commands as one batch through a {@link BareNode} with two followers. A product that overlaps batches may be faster. */
final class BareGroup implements ReplicationGroup {
    private record Command(byte[] bytes, Completion completion) {}

    private final BlockingQueue<Command> waiting = new LinkedBlockingQueue<>();
    private final Thread thread = new Thread(this::lead, "bare-leader");
    private final BareNode leader;

    BareGroup(Path directory) throws IOException {
        leader = new BareNode(directory, true).withPeers(2, true, 0);
        thread.start();
    }

    @Override
    public void submit(byte[] command, Completion completion) {
        waiting.add(new Command(command, completion));
    }

    private void lead() {
        List<Command> batch = new ArrayList<>();
        ByteBuffer bytes = ByteBuffer.allocate(BareLog.BUFFER_BYTES);
        try {
            while (true) {
                batch.add(waiting.take());
                waiting.drainTo(batch);
                batch.forEach(command -> bytes.put(command.bytes()));
                leader.write(bytes.array(), bytes.position());
                batch.forEach(command -> command.completion().done(null));
                batch.clear();
                bytes.clear();
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            batch.forEach(command -> command.completion().done(e));
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        leader.close();
    }
}
