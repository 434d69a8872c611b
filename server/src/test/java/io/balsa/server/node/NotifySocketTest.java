package io.balsa.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.jna.Library;
import com.sun.jna.Native;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(value = OS.LINUX, disabledReason = "systemd runs only on Linux")
class NotifySocketTest {
    /** What systemd does. */
    public interface Receiver extends Library {
        int socket(int domain, int type, int protocol);

        int bind(int socket, byte[] address, int length);

        long recv(int socket, byte[] buffer, long length, int flags);

        int close(int socket);
    }

    @TempDir
    private Path directory;

    /** With a path, and with a name of Linux, which is no file. */
    @ParameterizedTest
    @ValueSource(strings = {"/", "@"})
    void sendsToADatagramSocket(String kind) throws IOException {
        String address = kind.equals("/")
                ? directory.resolve("notify").toString()
                : "@balsa-test-" + ProcessHandle.current().pid();
        byte[] name = address.replace('@', '\0').getBytes(StandardCharsets.UTF_8);
        byte[] own = ByteBuffer.allocate(2 + name.length)
                .order(ByteOrder.nativeOrder())
                .putShort((short) 1)
                .put(name)
                .array();
        Receiver system = Native.load("c", Receiver.class);
        int socket = system.socket(1, 2, 0);
        try {
            assertThat(system.bind(socket, own, own.length)).isZero();
            NotifySocket.send(address, "READY=1\nSTATUS=node é");
            byte[] buffer = new byte[100];
            int length = (int) system.recv(socket, buffer, buffer.length, 0);
            assertThat(new String(buffer, 0, length, StandardCharsets.UTF_8)).isEqualTo("READY=1\nSTATUS=node é");
        } finally {
            system.close(socket);
        }
    }

    @ParameterizedTest
    @NullAndEmptySource
    void nothingIsSentWithoutAnAddress(String address) {
        assertThatCode(() -> ServiceManager.ready(address, "node n1")).doesNotThrowAnyException();
    }

    @Test
    void failsIfNothingListens() {
        String address = directory.resolve("missing").toString();
        assertThatThrownBy(() -> NotifySocket.send(address, "READY=1"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("can't send to " + address);
    }
}
