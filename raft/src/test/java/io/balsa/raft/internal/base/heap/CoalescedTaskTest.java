package io.balsa.raft.internal.base.heap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class CoalescedTaskTest {
    private final CoalescedTask task = new CoalescedTask(work -> submit(), () -> {});
    private boolean isHeapFull;
    private int submitted;

    private void submit() {
        if (isHeapFull) {
            throw new OutOfMemoryError("simulated");
        }
        submitted++;
    }

    @Test
    void isSubmittedOnceUntilItIsRearmed() {
        task.schedule();
        task.schedule();
        assertThat(submitted).isEqualTo(1);

        task.rearm();
        task.schedule();
        assertThat(submitted).isEqualTo(2);
    }

    @Test
    void isSubmittedAgainAfterAFullHeap() {
        isHeapFull = true;
        assertThatThrownBy(task::schedule).isInstanceOf(OutOfMemoryError.class);

        isHeapFull = false;
        task.schedule();
        assertThat(submitted).isEqualTo(1);
    }
}
