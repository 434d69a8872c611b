package io.balsa.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary.Failure;

/** Does what {@code docs/reference/testing.md} says, with the code that stands there. */
@Tag("slow")
@Tag("full")
class TestingDocumentTest {
    private static final Path ROOT = Path.of("..", "..");

    @TempDir
    private Path directory;

    /** The examples in Java, in their order. */
    private static List<String> examples() throws IOException {
        return Stream.of(Files.readString(ROOT.resolve("docs/reference/testing.md"))
                        .split("```"))
                .filter(block -> block.startsWith("java\n"))
                .map(block -> block.substring("java\n".length()))
                .toList();
    }

    /** The failures of {@code NightlyJobTest}, which this compiles with the job. */
    private List<Failure> failures(String job, String test) throws Exception {
        Path classes = Files.createTempDirectory(directory, "classes");
        Path jobFile = Files.writeString(directory.resolve("NightlyJob.java"), job);
        Path testFile = Files.writeString(directory.resolve("NightlyJobTest.java"), test);
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-d", classes.toString(), jobFile.toString(), testFile.toString()))
                .as("javac")
                .isZero();
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(selectClass(loader.loadClass("NightlyJobTest")))
                                    .build(),
                            listener);
        }
        assertThat(listener.getSummary().getTestsStartedCount()).isEqualTo(1);
        return listener.getSummary().getFailures();
    }

    @Test
    void theTestFindsTheBugAndTheFenceMendsIt() throws Exception {
        String job = examples().get(0);
        String test = examples().get(1);
        String change = examples().get(2);
        assertThat(failures(job, test)).singleElement().satisfies(failure -> assertThat(failure.getException())
                .hasMessageContaining("expected: <20.00 > but was: <20.00 20.00 >"));

        String method = "    private void write(";
        String mended = change.substring(0, change.indexOf(method)) // more imports
                + job.substring(0, job.indexOf(method))
                + change.substring(change.indexOf(method))
                + "}\n";
        assertThat(failures(mended, test)).isEmpty();
    }

    @Test
    void theOtherExamplesStandInTestsThatRun() throws IOException {
        String sources = withoutSpace(Files.readString(
                        ROOT.resolve("examples/mistakes/src/test/java/io/balsa/mistakes/ClockInApplyTest.java"))
                + Files.readString(ROOT.resolve(
                        "verification/simulation/src/test/java/io/balsa/simulation/state/TypedSimulationTest.java"))
                + Files.readString(ROOT.resolve(
                        "verification/contracts/src/test/java/io/balsa/contracts/NativeLockContractTest.java"))
                + Files.readString(ROOT.resolve(
                        "integrations/spring-boot-starter/src/test/java/io/balsa/spring/ApplicationFaultsTest.java")));
        assertThat(examples().subList(3, examples().size())).isNotEmpty().allSatisfy(example -> assertThat(sources)
                .contains(withoutSpace(example)));
    }

    private static String withoutSpace(String text) {
        return text.replaceAll("\\s+", "");
    }
}
