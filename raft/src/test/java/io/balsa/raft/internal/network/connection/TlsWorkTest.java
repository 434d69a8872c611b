package io.balsa.raft.internal.network.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class TlsWorkTest {
    private final Queue<Runnable> thread = new ArrayDeque<>();
    private final TlsWork work = new TlsWork(thread::add);
    private final List<String> computed = new ArrayList<>();

    @Test
    void aHandshakeThatHasBegunEndsBeforeLaterOnesBegin() {
        Executor first = work.of(new EmbeddedChannel());
        first.execute(() -> computed.add("first hello"));
        work.of(new EmbeddedChannel()).execute(() -> computed.add("second hello"));
        thread.remove().run();

        first.execute(() -> computed.add("first certificate"));
        thread.forEach(Runnable::run);

        assertThat(computed).containsExactly("first hello", "first certificate", "second hello");
    }

    @Test
    void aClientThatHasGivenUpCostsNothing() {
        EmbeddedChannel impatient = new EmbeddedChannel();
        work.of(impatient).execute(() -> computed.add("impatient"));
        work.of(new EmbeddedChannel()).execute(() -> computed.add("patient"));

        impatient.close().syncUninterruptibly();
        thread.forEach(Runnable::run);

        assertThat(computed).containsExactly("patient");
    }
}
