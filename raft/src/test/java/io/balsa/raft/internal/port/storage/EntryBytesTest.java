package io.balsa.raft.internal.port.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.core.InvariantViolation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EntryBytesTest {
    private static ByteBuffer write(LogEntry... entries) {
        ByteBuffer bytes = ByteBuffer.allocateDirect(
                List.of(entries).stream().mapToInt(EntryBytes::lengthOf).sum());
        List.of(entries).forEach(entry -> EntryBytes.write(entry, bytes));
        return bytes.flip();
    }

    /** Logs on disk have these bytes. */
    @Test
    void theFormatStays() {
        ByteBuffer bytes = write(new LogEntry(5, 3, EntryType.COMMAND, 1000, new byte[] {1, 2}));
        byte[] all = new byte[bytes.remaining()];
        bytes.get(all);
        assertThat(HexFormat.of().formatHex(all))
                .startsWith("00000002" + "0000000000000003" + "0000000000000005" + "00000000000003e8" + "02" + "0102")
                .hasSize(2 * (EntryBytes.OVERHEAD_BYTES + 2));
    }

    @Test
    void entriesAreReadOneAfterTheOther() throws Exception {
        LogEntry first = new LogEntry(5, 3, EntryType.NO_OP, 0, new byte[0]);
        LogEntry second = new LogEntry(6, 3, EntryType.COMMAND, 9, new byte[] {7});
        ByteBuffer bytes = write(first, second);
        assertThat(EntryBytes.read(bytes, 5)).isEqualTo(first);
        assertThat(EntryBytes.read(bytes, 6)).isEqualTo(second);
        assertThat(bytes.hasRemaining()).isFalse();
    }

    /** Each entry has 33 bytes beside its payload. */
    @ParameterizedTest
    @CsvSource({
        "300, 0, '[[1, 2, 3, 4]]'",
        "299, 0, '[[1, 2, 3], [4]]'",
        "300, 1, '[[1, 2, 3], [4]]'",
        "100, 0, '[[1, 2], [3], [4]]'",
        "0, 0, '[[1], [2], [3], [4]]'"
    })
    void entriesAreSplitIntoPartsOfALimitedSize(int maxBytes, int addedBytes, String expected) {
        int[] lengths = {50, 50, 150, 50};
        Entries entries = Entries.copyOf(IntStream.range(0, lengths.length)
                .mapToObj(i ->
                        new LogEntry(i + 1, 1, EntryType.COMMAND, 0, new byte[lengths[i] - EntryBytes.OVERHEAD_BYTES]))
                .toList());
        List<Entries> parts = new ArrayList<>();
        EntryBytes.split(entries, maxBytes, addedBytes, parts::add);
        assertThat(parts.stream()
                        .map(part -> part.stream().map(LogEntry::index).toList())
                        .toList()
                        .toString())
                .isEqualTo(expected);
        assertThat(parts.stream().mapToLong(EntryBytes::lengthOf).sum()).isEqualTo(300);
    }

    /** The server must halt then, rather than store or send another command than it has promised to. */
    @Test
    void anEntryThatChangesInMemoryIsNotWrittenAgain() {
        LogEntry entry = new LogEntry(5, 3, EntryType.COMMAND, 0, new byte[] {1, 2, 3});
        write(entry);
        entry.payload()[1] ^= 4;
        assertThatThrownBy(() -> write(entry))
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("entry 5 of term 3 has changed in memory");
    }
}
