package io.balsa.raft.internal.node;

import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.port.transport.Transport;
import java.util.ArrayList;
import java.util.List;

/** Reaches no other server, and keeps what was to be sent. */
public class RecordingTransport implements Transport {
    private final List<Message> sent;

    /** What the node gave it. The test may tell it of other servers. */
    public volatile Receiver receiver;

    public RecordingTransport() {
        this(new ArrayList<>());
    }

    public RecordingTransport(List<Message> sent) {
        this.sent = sent;
    }

    @Override
    public void start(Receiver newReceiver) {
        receiver = newReceiver;
    }

    @Override
    public void send(Message message) {
        sent.add(message);
    }

    @Override
    public void close() {
        // Nothing was opened.
    }
}
