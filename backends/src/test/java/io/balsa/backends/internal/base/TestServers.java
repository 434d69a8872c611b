package io.balsa.backends.internal.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Servers of other products that tests start: their programs, and ports for them. */
public final class TestServers {
    private TestServers() {}

    /**
     * The path of an installed program. If it is missing, the test is skipped with the reason. In continuous integration
     * (environment variable {@code CI}), the test fails, because all programs must be installed there.
     */
    public static Path require(String program) {
        Optional<Path> found = find(program);
        String reason = program + " is not installed; scripts/install-test-servers installs it";
        if (System.getenv("CI") != null) {
            assertThat(found).as(reason).isPresent();
        }
        assumeTrue(found.isPresent(), reason);
        return found.orElseThrow();
    }

    private static Optional<Path> find(String program) {
        String path = System.getenv().getOrDefault("PATH", "");
        return Stream.concat(Stream.of(path.split(":")), Stream.of("/usr/sbin", "/usr/local/sbin"))
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** A port on loopback that refuses connections, and that no other process gets until this is closed. */
    public static Socket refusing() throws IOException {
        Socket bound = new Socket();
        bound.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return bound;
    }
}
