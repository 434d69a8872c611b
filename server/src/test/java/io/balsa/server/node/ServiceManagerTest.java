package io.balsa.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.server.base.LibC;
import io.balsa.server.support.SystemdSocket;
import java.io.IOException;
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
class ServiceManagerTest {
    @TempDir
    private Path directory;

    /** With a path, and with a name of Linux, which is no file. */
    @ParameterizedTest
    @ValueSource(strings = {"/", "@"})
    void sendsToADatagramSocket(String kind) {
        String address = kind.equals("/")
                ? directory.resolve("notify").toString()
                : "@balsa-test-" + ProcessHandle.current().pid();
        try (SystemdSocket systemd = new SystemdSocket(address)) {
            ServiceManager.ready(address, "node é");
            assertThat(systemd.poll()).hasValue("READY=1\nSTATUS=node é");
        }
    }

    @ParameterizedTest
    @NullAndEmptySource
    void nothingIsSentWithoutAnAddress(String address) {
        assertThatCode(() -> ServiceManager.ready(address, "node n1")).doesNotThrowAnyException();
    }

    @Test
    void theNodeRunsOnIfNothingListens() {
        String address = directory.resolve("missing").toString();
        assertThatThrownBy(() -> LibC.sendDatagram(address.getBytes(StandardCharsets.UTF_8), new byte[1]))
                .isInstanceOf(IOException.class)
                .hasMessage("sendto failed with errno 2");
        assertThatCode(() -> ServiceManager.ready(address, "node n1")).doesNotThrowAnyException();
    }
}
