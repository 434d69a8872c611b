package io.balsa.raft.internal.network;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.proto.PeerFrame;
import io.balsa.raft.internal.network.wire.PeerCodec;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;

/** A socket that sends and reads frames of the protocol, valid ones or not. */
public final class RawConnection implements AutoCloseable {
    private static final int MAGIC = 0x42414c53;
    private static final int READ_TIMEOUT_MILLIS = 30_000;

    private final Socket socket;
    private final DataInputStream input;

    public RawConnection(int port) throws IOException {
        this(new Socket(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port));
    }

    public RawConnection(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        input = new DataInputStream(socket.getInputStream());
    }

    public static Hello.Builder peerHello(String cluster, String node, byte[] storeId, byte[] bootId) {
        return hello(Hello.Kind.PEER, cluster)
                .setNodeId(node)
                .setStoreId(ByteString.copyFrom(storeId))
                .setBootId(ByteString.copyFrom(bootId));
    }

    public static Hello.Builder clientHello(String cluster) {
        return hello(Hello.Kind.CLIENT, cluster);
    }

    private static Hello.Builder hello(Hello.Kind kind, String cluster) {
        return Hello.newBuilder()
                .setMagic(MAGIC)
                .setMinVersion(ProtocolVersions.CURRENT.min())
                .setMaxVersion(ProtocolVersions.CURRENT.max())
                .setKind(kind)
                .setClusterId(cluster);
    }

    public void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        socket.getOutputStream().flush();
    }

    /** Whether a write fails since the other side has closed the connection. */
    public boolean refuses(byte[] written) {
        try {
            write(written);
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    public void writeFrame(byte[] content) throws IOException {
        write(ByteBuffer.allocate(4 + content.length)
                .putInt(content.length)
                .put(content)
                .array());
    }

    public void writeFrame(MessageLite message) throws IOException {
        writeFrame(message.toByteArray());
    }

    public void writeMessage(String group, Message message) throws IOException {
        writeFrame(PeerFrame.parseFrom(PeerCodec.encode(message)).toBuilder()
                .setGroup(group)
                .build());
    }

    /** Whether bytes have arrived. */
    public boolean hasArrived() throws IOException {
        return input.available() > 0;
    }

    public <T> T readFrame(Parser<T> parser) throws IOException {
        byte[] content = new byte[input.readInt()];
        input.readFully(content);
        return parser.parseFrom(content);
    }

    /** Sends a Hello and returns the answer. */
    public HelloReply greet(Hello.Builder hello) throws IOException {
        writeFrame(hello.build());
        return readFrame(HelloReply.parser());
    }

    /** Reads until the other side closes; fails if it does not. */
    public void awaitClosed() throws IOException {
        byte[] unread = new byte[64 << 10];
        boolean open = true;
        while (open) {
            open = hasMore(unread);
        }
    }

    private boolean hasMore(byte[] unread) throws IOException {
        try {
            return input.read(unread) >= 0;
        } catch (SocketTimeoutException e) {
            throw new AssertionError("the connection is still open", e);
        } catch (SocketException e) {
            // A reset: the other side closed before it had read everything.
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
