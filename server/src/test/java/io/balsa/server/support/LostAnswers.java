package io.balsa.server.support;

import io.balsa.raft.internal.assembly.LocalPorts;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * Stands between clients and the client port of a node. It forwards requests and the greeting of the node. At the first answer after that, it
 * runs a task and ends the connection, so that the answer is lost.
 */
public final class LostAnswers implements AutoCloseable {
    private final ServerSocket listener;
    private final int nodePort;
    private final Runnable atAnswer;

    /** @param atAnswer runs after the node has answered, and before the client notices the end of its connection */
    public LostAnswers(int nodePort, Runnable atAnswer) throws IOException {
        this.nodePort = nodePort;
        this.atAnswer = atAnswer;
        listener = new ServerSocket(LocalPorts.free(), 16, InetAddress.getLoopbackAddress());
        begin(this::accept);
    }

    private static void begin(Runnable work) {
        Thread thread = new Thread(work, "lost-answers");
        thread.setDaemon(true);
        thread.start();
    }

    /** Where clients connect. */
    public String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                begin(() -> serve(client));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void serve(Socket client) {
        try (client;
                Socket node = new Socket(InetAddress.getLoopbackAddress(), nodePort)) {
            begin(() -> forward(client, node));
            DataInputStream answers = new DataInputStream(node.getInputStream());
            int length = answers.readInt();
            byte[] greeting = answers.readNBytes(length);
            client.getOutputStream().write(new byte[] {
                (byte) (length >>> 24), (byte) (length >>> 16), (byte) (length >>> 8), (byte) length
            });
            client.getOutputStream().write(greeting);
            if (answers.read() >= 0) {
                atAnswer.run();
            }
        } catch (IOException ended) {
            // One side has ended the connection.
        }
    }

    private static void forward(Socket client, Socket node) {
        try {
            InputStream requests = client.getInputStream();
            requests.transferTo(node.getOutputStream());
            node.close();
        } catch (IOException ended) {
            // The other direction has ended the connection.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
