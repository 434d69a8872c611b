package io.balsa.server.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.testrules.TestTimeouts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** A process {@code java -jar balsa.jar …}, with its output. */
public final class JarProcess implements AutoCloseable {
    /** The longest wait of a test. It is long, since the machine may be busy, and no test asserts a time. */
    public static final Duration PATIENCE = TestTimeouts.DEFAULT.multipliedBy(3);

    private static final AtomicInteger COUNT = new AtomicInteger();

    private final List<String> arguments;
    private final Process process;
    private final Path out;
    private final Path err;

    private JarProcess(List<String> arguments, Process process, Path out, Path err) {
        this.arguments = arguments;
        this.process = process;
        this.out = out;
        this.err = err;
    }

    /** The built jar. It exists from the phase {@code package} on. */
    public static Path jar() {
        return Path.of(System.getProperty("balsa.jar", "target/balsa.jar")).toAbsolutePath();
    }

    /** The java command that runs these tests. */
    public static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /**
     * Starts a process.
     *
     * @param directory the working directory, which also gets the output
     */
    public static JarProcess start(Path directory, List<String> arguments) {
        return start(directory, Map.of(), arguments);
    }

    /** Starts a process with variables added to its environment. */
    public static JarProcess start(Path directory, Map<String, String> environment, List<String> arguments) {
        return start(directory, environment, List.of(), arguments);
    }

    /**
     * Starts a process by another command. That command must replace itself with the JVM, so that signals and waits concern the
     * JVM.
     *
     * @param wrapper the command and its own arguments, for example of {@code nsenter}; none: the JVM itself
     */
    public static JarProcess start(
            Path directory, Map<String, String> environment, List<String> wrapper, List<String> arguments) {
        return start(directory, environment, wrapper, ClassArchive.flags(), arguments);
    }

    /** Starts a process whose JVM gets further flags. */
    static JarProcess start(
            Path directory,
            Map<String, String> environment,
            List<String> wrapper,
            List<String> flags,
            List<String> arguments) {
        List<String> program = new ArrayList<>(flags);
        program.addAll(List.of("-jar", jar().toString()));
        return startProgram(directory, environment, wrapper, program, arguments);
    }

    /**
     * Starts another program than the built jar, such as a released version.
     *
     * @param program the arguments of the JVM that name the program
     */
    public static JarProcess startProgram(
            Path directory,
            Map<String, String> environment,
            List<String> wrapper,
            List<String> program,
            List<String> arguments) {
        JarProcess process = launch(directory, environment, wrapper, program, arguments);
        process.closeInput();
        return process;
    }

    /** Starts a class from the directory {@code classes}, with the built jar. Its standard input stays open until {@link #closeInput}. */
    public static JarProcess startWithOpenInput(Path directory, Path classes, String main, List<String> arguments) {
        return launch(
                directory, Map.of(), List.of(), List.of("-cp", jar() + File.pathSeparator + classes, main), arguments);
    }

    /** Starts {@code java} with these arguments. Its standard input stays open for {@link #type}. */
    public static JarProcess startJava(Path directory, List<String> arguments) {
        return launch(directory, Map.of(), List.of(), List.of(), arguments);
    }

    private static JarProcess launch(
            Path directory,
            Map<String, String> environment,
            List<String> wrapper,
            List<String> program,
            List<String> arguments) {
        int number = COUNT.incrementAndGet();
        Path out = directory.resolve("process-" + number + ".out");
        Path err = directory.resolve("process-" + number + ".err");
        List<String> command = new ArrayList<>(InterruptSignal.wrapper());
        command.addAll(wrapper);
        command.addAll(List.of(java(), "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(program);
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().remove("BALSA_CLUSTER");
        builder.environment().remove("BALSA_LOG_LEVEL");
        builder.environment().putAll(environment);
        try {
            return new JarProcess(List.copyOf(arguments), builder.start(), out, err);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a program of the tests, such as a client that the test kills. */
    public static JarProcess startClass(Path directory, Class<?> main, List<String> arguments) {
        return startClass(directory, List.of(), main, arguments);
    }

    /** Like the other method, with options for its JVM. */
    public static JarProcess startClass(Path directory, List<String> options, Class<?> main, List<String> arguments) {
        List<String> program = new ArrayList<>(options);
        program.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        return startProgram(directory, Map.of(), List.of(), program, arguments);
    }

    /** Starts a single-file Java program with only the built jar on its class path. */
    public static JarProcess startSource(Path directory, Path source) {
        return startProgram(
                directory, Map.of(), List.of(), List.of("-cp", jar().toString(), source.toString()), List.of());
    }

    /** Runs a process to its end. */
    public static Cli.Result run(Path directory, String... arguments) {
        try (JarProcess process = start(directory, List.of(arguments))) {
            return process.awaitEnd();
        }
    }

    /** Writes a line to standard input. */
    public void type(String line) throws IOException {
        process.outputWriter().append(line).append('\n').flush();
    }

    public void closeInput() {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** The output on standard output so far. */
    public String out() {
        return read(out);
    }

    /** The output on standard error so far. */
    public String err() {
        return read(err);
    }

    /** Waits for a line on standard output, and returns it. */
    public String awaitLine(Predicate<String> isIt) {
        await(this + " prints the line")
                .atMost(PATIENCE)
                .failFast(() -> assertThat(process.isAlive() || out().lines().anyMatch(isIt))
                        .as("%s goes on; it printed%n%s%s", this, out(), err())
                        .isTrue())
                .until(() -> out().lines().anyMatch(isIt));
        return out().lines().filter(isIt).findFirst().orElseThrow();
    }

    /** Waits for its end. */
    public Cli.Result awaitEnd() {
        try {
            assertThat(process.waitFor(PATIENCE.toMillis(), TimeUnit.MILLISECONDS))
                    .as("%s ends; it printed%n%s%s", this, out(), err())
                    .isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
        return new Cli.Result(process.exitValue(), out(), err());
    }

    /** Waits for some time. Returns whether the process has ended. */
    public boolean endsWithin(Duration time) {
        try {
            return process.waitFor(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Sends SIGTERM, and waits for its end. */
    public Cli.Result terminate() {
        signal("TERM");
        return awaitEnd();
    }

    /** Sends a signal, for example {@code INT} or {@code STOP}. */
    public void signal(String name) {
        try {
            int code = new ProcessBuilder("sh", "-c", "kill -s " + name + " " + pid())
                    .inheritIO()
                    .start()
                    .waitFor();
            assertThat(code).as("kill -s %s %s", name, this).isZero();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Sets the limit of open files below their present number. Those that are open stay open. */
    public void forbidMoreOpenFiles() {
        Host.require(Host.has("prlimit"), "the limits of a process are changed by prlimit");
        Host.Result result = Host.run(List.of("prlimit", "--pid", Long.toString(pid()), "--nofile=1:1"));
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    /** Sends SIGKILL, and waits for its end. */
    public void kill() {
        process.destroyForcibly();
        awaitEnd();
    }

    /** Ends the process and its descendants, if it still runs. */
    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        kill();
    }

    @Override
    public String toString() {
        return "balsa " + String.join(" ", arguments) + " (pid " + pid() + ")";
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
