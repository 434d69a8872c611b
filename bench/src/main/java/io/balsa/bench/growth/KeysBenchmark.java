package io.balsa.bench.growth;

import io.balsa.bench.Findings;
import io.balsa.bench.Heap;
import io.balsa.bench.JvmFlags;
import io.balsa.bench.state.ReplicatedState;
import io.balsa.statemachine.internal.proto.KeyList;
import io.balsa.statemachine.internal.proto.ListKeys;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** A page of a thousand keys at an earlier revision, while others write; and the heap that a small value takes. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(
        value = 1,
        jvmArgsPrepend = {JvmFlags.LARGE_MIN_HEAP, JvmFlags.LARGE_MAX_HEAP})
@Warmup(iterations = 3, time = 3)
@Measurement(iterations = 3, time = 3)
public class KeysBenchmark {
    private static final int VALUE_BYTES = 32;
    private static final int PAGE = 1000;

    /** The changes that the state machine stores, so the page is as old as it can be. */
    private static final int CHANGES = 99_000;

    /** A prime number, so that the writes are all over the keys. */
    private static final int STRIDE = 7_919;

    @Param("1000000")
    public int keys;

    private final byte[] value = new byte[VALUE_BYTES];
    private ReplicatedState state;
    private ReplicatedState.Client writer;
    private int writes;
    private int page;

    /** Writes the keys, and then some of them again. */
    @Setup
    public void load() {
        state = ReplicatedState.empty(keys);
        long before = Heap.usedBytes();
        state.putKeys(keys, VALUE_BYTES);
        Findings.current().put("bytesPerKey", (double) (Heap.usedBytes() - before) / keys, "B");
        writer = state.openClient();
        for (int i = 0; i < CHANGES; i++) {
            write();
        }
    }

    private void write() {
        writes++;
        state.apply(writer.put(ReplicatedState.numbered("key", (int) ((long) writes * STRIDE % keys)), value));
    }

    /** One write, and one page as it was {@link #CHANGES} writes ago. */
    @Benchmark
    public KeyList pageOfEarlierRevision() {
        write();
        page = (page + 1) % (keys / PAGE - 1);
        KeyList list = state.list(ListKeys.newBuilder()
                .setAfterKey(ReplicatedState.numbered("key", page * PAGE))
                .setLimit(PAGE)
                .setValueBytes(VALUE_BYTES)
                .setAtRevision(state.lastIndex() - CHANGES));
        if (list.getKeysCount() != PAGE) {
            throw new IllegalStateException("a page has " + list.getKeysCount() + " keys");
        }
        return list;
    }
}
