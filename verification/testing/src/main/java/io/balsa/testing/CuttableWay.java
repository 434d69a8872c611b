package io.balsa.testing;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The way from a client to one server. While the client's network is cut, requests and answers are lost without an error, as when a cable is
 * pulled. When it works again, the client learns that the connection broke. While the client's machine stands still, its threads wait here.
 * Thread-safe.
 */
// The future of a server never fails.
@SuppressWarnings("FutureReturnValueIgnored")
final class CuttableWay implements RaftService, AutoCloseable {
    private static final ClientResponse NOT_SENT = new ClientResponse.Unavailable("the network was cut");
    private static final ClientResponse NOT_ANSWERED =
            new ClientResponse.Unknown("the network was cut before the answer");
    /** The client does not repeat a request with this answer. */
    private static final ClientResponse DEAD = new ClientResponse.Invalid("the test has killed this client");

    private final TestMachine machine;
    private final String address;
    private final RaftService server;
    private final Set<Sent> underWay = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    /** A request without an answer. */
    private static final class Sent extends CompletableFuture<ClientResponse> {
        private final boolean isChange;
        private volatile CompletableFuture<ClientResponse> atServer;
        /** What the client learns when the network works again; null while nothing is lost. */
        private volatile ClientResponse loss;

        Sent(boolean isChange) {
            this.isChange = isChange;
        }
    }

    CuttableWay(TestMachine machine, String address, RaftService server) {
        this.machine = machine;
        this.address = address;
        this.server = server;
    }

    String address() {
        return address;
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        boolean isCut = isCutWhenAwake();
        if (machine.isDead()) {
            return CompletableFuture.completedFuture(DEAD);
        }
        Sent sent = new Sent(request instanceof ClientRequest.Propose);
        underWay.add(sent);
        sent.whenComplete((response, failure) -> underWay.remove(sent));
        if (isCut) {
            lose(sent, NOT_SENT);
        } else {
            sent.atServer = server.submit(
                    request instanceof ClientRequest.Read read
                            ? read.watchedBy(read.watcher().whilst(() -> !isCutWhenAwake()))
                            : request);
            sent.atServer.whenComplete((response, failure) -> answered(sent, response));
        }
        return sent;
    }

    private void answered(Sent sent, ClientResponse response) {
        if (isCutWhenAwake()) {
            lose(sent, NOT_ANSWERED);
        } else {
            sent.complete(response);
        }
    }

    /** The clock waits while the machine stands still. */
    private boolean isCutWhenAwake() {
        machine.nanoTime();
        return machine.isCut();
    }

    private void lose(Sent sent, ClientResponse loss) {
        sent.loss = loss;
        if (!machine.isCut()) {
            // Restored meanwhile.
            sent.complete(loss);
        }
    }

    void restored() {
        underWay.stream().filter(sent -> sent.loss != null).forEach(sent -> sent.complete(sent.loss));
    }

    void died() {
        underWay.forEach(sent -> sent.complete(NOT_ANSWERED));
    }

    /** The commands to whose answers the client waits, without those that were lost. */
    Stream<Object> changesUnderWay() {
        return underWay.stream()
                .filter(sent -> sent.isChange && sent.loss == null)
                .map(sent -> sent);
    }

    boolean isClosed() {
        return isClosed;
    }

    boolean isUsed() {
        return !underWay.isEmpty();
    }

    /** Returns when the client has all answers that the server has sent before. The answers of one connection keep their order. */
    void awaitSentAnswers() {
        server.submit(new ClientRequest.Status()).join();
    }

    @Override
    public void takeBack(CompletableFuture<ClientResponse> submitted) {
        if (submitted instanceof Sent sent) {
            if (sent.atServer == null) {
                sent.complete(NOT_SENT);
            } else {
                server.takeBack(sent.atServer);
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        if (server instanceof AutoCloseable closeable) {
            try {
                closeable.close();
            } catch (Exception e) {
                throw new IllegalStateException("the way to " + address + " could not be closed", e);
            }
        }
    }
}
