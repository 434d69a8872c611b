package io.balsa.examples.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.examples.Sandbox;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/** Fills three {@link StoreMember}s beyond their heaps, kills the leader under load, replaces it, and compares the stores with what was acknowledged. */
public final class ThreeStores {
    private static final int HEAP_MIB = 96;
    private static final long KEYS = 10_240;
    private static final long POLL_MILLIS = 50;

    private final Sandbox sandbox = new Sandbox();
    private final List<String> addresses = Sandbox.freeAddresses(4);
    private final Map<String, Process> members = new TreeMap<>();

    private ThreeStores() throws IOException {}

    /**
     * Runs the example, for some twenty seconds.
     *
     * @return whether each store has exactly the acknowledged writes
     */
    public static boolean run(PrintStream out) throws IOException, InterruptedException {
        return new ThreeStores().play(out);
    }

    private boolean play(PrintStream out) throws IOException, InterruptedException {
        for (String name : List.of("n1", "n2", "n3")) {
            start(name, addresses.subList(0, 3));
        }
        String writer = leader("n1").equals("n3") ? "n2" : "n3";
        out.println(writer + " writes " + ((KEYS * StoreMember.VALUE_BYTES) >> 20) + " MiB; each member has a heap of "
                + HEAP_MIB + " MiB");
        ask(writer, "write " + KEYS);
        awaitAcknowledged(writer, KEYS * 3 / 4);
        String leader = leader(writer);
        // A busy machine may have moved the leadership to the writer.
        String victim = leader.equals(writer) ? "n1" : leader;
        members.remove(victim).destroyForcibly();
        out.println("kill -9 of " + victim + (victim.equals(leader) ? ", the leader" : ""));
        awaitAcknowledged(writer, KEYS);
        out.println("all " + KEYS + " writes are acknowledged");

        start("n4", addresses);
        ask(writer, "replace " + victim + " n4 " + addresses.get(3));
        out.println("n4 has received a checkpoint, and replaces " + victim);
        CRC32C expected = new CRC32C();
        LongStream.range(0, KEYS).mapToObj(StoreMember::command).forEach(expected::update);
        boolean areEqual = true;
        for (String name : members.keySet()) {
            boolean isEqual = Long.parseLong(ask(name, "checksum")) == expected.getValue();
            out.println(name + (isEqual ? " has exactly the acknowledged writes" : " has other data: FAILED"));
            areEqual &= isEqual;
        }
        return areEqual;
    }

    private void start(String name, List<String> known) throws IOException {
        // RocksDB unpacks its native library into the temporary directory.
        List<String> arguments =
                new ArrayList<>(List.of("-Xmx" + HEAP_MIB + "m", "-Djava.io.tmpdir=" + sandbox.directory()));
        arguments.addAll(List.of("-cp", System.getProperty("java.class.path"), StoreMember.class.getName(), name));
        arguments.addAll(known);
        members.put(
                name,
                sandbox.startJava(new ProcessBuilder().redirectError(ProcessBuilder.Redirect.INHERIT), arguments));
    }

    private String leader(String member) throws IOException {
        String leader = ask(member, "leader");
        return leader.isEmpty() ? leader(member) : leader;
    }

    private void awaitAcknowledged(String writer, long count) throws IOException, InterruptedException {
        while (Long.parseLong(ask(writer, "acknowledged")) < count) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private String ask(String member, String order) throws IOException {
        Process process = members.get(member);
        process.outputWriter(UTF_8).append(order).append('\n').flush();
        // Its log may be on the same stream.
        return process.inputReader(UTF_8)
                .lines()
                .filter(line -> line.startsWith("=> "))
                .findFirst()
                .orElseThrow(() -> new IOException(member + " has exited"))
                .substring("=> ".length());
    }
}
