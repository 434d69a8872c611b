package io.balsa.examples.ledger;

import io.balsa.examples.Sandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The processes of three {@link LedgerMember}s. They end with this JVM, also after a failure. For one thread. */
final class LedgerProcesses {
    static final List<String> NAMES = List.of("n1", "n2", "n3");

    private static final long POLL_MILLIS = 50;

    private final Sandbox sandbox = new Sandbox();
    private final List<String> addresses = Sandbox.freeAddresses(NAMES.size());
    private final Map<String, Process> processes = new HashMap<>();

    LedgerProcesses() throws IOException {}

    String[] addresses() {
        return addresses.toArray(String[]::new);
    }

    /** Starts a member with the main class of a build, on the data that the member had before. */
    void start(String name, Class<?> build) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("-cp", System.getProperty("java.class.path"), build.getName(), name));
        arguments.addAll(addresses);
        processes.put(
                name,
                sandbox.startJava(new ProcessBuilder().redirectError(logOf(name).toFile()), arguments));
    }

    /** Each member logs the stack trace of a command that throws, which would bury the example's own output. */
    private Path logOf(String name) {
        return sandbox.directory().resolve(name + ".log");
    }

    /** Ends a member as {@code kill -9} does. */
    void kill(String name) throws InterruptedException {
        processes.remove(name).destroyForcibly().waitFor();
    }

    /** Lets a member close, and waits for its exit. */
    void stop(String name) throws IOException, InterruptedException {
        Process process = processes.remove(name);
        process.getOutputStream().close();
        if (!process.waitFor(LedgerMember.TIMEOUT)) {
            throw new IOException(name + " has not stopped");
        }
    }

    /** A member responds only once it has caught up with its group. */
    String ask(String name, String question) throws IOException {
        Process process = processes.get(name);
        if (process.isAlive()) {
            process.outputWriter().append(question).append('\n').flush();
        }
        String response = process.inputReader().readLine();
        if (response == null) {
            throw new IOException(name + " has exited. Its log:\n" + Files.readString(logOf(name)));
        }
        return response;
    }

    /** Asks until the response meets a condition, and returns it. */
    String await(String name, String question, Predicate<String> condition) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + LedgerMember.TIMEOUT.toNanos();
        while (true) {
            String response = ask(name, question);
            if (condition.test(response)) {
                return response;
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IOException(name + " still responds to '" + question + "' with '" + response + "'");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
