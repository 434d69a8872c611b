package io.balsa.testrules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.Writer;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * Lowers the kernel's limit of this JVM's threads, so that none can start, not even after another has exited. A test
 * gets it with {@link AtThreadLimit}, and fails if any thread dies of an uncaught exception.
 */
public final class ThreadLimit {
    static final int SKIPPED = 77;

    /** A test may redirect the stream. */
    private static final PrintStream ERRORS = System.err;

    /** A shell that sets the limit for each line of its input, since the JVM can't start a process at its limit. */
    private static final String SETTER = "usual=$(prlimit --nproc --output=SOFT --noheadings --raw);"
            + " while read -r limit; do prlimit --pid $PPID --nproc=${limit:-$usual}:; echo $?; done";

    private final Writer limits;
    private final BufferedReader exitCodes;

    private ThreadLimit() throws IOException {
        Process setter =
                new ProcessBuilder("sh", "-c", SETTER).redirectErrorStream(true).start();
        limits = setter.outputWriter(UTF_8);
        exitCodes = setter.inputReader(UTF_8);
    }

    /** Runs the test method that the arguments name: first its class, then its name. */
    public static void main(String[] arguments) throws IOException, ReflectiveOperationException {

        Class<?> type = Class.forName(arguments[0]);
        Constructor<?> constructor = type.getDeclaredConstructor();
        Method test = type.getDeclaredMethod(arguments[1], ThreadLimit.class);
        constructor.setAccessible(true);
        test.setAccessible(true);
        TestTimeouts.configureAwaitility();
        Object instance = constructor.newInstance();
        ThreadLimit limit = new ThreadLimit();
        Map<String, Throwable> uncaught = new ConcurrentHashMap<>();
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> uncaught.put(thread.getName(), failure));
        int exitCode = 0;
        try {
            test.invoke(instance, limit);
        } catch (InvocationTargetException failed) {
            exitCode = failed.getCause() instanceof TestAbortedException ? SKIPPED : 1;
            print("the test", failed.getCause());
        }
        uncaught.forEach(ThreadLimit::print);
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        // Shutdown hooks would need threads.
        Runtime.getRuntime().halt(uncaught.isEmpty() ? exitCode : 1);
    }

    private static void print(String where, Throwable failure) {
        ERRORS.print("In " + where + ": ");
        failure.printStackTrace(ERRORS);
    }

    /** A directory that is deleted after the test. */
    public Path directory() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    /**
     * From now on, no thread can start.
     *
     * @param idlePools first waits until the threads whose names start with these prefixes have exited
     */
    public void reach(String... idlePools) throws IOException, InterruptedException {
        awaitExit(idlePools);
        set("1");
        try {
            new Thread(() -> {}).start();
        } catch (OutOfMemoryError expected) {
            return;
        }
        fail("a thread has started in spite of the limit");
    }

    /** Lets threads start again. */
    public void lift() throws IOException {
        set("");
    }

    /** Waits until the threads whose names start with these prefixes have exited. */
    public void awaitExit(String... prefixes) throws InterruptedException {
        for (Thread thread : threads(prefixes)) {
            thread.join(TestTimeouts.DEFAULT.toMillis());
            assertTrue(!thread.isAlive(), () -> thread.getName() + " has not exited");
        }
    }

    /** The threads whose names start with these prefixes. */
    public List<Thread> threads(String... prefixes) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> Stream.of(prefixes).anyMatch(thread.getName()::startsWith))
                .toList();
    }

    private void set(String limit) throws IOException {
        limits.write(limit + "\n");
        limits.flush();
        assertEquals("0", exitCodes.readLine());
    }
}
