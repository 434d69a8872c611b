package io.balsa.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.server.base.LibC;
import java.io.IOException;

/**
 * Tells systemd that the server is ready, if the unit has {@code Type=notify}.
 *
 * <p>This process sends the message itself. systemd looks up the sender when it reads a message. Before version 246, it
 * often found that {@code systemd-notify} had ended, ignored the message, and later killed the server.
 */
public final class ServiceManager {
    private static final Log LOG = Log.of(ServiceManager.class);
    /** The variable in which systemd names its socket. */
    public static final String SOCKET = "NOTIFY_SOCKET";

    private ServiceManager() {}

    /**
     * Sends the message. If that fails, logs it: systemd then stops the server when its time to start is over.
     *
     * @param socket a path, or a name after {@code @}; null or empty if systemd does not wait for the message
     */
    public static void ready(String socket, String status) {
        if (socket == null || socket.isEmpty()) {
            return;
        }
        try {
            LibC.sendDatagram(
                    socket.replaceFirst("^@", "\0").getBytes(UTF_8), ("READY=1\nSTATUS=" + status).getBytes(UTF_8));
        } catch (IOException failure) {
            LOG.warn(
                    "can't tell systemd at {} that this node is ready; use Type=exec in the unit: {}",
                    socket,
                    failure.getMessage());
        }
    }
}
