package balsa.program;

import io.balsa.statemachine.node.CoordinationNode;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;

/** Prints the exception of a node whose port or directory is in use. Its arguments are a directory and two free ports. */
public final class Failures {
    private Failures() {}

    public static void main(String[] arguments) throws Exception {
        Path data = Path.of(arguments[0]);
        int port = Integer.parseInt(arguments[1]);
        try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            expectFailure(node(taken.getLocalPort(), data.resolve("another")));
        }
        try (CoordinationNode first = node(port, data).start()) {
            expectFailure(node(Integer.parseInt(arguments[2]), data));
            System.out.println(first.halted().isDone() ? "halted" : "unharmed");
        }
    }

    private static CoordinationNode.Builder node(int port, Path directory) {
        return CoordinationNode.builder("n1").member("n1", "127.0.0.1:" + port).dataDirectory(directory);
    }

    private static void expectFailure(CoordinationNode.Builder description) {
        try (CoordinationNode node = description.start()) {
            System.out.println("started " + node.id());
        } catch (RuntimeException e) {
            System.out.println(e.getMessage());
        }
    }
}
