package io.balsa.server.demo;

import io.balsa.raft.internal.network.proto.Hello;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The network between the nodes of {@link PartitionDemo}, which can fall apart. A relay stands before each node, at the same port of another
 * loopback address. While the network is cut, it loses all bytes between the two parts, as a broken line does: connections seem to stay.
 *
 * <p>Thread-safe.
 */
final class PartitionNetwork implements AutoCloseable {
    /** Linux has the first, macOS the second. */
    private static final List<String> HOSTS = List.of("127.0.0.2", "::1");

    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int MAX_GREETING_BYTES = 64 * 1024;
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
    private static final int BACKLOG = 64;

    private final String host;
    private final List<ServerSocket> listeners = new ArrayList<>();
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private volatile Set<String> cutOff = Set.of();
    private volatile boolean isClosed;

    private PartitionNetwork(String host) {
        this.host = host;
    }

    /**
     * Begins to listen.
     *
     * @param ports of the nodes, by their names
     */
    static PartitionNetwork start(Map<String, Integer> ports) {
        IOException last = null;
        for (String host : HOSTS) {
            PartitionNetwork network = new PartitionNetwork(host);
            try {
                for (int port : ports.values()) {
                    network.listeners.add(new ServerSocket(port, BACKLOG, InetAddress.getByName(host)));
                }
                int i = 0;
                for (Map.Entry<String, Integer> node : ports.entrySet()) {
                    ServerSocket listener = network.listeners.get(i++);
                    begin("accept-" + node.getKey(), () -> network.accept(listener, node.getKey()));
                }
                return network;
            } catch (IOException e) {
                network.close();
                last = e;
            }
        }
        throw new DemoFailure(
                "the demo needs a second loopback address, one of " + HOSTS + ": " + last.getMessage(), last);
    }

    /** Where the other nodes reach a node. */
    String address(int port) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /** Cuts these nodes off from the others. They still reach each other. */
    void cutOff(Set<String> nodes) {
        cutOff = Set.copyOf(nodes);
    }

    /** Ends {@link #cutOff}. Connections that have lost bytes end, and the nodes make new ones. */
    void heal() {
        cutOff = Set.of();
        links.stream().filter(link -> link.hasLost).forEach(Link::close);
    }

    private boolean isCut(String from, String to) {
        Set<String> present = cutOff;
        return present.contains(from) != present.contains(to);
    }

    private static void begin(String name, Runnable work) {
        Thread thread = new Thread(work, "demo-network-" + name);
        thread.setDaemon(true);
        thread.start();
    }

    private void accept(ServerSocket listener, String node) {
        while (!isClosed) {
            try {
                Link link = new Link(listener.accept(), node, listener.getLocalPort());
                links.add(link);
                begin("to-" + node, link::run);
            } catch (IOException e) {
                if (!isClosed) {
                    throw new DemoFailure("the network of the demo has failed: " + e.getMessage(), e);
                }
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        listeners.forEach(PartitionNetwork::closeQuietly);
        links.forEach(Link::close);
    }

    private static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // It is closed all the same.
        }
    }

    /** One connection from a node to another. */
    private final class Link {
        private final Socket near;
        private final Socket far = new Socket();
        private final String to;
        private final int port;
        private volatile boolean hasLost;

        Link(Socket near, String to, int port) {
            this.near = near;
            this.to = to;
            this.port = port;
        }

        void run() {
            try {
                near.setTcpNoDelay(true);
                far.setTcpNoDelay(true);
                byte[] greeting = readGreeting();
                String from = Hello.parseFrom(greeting).getNodeId();
                far.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), CONNECT_TIMEOUT_MILLIS);
                byte[] frame = ByteBuffer.allocate(Integer.BYTES + greeting.length)
                        .putInt(greeting.length)
                        .put(greeting)
                        .array();
                pass(frame, frame.length, far.getOutputStream(), from);
                begin("from-" + to, () -> pump(far, near, from));
                pump(near, far, from);
            } catch (IOException e) {
                // One of the two went away: the other sees the connection end.
                close();
            }
        }

        /** The first message of a connection tells who makes it. */
        private byte[] readGreeting() throws IOException {
            DataInputStream in = new DataInputStream(near.getInputStream());
            int length = in.readInt();
            if (length <= 0 || length > MAX_GREETING_BYTES) {
                throw new IOException("a greeting of " + length + " bytes");
            }
            return in.readNBytes(length);
        }

        private void pump(Socket source, Socket sink, String dialer) {
            byte[] buffer = new byte[BUFFER_BYTES];
            try {
                InputStream in = source.getInputStream();
                OutputStream out = sink.getOutputStream();
                for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                    pass(buffer, count, out, dialer);
                }
            } catch (IOException e) {
                // As when it ends by itself.
            } finally {
                close();
            }
        }

        private void pass(byte[] bytes, int count, OutputStream out, String dialer) throws IOException {
            if (isCut(dialer, to)) {
                hasLost = true;
            } else if (hasLost) {
                throw new IOException("half of a message is worth nothing");
            } else {
                out.write(bytes, 0, count);
            }
        }

        void close() {
            links.remove(this);
            closeQuietly(near);
            closeQuietly(far);
        }
    }
}
