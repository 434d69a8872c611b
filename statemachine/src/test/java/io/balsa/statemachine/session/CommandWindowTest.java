package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.client.engine.CommandWindow;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CommandWindowTest {
    private final CommandWindow window = new CommandWindow(3, 2, 100);

    @Test
    void numbersFromOneAndAcknowledgesCompletedCommands() {
        assertThat(window.acknowledged()).isZero();
        assertThat(window.tryEnter(false, 0)).isEqualTo(1);
        assertThat(window.tryEnter(false, 0)).isEqualTo(2);
        assertThat(window.tryEnter(false, 0)).isEqualTo(3);
        assertThat(window.acknowledged()).isZero();

        window.leave(2);
        assertThat(window.acknowledged())
                .as("the first command may be sent again, so the cluster must keep its result and all later ones")
                .isZero();
        window.leave(1);
        assertThat(window.acknowledged()).isEqualTo(2);
        window.leave(3);
        assertThat(window.acknowledged()).isEqualTo(3);
    }

    @Test
    void numbersStayRightInALongSession() {
        window.tryEnter(false, 0);
        for (long number = 2; number <= 5_000; number++) {
            assertThat(window.tryEnter(false, 0)).isEqualTo(number);
            window.leave(number - 1);
            assertThat(window.acknowledged()).isEqualTo(number - 1);
        }
        window.leave(5_000);
        assertThat(window.acknowledged()).isEqualTo(5_000);
        assertThat(window.tryEnter(false, 0)).isEqualTo(5_001);
        assertThat(window.acknowledged()).isEqualTo(5_000);
    }

    @Test
    void limitsTheDistanceFromTheOldestCommandNotOnlyTheCount() {
        window.tryEnter(false, 0);
        window.tryEnter(false, 0);
        window.tryEnter(false, 0);
        window.leave(2);
        window.leave(3);

        assertThat(window.tryEnter(false, 0))
                .as("the cluster keeps the results after the oldest")
                .isEqualTo(CommandWindow.FULL);
        window.leave(1);
        assertThat(window.tryEnter(false, 0)).isEqualTo(4);
    }

    @Test
    void aWaitingCommandGetsTheNextFreeNumberIfItIsStillWanted() {
        List<Long> numbers = new ArrayList<>();
        window.enterWhenFree(false, 0, () -> true, numbers::add);
        window.tryEnter(false, 0);
        window.tryEnter(false, 0);
        window.enterWhenFree(false, 0, () -> true, numbers::add);
        window.enterWhenFree(false, 0, () -> false, numbers::add);
        window.enterWhenFree(false, 0, () -> true, numbers::add);
        assertThat(numbers).containsExactly(1L);

        window.leave(1);
        assertThat(numbers).containsExactly(1L, 4L);
        window.leave(2);
        assertThat(numbers).containsExactly(1L, 4L, 5L);
    }

    @Test
    void thousandsOfWaitingCommandsThatEndAtOnceRunOneAfterTheOther() {
        int count = 20_000;
        List<Long> numbers = new ArrayList<>();
        CommandWindow narrow = new CommandWindow(1, 0, 100);
        narrow.tryEnter(false, 0);
        for (int i = 0; i < count; i++) {
            narrow.enterWhenFree(false, 0, () -> true, number -> {
                numbers.add(number);
                narrow.leave(number);
            });
        }
        narrow.leave(1);
        assertThat(numbers)
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(2, count + 1).boxed().toList());
        assertThat(narrow.acknowledged()).isEqualTo(count + 1);
    }

    @Test
    void aWaitingCommandThatFailsStopsNeitherTheNextOnesNorTheOneThatMadeRoom() {
        List<Long> numbers = new ArrayList<>();
        CommandWindow narrow = new CommandWindow(2, 0, 100);
        narrow.tryEnter(false, 0);
        narrow.tryEnter(false, 0);
        narrow.enterWhenFree(false, 0, () -> true, number -> {
            narrow.leave(number);
            throw new IllegalStateException("on purpose");
        });
        narrow.enterWhenFree(false, 0, () -> true, numbers::add);
        narrow.leave(2);
        narrow.leave(1);
        assertThat(numbers).containsExactly(4L);
    }

    @Test
    void aCommandThatIsNotWantedGetsNoNumberEvenIfThereIsRoom() {
        List<Long> numbers = new ArrayList<>();
        window.enterWhenFree(false, 0, () -> false, numbers::add);
        assertThat(numbers).isEmpty();
        assertThat(window.tryEnter(false, 0)).isEqualTo(1);
    }

    @Test
    void upkeepHasItsOwnRoom() {
        List<Long> numbers = new ArrayList<>();
        window.tryEnter(false, 0);
        window.tryEnter(false, 0);
        window.tryEnter(false, 0);
        assertThat(window.tryEnter(false, 0)).isEqualTo(CommandWindow.FULL);
        assertThat(window.tryEnter(true, 0)).isEqualTo(4);
        assertThat(window.tryEnter(true, 0)).isEqualTo(5);
        assertThat(window.tryEnter(true, 0)).isEqualTo(CommandWindow.FULL);

        window.enterWhenFree(false, 0, () -> true, numbers::add);
        window.enterWhenFree(true, 0, () -> true, numbers::add);
        window.leave(1);
        assertThat(numbers).as("upkeep goes first").containsExactly(6L);
        window.leave(2);
        window.leave(3);
        window.leave(4);
        assertThat(numbers).containsExactly(6L, 7L);
    }

    @Test
    void valuesAreLimitedByTheirBytesAndTheMessageNamesTheLimit() {
        assertThat(window.tryEnter(false, 60)).isEqualTo(1);
        assertThat(window.tryEnter(false, 41)).isEqualTo(CommandWindow.FULL);
        assertThat(window.refusal("put 'k'", false, 41))
                .hasMessageContaining("put 'k' was not sent")
                .hasMessageContaining("their values may have");
        assertThat(window.tryEnter(false, 40)).isEqualTo(2);
        assertThat(window.tryEnter(true, 0)).as("upkeep").isEqualTo(3);
        assertThat(window.refusal("put 'k'", false, 0)).hasMessageContaining("there may be 3");

        window.leave(1);
        assertThat(window.tryEnter(false, 60)).isEqualTo(4);
    }

    /** Small commands would otherwise take each byte that becomes free. */
    @Test
    void aLargeValueThatWaitsIsNotOvertakenBySmallOnes() {
        List<Long> numbers = new ArrayList<>();
        window.tryEnter(false, 50);
        window.tryEnter(false, 50);
        window.enterWhenFree(false, 80, () -> true, numbers::add);
        window.leave(1);
        assertThat(window.tryEnter(false, 1)).isEqualTo(CommandWindow.FULL);
        assertThat(numbers).isEmpty();

        window.leave(2);
        assertThat(numbers).containsExactly(3L);
        assertThat(window.tryEnter(false, 1)).isEqualTo(4);
    }

    @Test
    void commandsWithoutAValuePassOneThatWaitsForBytes() {
        List<Long> numbers = new ArrayList<>();
        window.tryEnter(false, 100);
        window.enterWhenFree(false, 80, () -> true, numbers::add);

        assertThat(window.tryEnter(false, 0)).isEqualTo(2);
        assertThat(window.refusal("put 'k'", false, 1)).hasMessageContaining("their values may have");
        assertThat(window.tryEnter(false, 0)).isEqualTo(3);
        assertThat(window.tryEnter(false, 0)).as("no number is free").isEqualTo(CommandWindow.FULL);
        assertThat(window.refusal("add", false, 0)).hasMessageContaining("there may be 3");

        window.leave(1);
        assertThat(numbers).containsExactly(4L);
    }

    @Test
    void aWaitingCommandWithoutAValuePassesAnEarlierOneThatWaitsForBytes() {
        List<String> order = new ArrayList<>();
        window.tryEnter(false, 0);
        window.tryEnter(false, 100);
        window.tryEnter(false, 0);
        window.enterWhenFree(false, 80, () -> true, number -> order.add("value"));
        window.enterWhenFree(false, 0, () -> true, number -> order.add("small"));

        window.leave(1);
        assertThat(order).containsExactly("small");
        window.leave(3);
        window.leave(2);
        assertThat(order).containsExactly("small", "value");
    }
}
