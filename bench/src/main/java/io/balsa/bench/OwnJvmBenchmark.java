package io.balsa.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Runs a benchmark in one JVM of its own, with a heap of 1 GB. The packages are those that Chronicle Queue and Aeron
 * need. A preset opens them only for these products.
 */
@Fork(
        value = 1,
        jvmArgsPrepend = {
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
            "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
            JvmFlags.NO_ANALYTICS,
            "-Xms1g",
            "-Xmx1g"
        })
@State(Scope.Benchmark)
public abstract class OwnJvmBenchmark {
    protected final Latencies latencies = Latencies.current();
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();

    /** Closes a part after the trial. The last part is closed first. */
    protected final <T extends AutoCloseable> T closeLater(T part) {
        parts.push(part);
        return part;
    }

    /** An empty directory, which is deleted like a part. */
    protected final Path newDirectory() throws IOException {
        ScratchDirectory directory = ScratchDirectory.create();
        closeLater(directory::delete);
        return directory.path().toAbsolutePath();
    }

    @TearDown
    public final void closeParts() throws Exception {
        if (!parts.isEmpty()) {
            try {
                parts.pop().close();
            } finally {
                closeParts();
            }
        }
    }
}
