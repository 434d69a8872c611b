package io.balsa.server.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jna.Library;
import com.sun.jna.Native;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;

/** Receives notices as systemd does. It uses JNA, so that it shares no code with the sender. */
public final class SystemdSocket implements AutoCloseable {
    private static final int AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int MSG_DONTWAIT = 0x40;

    /** The functions of the C library. */
    public interface Receiver extends Library {
        int socket(int domain, int type, int protocol);

        int bind(int socket, byte[] address, int length);

        long recv(int socket, byte[] buffer, long length, int flags);

        int close(int socket);
    }

    private final Receiver system = Native.load("c", Receiver.class);
    private final int socket = system.socket(AF_UNIX, SOCK_DGRAM, 0);

    /** Listens at a path, or at a name after {@code @}. */
    public SystemdSocket(String address) {
        byte[] name = address.replace('@', '\0').getBytes(UTF_8);
        byte[] own = ByteBuffer.allocate(Short.BYTES + name.length)
                .order(ByteOrder.nativeOrder())
                .putShort((short) AF_UNIX)
                .put(name)
                .array();
        assertThat(system.bind(socket, own, own.length)).isZero();
    }

    /** The next notice, if one has arrived. */
    public Optional<String> poll() {
        byte[] buffer = new byte[1024];
        int length = (int) system.recv(socket, buffer, buffer.length, MSG_DONTWAIT);
        return length < 0 ? Optional.empty() : Optional.of(new String(buffer, 0, length, UTF_8));
    }

    @Override
    public void close() {
        system.close(socket);
    }
}
