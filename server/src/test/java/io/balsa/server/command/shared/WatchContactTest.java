package io.balsa.server.command.shared;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WatchContactTest {
    private final List<Boolean> changes = new ArrayList<>();
    private CompletableFuture<Void> read = new CompletableFuture<>();
    private final WatchContact contact = new WatchContact(() -> read, changes::add);

    private void check(int times) {
        for (int i = 0; i < times; i++) {
            contact.check();
        }
    }

    @Test
    void aFailoverIsNotReported() {
        for (int failover = 0; failover < 3; failover++) {
            read = new CompletableFuture<>();
            check(WatchContact.MAX_SILENT_INTERVALS);
            read.complete(null);
        }
        assertThat(changes).isEmpty();
    }

    @Test
    void anOutageIsReportedOnceWhetherReadsHangOrFail() {
        check(WatchContact.MAX_SILENT_INTERVALS + 1);
        assertThat(changes).containsExactly(false);
        read.completeExceptionally(new IllegalStateException("no leader"));
        check(20);
        assertThat(changes).containsExactly(false);
        read = CompletableFuture.completedFuture(null);
        check(20);
        assertThat(changes).containsExactly(false, true);
    }
}
