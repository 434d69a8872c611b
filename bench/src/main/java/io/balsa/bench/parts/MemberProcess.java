package io.balsa.bench.parts;

import io.balsa.bench.balsa.RemoteRaftGroup;
import io.balsa.bench.peer.RemoteSofaJRaft;
import io.balsa.bench.replication.RemoteGroup;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The JVM of one member of a {@link RemoteGroup}. It takes requests of one letter, and stays warm while its member is closed. */
public final class MemberProcess {
    /** Starts the member unless it runs. The response is its role. */
    static final String SERVE = "s";

    /** Stops the member gracefully if it runs. The response is {@link #CLOSED}. */
    static final String CLOSE = "c";

    static final String CLOSED = "closed";

    private MemberProcess() {}

    static RemoteGroup group(String library, List<Integer> ports) {
        return switch (library) {
            case "balsa-group" -> new RemoteRaftGroup(ports);
            case "sofa-jraft" -> new RemoteSofaJRaft(ports);
            default ->
                throw new IllegalArgumentException(
                        "no library is called '" + library + "'; there are balsa-group and sofa-jraft");
        };
    }

    /** Takes the library, the group's directory, the member's index, the port for requests, and the ports of all members. */
    public static void main(String[] arguments) throws Exception {
        RemoteGroup group = group(
                arguments[0], Stream.of(arguments).skip(4).map(Integer::valueOf).toList());
        int index = Integer.parseInt(arguments[2]);
        Path directory = Path.of(arguments[1]);
        try (ServerSocket server =
                new ServerSocket(Integer.parseInt(arguments[3]), 0, InetAddress.getLoopbackAddress())) {
            RemoteGroup.Member member = group.start(index, directory);
            while (true) {
                try (Socket request = server.accept()) {
                    int letter = request.getInputStream().read();
                    if (letter == SERVE.charAt(0) && member == null) {
                        member = group.start(index, directory);
                    } else if (letter == CLOSE.charAt(0) && member != null) {
                        member.gracefulStop().close();
                        member = null;
                    }
                    String response =
                            member == null ? CLOSED : member.role().get().name();
                    request.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
                }
            }
        }
    }
}
