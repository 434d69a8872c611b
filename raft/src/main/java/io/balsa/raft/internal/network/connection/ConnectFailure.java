package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.wire.Frames;
import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Explains to users why a connection failed. */
public final class ConnectFailure {
    private ConnectFailure() {}

    /** The operating system or the network reported the failure. */
    public static String of(Throwable cause, long timeoutMillis) {
        String message = Sockets.reasonOf(cause);
        if (cause instanceof ConnectTimeoutException) {
            return "no answer within " + inWords(timeoutMillis);
        } else if (cause instanceof NoRouteToHostException) {
            return "no route to this host";
        } else if (cause instanceof ConnectException
                && message.toLowerCase(Locale.ROOT).contains("refused")) {
            return "connection refused";
        }
        return message;
    }

    public static String ofUnknownHost(String host) {
        return "no such host: " + host;
    }

    /**
     * The other server refused the connection.
     *
     * @param text the reason that it gave, without control characters
     */
    public static String ofRefusal(HelloReply reply, String text) {
        return reply.getVerdict() == HelloReply.Verdict.WRONG_CLUSTER
                ? "it belongs to another cluster, '" + Frames.printable(reply.getClusterId()) + "'"
                : "it refuses this node: " + text;
    }

    private static String inWords(long millis) {
        return millis % 1000 == 0 ? TimeUnit.MILLISECONDS.toSeconds(millis) + " s" : millis + " ms";
    }
}
