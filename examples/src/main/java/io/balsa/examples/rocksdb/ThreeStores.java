package io.balsa.examples.rocksdb;

import io.balsa.examples.Sandbox;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/** Fills three {@link StoreMember}s beyond their heaps, kills the leader under load, replaces it, and compares the stores with what was acknowledged. */
public final class ThreeStores {
    private static final long KEYS = 10_240;

    private final List<String> addresses = Sandbox.freeAddresses(4);
    private final StoreProcesses members = new StoreProcesses(StoreMember.class);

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
            members.start(name, addresses.subList(0, 3));
        }
        String writer = leader("n1").equals("n3") ? "n2" : "n3";
        out.println(writer + " writes " + ((KEYS * StoreMember.VALUE_BYTES) >> 20) + " MiB; each member has a heap of "
                + StoreProcesses.HEAP_MIB + " MiB");
        members.ask(writer, "write " + KEYS);
        members.awaitAcknowledged(writer, KEYS * 3 / 4);
        String leader = leader(writer);
        // A busy machine may have moved the leadership to the writer.
        String victim = leader.equals(writer) ? "n1" : leader;
        members.kill(victim);
        out.println("kill -9 of " + victim + (victim.equals(leader) ? ", the leader" : ""));
        members.awaitAcknowledged(writer, KEYS);
        out.println("all " + KEYS + " writes are acknowledged");

        members.start("n4", addresses);
        members.ask(writer, "replace " + victim + " n4 " + addresses.get(3));
        out.println("n4 has received a checkpoint, and replaces " + victim);
        CRC32C expected = new CRC32C();
        LongStream.range(0, KEYS).mapToObj(StoreMember::command).forEach(expected::update);
        boolean areEqual = true;
        for (String name : members.names()) {
            boolean isEqual = Long.parseLong(members.ask(name, "checksum")) == expected.getValue();
            out.println(name + (isEqual ? " has exactly the acknowledged writes" : " has other data: FAILED"));
            areEqual &= isEqual;
        }
        return areEqual;
    }

    private String leader(String member) throws IOException {
        String leader = members.ask(member, "leader");
        return leader.isEmpty() ? leader(member) : leader;
    }
}
