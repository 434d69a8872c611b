package io.balsa.raft.internal.node.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.base.heap.SharedLimit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("case-88")
class MailboxTest {
    private final Mailbox<String> mailbox = new Mailbox<>(16, 100, String::length, () -> {});

    @Test
    void aFullHostDropsOnlyLargeItemsUntilAMailboxCloses() {
        SharedLimit host = new SharedLimit(4_000);
        Mailbox<Long> halted = new Mailbox<>(16, 10_000, Long::longValue, () -> {});
        Mailbox<Long> other = new Mailbox<>(16, 10_000, Long::longValue, () -> {});
        halted.shareWith(host);
        other.shareWith(host);

        assertThat(halted.offer(4_000L)).isTrue();
        assertThat(other.offer(4_000L)).isFalse();
        assertThat(other.offer(PeerEvent.OVERHEAD_BYTES)).isTrue();

        halted.close();
        halted.offer(4_000L);
        assertThat(other.offer(4_000L)).isTrue();
    }

    @Test
    void isBoundedInCount() {
        for (int i = 0; i < 16; i++) {
            assertThat(mailbox.offer("a")).isTrue();
        }
        assertThat(mailbox.offer("b")).isFalse();
        assertThat(mailbox.poll()).isEqualTo("a");
        assertThat(mailbox.offer("c")).isTrue();
    }

    @Test
    void isBoundedInBytes() {
        assertThat(mailbox.offer("a".repeat(60))).isTrue();
        assertThat(mailbox.offer("b".repeat(60))).isFalse();
        assertThat(mailbox.offer("c".repeat(40))).isTrue();
        assertThat(mailbox.offer("d")).isFalse();
        assertThat(mailbox.poll()).startsWith("a");
        assertThat(mailbox.offer("b".repeat(60))).isTrue();
        assertThat(mailbox.poll()).startsWith("c");
        assertThat(mailbox.poll()).startsWith("b");
        assertThat(mailbox.poll()).isNull();
    }
}
