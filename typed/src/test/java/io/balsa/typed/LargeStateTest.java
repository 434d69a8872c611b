package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.port.Verification;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A state of a million entries. */
@Tag("slow")
@SuppressWarnings("UnusedVariable") // Only snapshots read some components.
class LargeStateTest {
    private static final int ENTRIES = 1_000_000;
    private static final int ENTRIES_PER_COMMAND = 100_000;

    record Account(long cents, String owner) {}

    static final class Ledger {
        final Map<String, Account> accounts = new HashMap<>();
    }

    record Open(int first, int count) implements Command<Ledger, Void> {
        @Override
        public Void apply(Ledger ledger) {
            for (int i = first; i < first + count; i++) {
                ledger.accounts.put("a" + (ENTRIES + i), new Account(1_000, "o" + (ENTRIES + i)));
            }
            return null;
        }
    }

    @StoredAs("Account")
    record AccountWithNote(long cents, String owner, String note) {}

    @StoredAs("Ledger")
    static final class NextLedger {
        final Map<String, AccountWithNote> accounts = new HashMap<>();
    }

    @StoredAs("Open")
    record NextOpen(int first, int count) implements Command<NextLedger, Void> {
        @Override
        public Void apply(NextLedger ledger) {
            ledger.accounts.replaceAll((_, it) -> new AccountWithNote(it.cents(), it.owner(), "early"));
            return null;
        }
    }

    private static int snapshotBytes(int entries) {
        Ledger ledger = new Ledger();
        new Open(0, entries).apply(ledger);
        return Snapshots.write(Schema.of(Ledger::new), ledger).length;
    }

    @Test
    void aSnapshotGrowsLinearly() {
        assertThat((double) snapshotBytes(ENTRIES) / snapshotBytes(ENTRIES / 10))
                .isBetween(9.99, 10.01);
    }

    /** The entries take 160 MB, which is 60% of the heap. */
    @Test
    void aStateMayTakeTheShareOfTheHeapThatTheManualPromises(@TempDir Path directory)
            throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseG1GC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Member.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            int exitCode = process.waitFor();
            assertThat(Files.readString(output)).contains("restored " + ENTRIES + " accounts: AGREES");
            assertThat(exitCode).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Fills a state, takes a snapshot, upgrades it, and verifies it. */
    static final class Member {
        private Member() {}

        static void main(String[] args) {
            try (TypedMembers members = new TypedMembers(Path.of(args[0]), 1)) {
                fill(members);
                Replicated<NextLedger> next = members.start(1, Schema.of(NextLedger::new, NextOpen.class));
                next.call(new NextOpen(0, 0), TestTimeouts.DEFAULT);
                next.group().snapshotNow().join();
                Verification result = next.group().verify(TestTimeouts.DEFAULT).join();
                IO.println("restored " + next.read(ledger -> ledger.accounts.size()) + " accounts: "
                        + result.members().getFirst().status());
            }
        }

        private static void fill(TypedMembers members) {
            Replicated<Ledger> ledger = members.start(1, Schema.of(Ledger::new, Open.class));
            for (int first = 0; first < ENTRIES; first += ENTRIES_PER_COMMAND) {
                ledger.call(new Open(first, ENTRIES_PER_COMMAND), TestTimeouts.DEFAULT);
            }
            ledger.group().snapshotNow().join();
        }
    }
}
