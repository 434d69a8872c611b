package io.balsa.examples.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.examples.Sandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The processes of an example, which take orders on their input. For one thread. */
final class StoreProcesses {
    static final int HEAP_MIB = 96;

    private static final long POLL_MILLIS = 50;

    private final Sandbox sandbox = new Sandbox();
    private final Map<String, Process> processes = new TreeMap<>();
    private final Class<?> main;

    StoreProcesses(Class<?> main) throws IOException {
        this.main = main;
    }

    Set<String> names() {
        return processes.keySet();
    }

    void start(String name, List<String> addresses) throws IOException {
        // RocksDB unpacks its native library into the temporary directory.
        List<String> arguments =
                new ArrayList<>(List.of("-Xmx" + HEAP_MIB + "m", "-Djava.io.tmpdir=" + sandbox.directory()));
        arguments.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName(), name));
        arguments.addAll(addresses);
        processes.put(
                name,
                sandbox.startJava(new ProcessBuilder().redirectError(ProcessBuilder.Redirect.INHERIT), arguments));
    }

    void kill(String name) {
        processes.remove(name).destroyForcibly();
    }

    /** Kills a process, and takes its data directory away. */
    void loseDisk(String name) throws IOException, InterruptedException {
        processes.remove(name).destroyForcibly().waitFor();
        Files.move(sandbox.directory().resolve(name), sandbox.directory().resolve(name + "-lost"));
    }

    void awaitAcknowledged(String writer, long count) throws IOException, InterruptedException {
        while (Long.parseLong(ask(writer, "acknowledged")) < count) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    String ask(String name, String order) throws IOException {
        Process process = processes.get(name);
        process.outputWriter(UTF_8).append(order).append('\n').flush();
        // Its log may be on the same stream.
        return process.inputReader(UTF_8)
                .lines()
                .filter(line -> line.startsWith("=> "))
                .findFirst()
                .orElseThrow(() -> new IOException(name + " has exited"))
                .substring("=> ".length());
    }
}
