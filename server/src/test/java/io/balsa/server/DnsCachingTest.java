package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class DnsCachingTest {
    @TempDir
    private Path directory;

    /** Runs a command, and records the times that the JDK has derived from all its properties. */
    public static final class CachePolicyProbe {
        private CachePolicyProbe() {}

        public static void main(String[] arguments) throws Exception {
            int exitCode = Balsa.runProcess(arguments);
            Class<?> policy = Class.forName("sun.net.InetAddressCachePolicy");
            Files.writeString(
                    Path.of("seconds"),
                    policy.getMethod("get").invoke(null) + " "
                            + policy.getMethod("getNegative").invoke(null));
            System.exit(exitCode);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "serve,  ,                                   '',                                  1 1",
        "serve,  -Dsun.net.inetaddr.ttl=7,           '',                                  7 1",
        "serve,  -Dsun.net.inetaddr.negative.ttl=10, '',                                  1 10",
        "serve,  ,                                   networkaddress.cache.ttl=60,         60 1",
        "serve,  ,                                   networkaddress.cache.negative.ttl=0, 1 0",
        "status, ,                                   '',                                  30 10",
    })
    void aServerCachesNamesBrieflyUnlessTheOperatorHasChosenATime(
            String command, String option, String securityProperty, String seconds) throws IOException {
        List<String> options = new ArrayList<>(List.of(
                "--add-exports=java.base/sun.net=ALL-UNNAMED",
                "-Djava.security.properties=" + Files.writeString(directory.resolve("security"), securityProperty)));
        if (option != null) {
            options.add(option);
        }
        try (JarProcess process =
                JarProcess.startClass(directory, options, CachePolicyProbe.class, List.of(command, "--help"))) {
            assertThat(process.awaitEnd().exitCode()).as("%s", process).isZero();
        }
        assertThat(directory.resolve("seconds")).hasContent(seconds);
    }
}
