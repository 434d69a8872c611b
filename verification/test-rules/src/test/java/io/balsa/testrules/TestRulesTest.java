package io.balsa.testrules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Plays tests, and checks what is reported of them. */
class TestRulesTest {
    private static final CapturedOutput OUTPUT = new CapturedOutput();
    private static final PrintStream OUT = new PrintStream(OUTPUT, true, StandardCharsets.UTF_8);

    @Test
    void theOutputOfAFailureIsShownWithThatOfTheSetUp() {
        assertThat(play(OneFails.class))
                .contains(
                        "FAILED: " + OneFails.class.getName()
                                + ", fails(), which had printed:\nset up\nof the failure\n",
                        "AssertionError: on purpose",
                        "-Dbalsa.test.seed=" + TestSeeds.seed(),
                        OneFails.class.getName() + ": 2 run, ",
                        " s, 1 FAILED\n")
                .doesNotContain("of the success");
    }

    @Test
    void aTestWhoseSetUpWasSkippedIsSkipped() {
        assertThat(play(SkippedBeforeEach.class))
                .startsWith(SkippedBeforeEach.class.getName() + ": 1 run, ")
                .endsWith(" s, 1 skipped: there is no server\n")
                .hasLineCount(1);
        assertThat(play(SkippedBeforeAll.class))
                .startsWith(SkippedBeforeAll.class.getName() + ": 1 run, ")
                .endsWith(" s, 1 skipped: there is no server\n")
                .hasLineCount(1);
    }

    @Test
    void aFailureToCloseWhatWasOpenedIsAFailure() {
        assertThat(play(FailsToClose.class)).contains("NullPointerException", "1 FAILED");
    }

    @Test
    void theSeedIsFixedUnlessAnotherIsAskedFor() {
        assertThat(TestSeeds.parse("")).isZero();
        assertThat(TestSeeds.parse("-7")).isEqualTo(-7);
        assertThat(Stream.generate(() -> TestSeeds.parse("fresh")).limit(10).distinct())
                .hasSizeGreaterThan(1);
    }

    @Test
    void onlyTheEndOfALongOutputIsKept() {
        CapturedOutput output = new CapturedOutput();
        output.mark();
        byte[] line = new byte[1 << 20];
        for (int i = 1; i <= 9; i++) {
            line[0] = (byte) i;
            output.write(line, 0, line.length);
        }
        assertThat(output.size()).isLessThanOrEqualTo(4 << 20);
        assertThat(output.toByteArray()[output.size() - line.length]).isEqualTo((byte) 9);
        output.forget();
        assertThat(output.size()).isZero();
    }

    private static String play(Class<?> tests) {
        ByteArrayOutputStream console = new ByteArrayOutputStream();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(tests))
                                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                                .build(),
                        new TestReport(OUTPUT, new PrintStream(console, true, StandardCharsets.UTF_8)));
        return console.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
    }

    static class OneFails {
        @BeforeAll
        static void setUp() {
            OUT.println("set up");
        }

        @Test
        void succeeds() {
            OUT.println("of the success");
        }

        @Test
        @Tag("random")
        void fails() {
            OUT.println("of the failure");
            throw new AssertionError("on purpose");
        }
    }

    static class SkippedBeforeEach {
        private Stream<?> server;

        @BeforeEach
        void open() {
            Assumptions.assumeTrue(server != null, "there is no server");
        }

        @AfterEach
        void close() {
            server.close();
        }

        @Test
        void isNeverReached() {}
    }

    static class SkippedBeforeAll {
        private static Stream<?> server;

        @BeforeAll
        static void open() {
            server = Assumptions.abort("there is no server");
        }

        @AfterAll
        static void close() {
            server.close();
        }

        @Test
        void isNeverReached() {}
    }

    static class FailsToClose {
        private Stream<?> server;

        @AfterEach
        void close() {
            server.close();
        }

        @Test
        void succeeds() {}
    }
}
