package io.balsa.raft.network;

import io.balsa.raft.adapter.HostAndPort;
import io.balsa.raft.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.DaemonThreads;
import io.balsa.raft.proto.HelloReply;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Sends the first requests of a short command to one server, each over a plain socket and on a thread of its own. To load and start Netty takes a
 * fifth of the time of such a command.
 *
 * <p>It knows only the usual case. A service over Netty gets each request that could not be sent, and finds out why. It also gets all requests
 * after the first few, since it keeps its connection. Thread-safe.
 */
final class PlainRaftService implements RaftConnection {
    private static final int MOST_REQUESTS = 3;

    private final HostAndPort address;
    private final ClientCluster cluster;
    private final ServiceConnectionLimits limits;
    private final int patienceMillis;
    private final Supplier<RaftConnection> connectorOverNetty;
    private final AtomicInteger requests = new AtomicInteger();
    // Guarded by this.
    private RaftConnection overNetty;

    /**
     * @param patienceMillis how long the server may take to accept a connection, and to answer the handshake
     * @param connectorOverNetty makes the service for all other cases; called at most once
     */
    PlainRaftService(
            HostAndPort address,
            ClientCluster cluster,
            ServiceConnectionLimits limits,
            int patienceMillis,
            Supplier<RaftConnection> connectorOverNetty) {
        this.address = address;
        this.cluster = cluster;
        this.limits = limits;
        this.patienceMillis = patienceMillis;
        this.connectorOverNetty = connectorOverNetty;
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        boolean isWatched = request instanceof ClientRequest.Read read && read.isWatched();
        if (isWatched || requests.incrementAndGet() > MOST_REQUESTS) {
            return overNetty().submit(request);
        }
        Attempt attempt = new Attempt(request);
        DaemonThreads.create("balsa-request", attempt::run).start();
        return attempt;
    }

    @Override
    public void takeBack(CompletableFuture<ClientResponse> submitted) {
        if (submitted instanceof Attempt attempt) {
            attempt.takeBack();
        } else {
            overNetty().takeBack(submitted);
        }
    }

    private synchronized RaftConnection overNetty() {
        if (overNetty == null) {
            overNetty = connectorOverNetty.get();
        }
        return overNetty;
    }

    /** Plain requests go on until their timeout, on threads that do not keep the process running. */
    @Override
    public void close() {
        RaftConnection open;
        synchronized (this) {
            open = overNetty;
        }
        if (open != null) {
            open.close();
        }
    }

    /** A request on its way, and the future of its response. */
    private final class Attempt extends CompletableFuture<ClientResponse> {
        private final ClientRequest request;
        // Guarded by this, and written by the thread of the attempt only.
        private boolean isSent;
        // Guarded by this.
        private boolean isTakenBack;
        /** The future of Netty's service, if it has the request. */
        private CompletableFuture<ClientResponse> atNetty;

        Attempt(ClientRequest request) {
            this.request = request;
        }

        void run() {
            try (Socket socket = new Socket(Proxy.NO_PROXY)) {
                byte[] frame = ClientCodec.encode(1, request);
                FrameChecks.require(frame.length <= limits.maxFrameBytes(), "a request that is too large");
                DataInputStream input = connect(socket);
                if (!markSent()) {
                    return;
                }
                socket.setSoTimeout((int) Math.min(Integer.MAX_VALUE, limits.requestTimeoutMillis()));
                write(socket, frame);
                ClientResponse response = ClientCodec.decodeResponse(read(input, limits.maxFrameBytes()));
                // An older server says its status to a request that it does not know.
                if (!(request instanceof ClientRequest.ForPart && response instanceof ClientResponse.Status)) {
                    complete(response);
                    return;
                }
            } catch (SocketTimeoutException failure) {
                endIfSent("no answer within " + limits.requestTimeoutMillis() + " ms");
            } catch (IOException | RuntimeException failure) {
                endIfSent("the connection was lost");
            }
            if (!isDone()) {
                passToNetty();
            }
        }

        /** Ends the request if it may have been applied. */
        private void endIfSent(String reason) {
            if (isSent && request.isChange()) {
                complete(new ClientResponse.Unknown(address + ": " + reason));
            }
        }

        private synchronized boolean markSent() {
            isSent = !isTakenBack;
            return isSent;
        }

        private void passToNetty() {
            requests.set(MOST_REQUESTS);
            CompletableFuture<ClientResponse> response;
            synchronized (this) {
                if (isTakenBack) {
                    return;
                }
                try {
                    atNetty = overNetty().submit(request);
                } catch (IllegalStateException closed) {
                    atNetty = CompletableFuture.completedFuture(notSent(closed.getMessage()));
                }
                response = atNetty;
            }
            CompletableFuture<?> unused = response.thenAccept(this::complete);
        }

        void takeBack() {
            CompletableFuture<ClientResponse> response;
            synchronized (this) {
                response = atNetty;
                isTakenBack = !isSent && atNetty == null;
                if (isTakenBack) {
                    complete(notSent("not connected yet"));
                }
            }
            if (response != null) {
                overNetty().takeBack(response);
                if (response.isDone()) {
                    complete(response.join());
                }
            }
        }

        private ClientResponse notSent(String reason) {
            return new ClientResponse.Unavailable(address + ": " + reason);
        }
    }

    // ---- the protocol ----------------------------------------------------------------------------------------------

    private DataInputStream connect(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(patienceMillis);
        socket.connect(new InetSocketAddress(address.host(), address.port()), patienceMillis);
        ProtocolVersions versions = ProtocolVersions.CURRENT;
        write(
                socket,
                Handshake.clientHello(cluster.wantedId(), "", Optional.empty(), versions)
                        .toByteArray());
        DataInputStream input = new DataInputStream(socket.getInputStream());
        HelloReply reply = Frames.parse(HelloReply.parser(), read(input, Handshake.MAX_FRAME_BYTES));
        FrameChecks.require(reply.getVerdict() == HelloReply.Verdict.WELCOME, "a refusal");
        FrameChecks.require(
                cluster.objection(address, Handshake.readWelcome(reply, versions))
                        .isEmpty(),
                "the welcome of another cluster");
        return input;
    }

    private static void write(Socket socket, byte[] content) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(FrameDecoder.LENGTH_BYTES + content.length)
                        .putInt(content.length)
                        .put(content)
                        .array());
    }

    private static byte[] read(DataInputStream input, int maxBytes) throws IOException {
        int length = input.readInt();
        FrameChecks.require(length >= 0 && length <= maxBytes, "a frame of a wrong length");
        byte[] content = new byte[length];
        input.readFully(content);
        return content;
    }
}
