package io.balsa.server.direct;

import io.balsa.raft.adapter.HostAndPort;
import io.balsa.raft.proto.ClientRequestFrame;
import io.balsa.raft.proto.Hello;
import io.balsa.raft.proto.HelloReply;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;

/** A blocking connection to a node, without TLS and without a user. Only {@link #close} may be called by another thread. */
final class DirectConnection implements AutoCloseable {
    /** See {@code handshake.proto}. */
    private static final int MAGIC = 0x42414c53;

    private static final int OLDEST_VERSION = 1;
    private static final int NEWEST_VERSION = 2;
    private static final int MAX_FRAME_BYTES = 4 << 20;

    private final Socket socket = new Socket(Proxy.NO_PROXY);
    private long requests;

    /**
     * Connects, and makes the handshake.
     *
     * @param patienceMillis how long the node may take to accept the connection, and for each answer
     * @return the id of the node's cluster
     */
    String open(HostAndPort address, int patienceMillis) throws IOException {
        socket.connect(new InetSocketAddress(address.host(), address.port()), patienceMillis);
        socket.setSoTimeout(patienceMillis);
        Fields reply = exchange(new FieldWriter()
                .fixed32(Hello.MAGIC_FIELD_NUMBER, MAGIC)
                .number(Hello.MIN_VERSION_FIELD_NUMBER, OLDEST_VERSION)
                .number(Hello.MAX_VERSION_FIELD_NUMBER, NEWEST_VERSION)
                .number(Hello.KIND_FIELD_NUMBER, Hello.Kind.CLIENT_VALUE));
        if (reply.number(HelloReply.VERDICT_FIELD_NUMBER) != HelloReply.Verdict.WELCOME_VALUE) {
            throw new IOException("a refusal");
        }
        return reply.text(HelloReply.CLUSTER_ID_FIELD_NUMBER);
    }

    /**
     * Sends a request, and waits for its {@code ClientResponseFrame}.
     *
     * @param field that of the request in a {@code ClientRequestFrame}
     */
    Fields ask(int field, FieldWriter request) throws IOException {
        FieldWriter frame = new FieldWriter().number(ClientRequestFrame.CORRELATION_ID_FIELD_NUMBER, ++requests);
        if (field == ClientRequestFrame.FOR_PART_FIELD_NUMBER) {
            // What an older node answers instead.
            frame.message(ClientRequestFrame.STATUS_FIELD_NUMBER, new FieldWriter());
        }
        return exchange(frame.message(field, request));
    }

    private Fields exchange(FieldWriter message) throws IOException {
        byte[] frame = message.toBytes();
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + frame.length)
                        .putInt(frame.length)
                        .put(frame)
                        .array());
        DataInputStream input = new DataInputStream(socket.getInputStream());
        int length = input.readInt();
        if (length < 0 || length > MAX_FRAME_BYTES) {
            throw new IOException("a frame of a wrong length");
        }
        byte[] content = new byte[length];
        input.readFully(content);
        return new Fields(content);
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException ignored) {
            // The socket is closed all the same.
        }
    }
}
