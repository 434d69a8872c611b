package io.balsa.testrules;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/** Runs a test that has {@link AtThreadLimit} in another JVM. */
final class ThreadLimitExtension implements InvocationInterceptor, ParameterResolver {
    /** The limit does not bind root, so the JVM runs as another user, with access to the build's files. */
    private static final List<String> UNPRIVILEGED = List.of(
            "setpriv",
            "--reuid=65534",
            "--regid=65534",
            "--clear-groups",
            "--inh-caps=+dac_override",
            "--ambient-caps=+dac_override");

    /** Follows the last stack of a thread dump. */
    private static final String END_OF_THREADS = "JNI global refs";

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == ThreadLimit.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return null;
    }

    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws IOException, InterruptedException {
        invocation.skip();
        List<String> command =
                new ArrayList<>(System.getProperty("user.name").equals("root") ? UNPRIVILEGED : List.of());
        requireLimits(command);
        Path directory = Files.createTempDirectory("balsa-thread-limit");
        try {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
            command.addAll(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-ea",
                    "-Xmx512m",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    "-XX:-UsePerfData",
                    "-Xlog:os+thread=off",
                    "-Djava.io.tmpdir=" + directory,
                    ThreadLimit.class.getName(),
                    call.getTargetClass().getName(),
                    call.getExecutable().getName()));
            run(command, directory.resolve("output"));
        } finally {
            try (Stream<Path> files = Files.walk(directory)) {
                files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            }
        }
    }

    private static void requireLimits(List<String> prefix) throws InterruptedException {
        List<String> probe =
                Stream.concat(prefix.stream(), Stream.of("prlimit", "--nproc")).toList();
        boolean works;
        try {
            works = new ProcessBuilder(probe).start().waitFor() == 0;
        } catch (IOException missing) {
            works = false;
        }
        String reason = "limiting a JVM's threads needs Linux, where this must work: " + String.join(" ", probe);
        assertTrue(works || System.getenv("CI") == null, reason);
        assumeTrue(works, reason);
    }

    private static void run(List<String> command, Path output) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        Process jvm = builder.start();
        try {
            boolean hasExited = jvm.waitFor(TestTimeouts.TEST_SECONDS, TimeUnit.SECONDS);
            if (!hasExited) {
                dumpThreads(jvm, output);
            }
            String printed = Files.readString(output);
            assertTrue(hasExited, "the JVM has not exited within " + TestTimeouts.TEST_SECONDS + " s:\n" + printed);
            assumeTrue(jvm.exitValue() != ThreadLimit.SKIPPED, printed);
            assertTrue(jvm.exitValue() == 0, printed);
        } finally {
            jvm.descendants().forEach(ProcessHandle::destroyForcibly);
            jvm.destroyForcibly().waitFor();
        }
    }

    /** Makes the JVM print its threads. Unlike {@code jstack}, the signal needs no new thread there. */
    private static void dumpThreads(Process jvm, Path output) throws IOException, InterruptedException {
        new ProcessBuilder("sh", "-c", "kill -QUIT " + jvm.pid()).start().waitFor();
        long beganNanos = System.nanoTime();
        while (!Files.readString(output).contains(END_OF_THREADS)
                && System.nanoTime() - beganNanos < TestTimeouts.DEFAULT.toNanos()) {
            if (jvm.waitFor(100, TimeUnit.MILLISECONDS)) {
                return;
            }
        }
    }
}
