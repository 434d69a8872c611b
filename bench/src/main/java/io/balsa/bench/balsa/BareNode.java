package io.balsa.bench.balsa;

import io.balsa.bench.cluster.ServerProcess;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Only the disk and the network of replication, on one thread: a node sends a message to its peers, syncs it, and waits for one
 * acknowledgement. Each peer is such a node in a JVM of its own.
 */
public final class BareNode implements AutoCloseable {
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final Selector peers = Selector.open();
    private final ByteBuffer message = ByteBuffer.allocateDirect(Integer.BYTES + BareLog.BUFFER_BYTES);
    private final Path directory;
    private BareLog log;
    private long sent;

    /** @param syncs false for a client, or to measure only the network */
    public BareNode(Path directory, boolean syncs) throws IOException {
        this.directory = Files.createDirectories(directory);
        parts.push(peers);
        if (syncs) {
            log = new BareLog(directory.resolve("log"));
            parts.push(log);
        }
    }

    /** Starts peers, each with that many followers of its own. They exit with this node. */
    public BareNode withPeers(int count, boolean sync, int followers) throws IOException {
        try (ServerSocketChannel server =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            server.socket().setSoTimeout(120_000);
            for (int i = 0; i < count; i++) {
                String arguments = server.socket().getLocalPort() + " " + sync + " " + followers;
                List<String> command = ServerProcess.java(BareNode.class.getName(), directory + "/" + i, arguments);
                parts.push(ServerProcess.start(command, directory.resolve(i + ".log")));
                SocketChannel peer = server.socket().accept().getChannel();
                parts.push(peer);
                peer.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
                peer.register(peers, SelectionKey.OP_READ, 0L);
            }
        }
        return this;
    }

    /** Runs a peer. It acknowledges each message with one byte. */
    public static void main(String[] arguments) throws IOException {
        String[] values = arguments[1].split(" ", -1);
        try (BareNode node = new BareNode(Path.of(arguments[0]), Boolean.parseBoolean(values[1]))
                        .withPeers(Integer.parseInt(values[2]), true, 0);
                Socket sender = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(values[0]))) {
            sender.setTcpNoDelay(true);
            DataInputStream input = new DataInputStream(new BufferedInputStream(sender.getInputStream()));
            byte[] bytes = new byte[BareLog.BUFFER_BYTES];
            while (true) {
                node.write(bytes, input.readNBytes(bytes, 0, input.readInt()));
                sender.getOutputStream().write(1);
            }
        }
    }

    /** Returns when this node and one of its peers have the bytes, of which there are 1 MiB at most. */
    public void write(byte[] bytes, int length) throws IOException {
        message.clear().putInt(length).put(bytes, 0, length).flip();
        for (SelectionKey peer : peers.keys()) {
            for (message.rewind(); message.hasRemaining(); ) {
                ((SocketChannel) peer.channel()).write(message);
            }
        }
        sent++;
        if (log != null) {
            log.sync(bytes, length);
        }
        boolean isAcknowledged = peers.keys().isEmpty();
        while (!isAcknowledged) {
            peers.select();
            for (SelectionKey peer : peers.selectedKeys()) {
                int count = ((SocketChannel) peer.channel()).read(message.clear());
                if (count < 0) {
                    throw new EOFException("a peer has exited");
                }
                peer.attach((Long) peer.attachment() + count);
                isAcknowledged |= peer.attachment().equals(sent);
            }
            peers.selectedKeys().clear();
        }
    }

    @Override
    public void close() {
        BalsaGroup.close(parts);
    }
}
