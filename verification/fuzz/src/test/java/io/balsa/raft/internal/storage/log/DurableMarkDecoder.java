package io.balsa.raft.internal.storage.log;

import io.balsa.fuzz.Check;
import io.balsa.fuzz.Choices;
import io.balsa.fuzz.Decoder;
import io.balsa.raft.internal.storage.ScratchFile;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;

/** The file of the durable mark. A mark that can be read can also be moved, and the moved mark is read again. */
public final class DurableMarkDecoder implements Decoder {
    private static final int COPIES = 4;
    private static final int COPY_BYTES = 64;
    /** A mark of each version, from the first. */
    private static final List<Integer> CRC_OFFSETS = List.of(36, 56, 60);

    private static final Syncer NO_SYNC = new Syncer() {
        @Override
        public void force(FileChannel channel, Path file) {
            // No sync: the file need not survive a crash.
        }

        @Override
        public void forceDirectory(Path directory) {
            // No sync here either.
        }
    };

    private final ScratchFile scratch = new ScratchFile();

    @Override
    public void decode(byte[] input) throws IOException {
        Choices choices = new Choices(input);
        boolean seal = choices.flip();
        boolean isWhole = choices.below(8) != 7;
        // Only the copies of the mark come from the input. The rest of the pages is zero.
        ByteBuffer pages = ByteBuffer.allocate(2 * DurableMark.PAGE_BYTES);
        for (int i = 0; i < COPIES; i++) {
            int start = i * DurableMark.PAGE_BYTES / 2;
            pages.put(start, choices.bytes(COPY_BYTES));
            if (seal) {
                int version = Math.min(Math.max(pages.getShort(start + 4), 1), CRC_OFFSETS.size());
                Checksums.seal(pages, start, CRC_OFFSETS.get(version - 1));
            }
        }
        Path file = scratch.with(isWhole ? pages.array() : choices.rest());
        DurableMark.Mark moved;
        try (DurableMark mark = DurableMark.open(file, NO_SYNC)) {
            mark.move(3, 400, mark.mark().number() + 1);
            moved = mark.mark();
        } catch (StorageException refused) {
            return;
        }
        try (DurableMark mark = DurableMark.open(file, NO_SYNC)) {
            Check.that(saysTheSame(mark.mark(), moved), moved + " became " + mark.mark());
        }
    }

    /** Opening writes the mark again, with the next turn. */
    private static boolean saysTheSame(DurableMark.Mark one, DurableMark.Mark other) {
        return one.base().equals(other.base())
                && one.segment() == other.segment()
                && one.position() == other.position()
                && one.number() == other.number()
                && one.salt() == other.salt();
    }

    @Override
    public List<byte[]> seeds() {
        ByteBuffer seed = ByteBuffer.allocate(2 + COPIES * COPY_BYTES);
        seed.put((byte) 1).put((byte) 0);
        for (int i = 0; i < COPIES; i++) {
            seed.position(2 + i * COPY_BYTES);
            seed.putInt(0x424D_524B)
                    .putShort(DurableMark.VERSION)
                    .putShort((short) 0)
                    .putLong(4 + i / 2)
                    .putInt(1)
                    .putLong(100)
                    .putLong(9)
                    .putInt(1)
                    .putLong(0)
                    .putLong(1)
                    .putInt(4711);
        }
        byte[] torn = seed.array().clone();
        torn[10] = 1;
        return List.of(seed.array(), torn, new byte[] {0, 7});
    }
}
