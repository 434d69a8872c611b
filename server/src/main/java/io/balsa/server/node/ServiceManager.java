package io.balsa.server.node;

import io.balsa.raft.internal.base.logging.Log;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Tells systemd that the server is ready, if the unit has {@code Type=notify}.
 *
 * <p>This process sends the message itself. systemd looks up the sender when it reads a message. Before version 246, it often found that
 * {@code systemd-notify} had ended, ignored the message, and later killed the server. That command is used only where Java may load no
 * native code, such as with a {@code /tmp} without programs. The unit then needs {@code NotifyAccess=all}.
 */
public final class ServiceManager {
    private static final Log LOG = Log.of(ServiceManager.class);
    /** The variable in which systemd names its socket. */
    public static final String SOCKET = "NOTIFY_SOCKET";

    private static final long TIMEOUT_SECONDS = 10;

    private ServiceManager() {}

    /**
     * Sends the message. If that fails, logs it: systemd then stops the server when its time to start is over.
     *
     * @param socket null or empty if systemd does not wait for the message
     */
    public static void ready(String socket, String status) throws InterruptedException {
        if (socket == null || socket.isEmpty()) {
            return;
        }
        try {
            NotifySocket.send(socket, "READY=1\nSTATUS=" + status);
        } catch (IOException | RuntimeException failure) {
            LOG.debug("systemd-notify sends the notice instead", failure);
            sendByCommand(status);
        }
    }

    private static void sendByCommand(String status) throws InterruptedException {
        try {
            Process notice = new ProcessBuilder("systemd-notify", "--ready", "--status=" + status)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (!notice.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                notice.destroyForcibly();
                LOG.warn("systemd-notify does not end, so systemd may not know that this node is ready");
            } else if (notice.exitValue() != 0) {
                LOG.warn(
                        "systemd-notify ended with code {}, so systemd may not know that this node is ready. The unit needs"
                                + " NotifyAccess=all, or Type=exec",
                        notice.exitValue());
            }
        } catch (IOException missing) {
            LOG.warn("can't tell systemd that this node is ready; use Type=exec in the unit: {}", missing.getMessage());
        }
    }
}
