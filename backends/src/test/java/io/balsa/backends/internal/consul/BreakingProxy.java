package io.balsa.backends.internal.consul;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/** A proxy on loopback before an agent. It can pass a request on, and then break the connection instead of returning the response. */
public final class BreakingProxy implements AutoCloseable {
    private static final byte[] TOO_MANY =
            "HTTP/1.1 429 Too Many Requests\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"
                    .getBytes(StandardCharsets.US_ASCII);

    /** What the client meets after the break. */
    public enum Then {
        SERVE,
        /** As if the agent had died. */
        REFUSE_CONNECTIONS,
        /** As if the agent were at its limit of connections. */
        REJECT_ONE_REQUEST
    }

    private record Break(String text, Then then) {}

    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final int agentPort;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicReference<Break> planned = new AtomicReference<>();
    private final AtomicBoolean rejectsNext = new AtomicBoolean();
    private final AtomicReference<Break> last = new AtomicReference<>();

    public BreakingProxy(ConsulServer agent) throws IOException {
        agentPort = agent.ports().get(0);
        start(this::accept);
    }

    public String address() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    /** Breaks the connection of the next request that contains a text, once the agent has answered it. */
    public void breakAfter(String text, Then then) {
        planned.set(new Break(text, then));
    }

    public boolean hasBroken() {
        return last.get() != null;
    }

    private interface Work {
        void run() throws IOException;
    }

    private void start(Work work, Socket... closedAfter) {
        threads.execute(() -> {
            try {
                work.run();
            } catch (IOException closed) {
                // By the other direction, or with the proxy.
            }
            for (Socket socket : closedAfter) {
                close(socket);
            }
        });
    }

    private void accept() throws IOException {
        while (true) {
            Socket client = server.accept();
            sockets.add(client);
            if (server.isClosed()) {
                close(client);
                return;
            }
            Socket agent = new Socket(InetAddress.getLoopbackAddress(), agentPort);
            AtomicReference<Break> due = new AtomicReference<>();
            start(() -> passRequests(client, agent, due), client, agent);
            start(() -> passResponses(agent, client, due), client, agent);
        }
    }

    private void passRequests(Socket client, Socket agent, AtomicReference<Break> due) throws IOException {
        InputStream input = client.getInputStream();
        byte[] buffer = new byte[1 << 16];
        for (int count; (count = input.read(buffer)) > 0; ) {
            String text = new String(buffer, 0, count, StandardCharsets.ISO_8859_1);
            if (rejectsNext.get() && text.contains(last.get().text()) && rejectsNext.getAndSet(false)) {
                client.getOutputStream().write(TOO_MANY);
                return;
            }
            Break next = planned.get();
            if (next != null && text.contains(next.text()) && planned.compareAndSet(next, null)) {
                due.set(next);
            }
            agent.getOutputStream().write(buffer, 0, count);
        }
    }

    private void passResponses(Socket agent, Socket client, AtomicReference<Break> due) throws IOException {
        InputStream input = agent.getInputStream();
        byte[] buffer = new byte[1 << 16];
        for (int count; (count = input.read(buffer)) > 0; ) {
            if (due.get() != null) {
                last.set(due.get());
                rejectsNext.set(due.get().then() == Then.REJECT_ONE_REQUEST);
                if (due.get().then() == Then.REFUSE_CONNECTIONS) {
                    close();
                }
                return;
            }
            client.getOutputStream().write(buffer, 0, count);
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        sockets.forEach(BreakingProxy::close);
        threads.shutdown();
    }
}
