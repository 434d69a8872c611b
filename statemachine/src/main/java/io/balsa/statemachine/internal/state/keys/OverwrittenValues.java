package io.balsa.statemachine.internal.state.keys;

import com.google.protobuf.UnsafeByteOperations;
import io.balsa.statemachine.internal.state.collections.PageRing;
import io.balsa.statemachine.internal.state.sessions.KeyValue;
import java.nio.ByteBuffer;

/**
 * The small values that were overwritten in place, as long as {@link KeyHistory} needs them. They are packed into pages, oldest first. As
 * objects they would outlive a young collection or two, and be copied by each.
 */
final class OverwrittenValues {
    private static final int PAGE_BITS = 15;
    private static final int PAGE_BYTES = 1 << PAGE_BITS;

    // The offsets within a record.
    private static final int REVISION = 0;
    private static final int NUMBER = 8;
    private static final int CREATE_REVISION = 16;
    private static final int VERSION = 24;
    private static final int LENGTH = 32;
    private static final int VALUE = 36;

    private final PageRing<ByteBuffer> pages = new PageRing<>(() -> ByteBuffer.allocate(PAGE_BYTES));
    private long lastPage = -1;

    /** The used bytes of the last page. */
    private int used = PAGE_BYTES;

    /** Copies a small value, and returns its address, which is never negative. */
    long add(KeyValue value) {
        int length = value.valueSize();
        if (used + VALUE + length > PAGE_BYTES) {
            pages.append();
            lastPage++;
            used = 0;
        }
        int offset = used;
        used += VALUE + length;
        ByteBuffer page = pages.get(lastPage);
        page.putLong(offset + REVISION, value.revision());
        page.putLong(offset + NUMBER, value.number());
        page.putLong(offset + CREATE_REVISION, value.createRevision());
        page.putLong(offset + VERSION, value.writtenVersion());
        page.putInt(offset + LENGTH, length);
        value.copyValueTo(page.array(), page.arrayOffset() + offset + VALUE);
        return lastPage << PAGE_BITS | offset;
    }

    /** A copy of the value at an address. */
    KeyValue get(long address, byte[] key) {
        ByteBuffer page = pageOf(address);
        int offset = offsetOf(address);
        KeyValue value = new KeyValue(
                key,
                UnsafeByteOperations.unsafeWrap(
                        page.array(), page.arrayOffset() + offset + VALUE, page.getInt(offset + LENGTH)),
                page.getLong(offset + REVISION),
                page.getLong(offset + CREATE_REVISION),
                page.getLong(offset + VERSION));
        value.setNumber(numberAt(address));
        return value;
    }

    long revisionAt(long address) {
        return pageOf(address).getLong(offsetOf(address) + REVISION);
    }

    /** See {@code KeyChange.number}. */
    long numberAt(long address) {
        return pageOf(address).getLong(offsetOf(address) + NUMBER);
    }

    /** Frees the pages that have only older values than the one at this address. */
    void dropBefore(long address) {
        pages.dropBefore(address >>> PAGE_BITS);
    }

    private ByteBuffer pageOf(long address) {
        return pages.get(address >>> PAGE_BITS);
    }

    private static int offsetOf(long address) {
        return (int) address & (PAGE_BYTES - 1);
    }
}
