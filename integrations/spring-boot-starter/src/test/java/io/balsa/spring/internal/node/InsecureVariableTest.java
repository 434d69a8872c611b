package io.balsa.spring.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.tls.InsecureMode;
import io.balsa.spring.BalsaProperties;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.env.StandardEnvironment;

/** The node's builder reads the variable of the process, so each case needs a JVM of its own. */
@Tag("slow")
class InsecureVariableTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    false | true | 1 | balsa.insecure is false, but BALSA_INSECURE says the opposite
                    false | false | 0 | the node has started
                    true | true | 0 | the node has started
                    """)
    void thePropertyFalseIsNotOverriddenInSilence(
            String property, String variable, int exitCode, String message, @TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        InsecureVariableTest.class.getName(),
                        "--balsa.node-id=n1",
                        "--balsa.nodes.n1=127.0.0.1:" + LocalPorts.free(),
                        "--balsa.in-memory=true",
                        "--balsa.insecure=" + property)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put(InsecureMode.VARIABLE, variable);
        Process process = builder.start();
        try {
            assertThat(process.waitFor(TestTimeouts.TEST_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
            assertThat(Files.readString(output)).contains(message);
            assertThat(process.exitValue()).isEqualTo(exitCode);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** Starts and stops a node. As in an application, the arguments take precedence over the variables. */
    public static void main(String[] arguments) {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new SimpleCommandLinePropertySource(arguments));
        BalsaProperties properties = Binder.get(environment).bindOrCreate("balsa", BalsaProperties.class);
        EmbeddedNode.start(properties, environment, Optional.empty()).close();
        System.out.println("the node has started");
    }
}
