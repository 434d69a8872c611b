package io.balsa.statemachine.client.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.session.ManualTimer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CommandWindowTest {
    private final ManualTimer time = new ManualTimer();
    private final Loop loop = new Loop(time);
    private final List<Call> started = new ArrayList<>();
    private final List<String> ended = new ArrayList<>();
    private boolean isOver;
    private final CommandWindow<Call> window = new CommandWindow<>(
            new CommandWindow.Limits(3, 2, 5, 100),
            () -> isOver,
            () -> new CallQueue<>(loop, time, Duration.ofSeconds(10)));

    private enum Kind {
        SMALL,
        LARGE_RESULT,
        UPKEEP,
        UNWANTED
    }

    private final class Call extends CommandWindow.Entrant {
        private final Kind kind;
        private final int bytes;
        private CommandWindow.Slot slot;

        Call(Kind kind, int bytes) {
            this.kind = kind;
            this.bytes = bytes;
            sinceNanos = time.nanoTime();
        }

        void respond() {
            window.leave(slot, true);
        }

        @Override
        boolean isUpkeep() {
            return kind == Kind.UPKEEP;
        }

        @Override
        boolean hasSmallResult() {
            return kind != Kind.LARGE_RESULT;
        }

        @Override
        int bytes() {
            return bytes;
        }

        @Override
        void start() {
            if (kind != Kind.UNWANTED) {
                slot = window.enter(this);
                started.add(this);
            }
        }

        @Override
        void timedOut() {
            ended.add("timed out " + bytes);
        }

        @Override
        void evicted() {
            ended.add("evicted " + bytes);
        }

        @Override
        void cutOff() {
            ended.add("cut off " + bytes);
        }
    }

    private Call add(Kind kind, int bytes) {
        Call call = new Call(kind, bytes);
        window.add(call);
        return call;
    }

    private void add(int count) {
        for (int i = 0; i < count; i++) {
            add(Kind.SMALL, 0);
        }
    }

    @Test
    void numbersFromOneAndAcknowledgesCompletedCommands() {
        add(3);
        assertThat(started).extracting(call -> call.slot.sequence).containsExactly(1L, 2L, 3L);
        started.get(1).respond();
        assertThat(window.acknowledged())
                .as("the first command may be sent again, so the cluster must keep its result and all later ones")
                .isZero();
        started.get(0).respond();
        assertThat(window.acknowledged()).isEqualTo(2);
        started.get(2).respond();
        assertThat(window.acknowledged()).isEqualTo(3);
    }

    @Test
    void limitsTheDistanceFromTheOldestCommandNotOnlyTheCount() {
        add(4);
        started.get(1).respond();
        started.get(2).respond();
        assertThat(started).as("the cluster keeps the results after the oldest").hasSize(3);
        started.get(0).respond();
        assertThat(started).hasSize(4);
    }

    @Test
    void thousandsOfCommandsThatAreNoLongerWantedGetNoNumber() {
        add(3);
        for (int i = 0; i < 20_000; i++) {
            add(Kind.UNWANTED, 0);
        }
        Call wanted = add(Kind.SMALL, 0);
        started.get(0).respond();
        assertThat(wanted.slot.sequence).isEqualTo(4);
    }

    @Test
    void upkeepHasItsOwnReserveAndGoesFirst() {
        add(4);
        add(Kind.UPKEEP, 0);
        add(Kind.UPKEEP, 0);
        Call third = add(Kind.UPKEEP, 0);
        assertThat(started).hasSize(5);
        started.get(0).respond();
        assertThat(started).hasSize(6).endsWith(third);
    }

    @Test
    void aKeepAliveInAFullWindowTakesNoFurtherNumbers() {
        add(3);
        assertThat(List.of(window.numberOfKeepAlive(), window.numberOfKeepAlive(), window.numberOfKeepAlive()))
                .containsExactly(4L, 5L, 5L);
        List.copyOf(started).forEach(Call::respond);
        assertThat(window.acknowledged()).isEqualTo(5);
        assertThat(window.numberOfKeepAlive()).isEqualTo(6);
    }

    /** A deletion must not overtake the value that it deletes. */
    @Test
    void aValueThatWaitsForBytesIsNotOvertaken() {
        Call first = add(Kind.SMALL, 60);
        Call large = add(Kind.SMALL, 41);
        Call small = add(Kind.SMALL, 0);
        Call upkeep = add(Kind.UPKEEP, 50);
        assertThat(started).containsExactly(first, upkeep);
        upkeep.respond();
        first.respond();
        assertThat(started).containsExactly(first, upkeep, large, small);
    }

    @Test
    void commandsWithLargeResultsHaveAShorterWindow() {
        add(2);
        add(Kind.LARGE_RESULT, 0);
        assertThat(started).hasSize(2);
        started.get(0).respond();
        assertThat(started).hasSize(3);
    }

    @Test
    void theTimeoutOfQueuedCommandsCountsFromTheLastResponseToAnOrdinaryOne() {
        add(4);
        add(Kind.SMALL, 1);
        time.advance(9, TimeUnit.SECONDS);
        started.get(0).respond();
        time.advance(9, TimeUnit.SECONDS);
        add(Kind.UPKEEP, 0).respond();
        assertThat(ended).isEmpty();
        time.advance(1, TimeUnit.SECONDS);
        assertThat(ended).containsExactly("timed out 1");
    }

    @Test
    void aCommandWithNextToNoTimeLeftIsNotSent() {
        add(3);
        add(Kind.SMALL, 1);
        time.advance(9_500, TimeUnit.MILLISECONDS);
        window.leave(started.get(0).slot, false);
        assertThat(ended).containsExactly("timed out 1");
    }

    @Test
    void nothingStartsInASessionThatIsOver() {
        for (int bytes = 1; bytes <= 5; bytes++) {
            add(Kind.SMALL, bytes);
        }
        isOver = true;
        started.get(0).respond();
        window.end();
        assertThat(ended).containsExactly("evicted 4", "evicted 5", "cut off 2", "cut off 3");
    }
}
