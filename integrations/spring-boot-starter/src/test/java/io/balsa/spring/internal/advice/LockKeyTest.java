package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Two processes must make the same key from equal values. */
class LockKeyTest {
    static class Order {
        final long id = 7;

        public long getId() {
            return id;
        }
    }

    record Position(long order, int number) {}

    static class Orders {
        void charge(Object order) {}
    }

    private static String key(String text, Object order) {
        try {
            return LockKey.parse(
                            text,
                            false,
                            Orders.class.getDeclaredMethod("charge", Object.class),
                            new DefaultListableBeanFactory())
                    .of(new Orders(), new Object[] {order})
                    .get(0);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void isMadeOfValues() {
        assertThat(key("order-#{#p0.id}", new Order())).isEqualTo("order-7");
        assertThat(key("order-#{#p0}", new Position(7, 1))).isEqualTo("order-Position[order=7, number=1]");
        assertThat(key("room#general-#{#p0}#{'#order'}", 7)).isEqualTo("room#general-7#order");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    tree#root                           | tree#root
                    tree/#this                          | tree/#this
                    shop##{#order}#order##{#order}      | shop#7#order#7
                    "#order:#{#order}"                  | "#order:7"
                    "#{#p0}#order"                      | 7#order
                    last#order                          | last#order
                    """)
    void aHashMayBeASeparator(String text, String key) {
        assertThat(key(text, 7)).isEqualTo(key);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void anUnusedParameterAfterASeparatorGetsAWarning(CapturedOutput log) {
        key("tree#root", 7);
        key("shop#order##{#order}", 7);
        key("next#order", 7);
        assertThat(log).contains("write \"next#{#order}\"").doesNotContain("tree#root", "shop#order");
    }

    @Test
    void aListIsOneKeyOnlyOnRequest() {
        for (List<Integer> ids : List.of(List.of(1, 2), List.of(1), List.<Integer>of())) {
            assertThatThrownBy(() -> key("order-#{#p0}", ids))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContainingAll("Orders.charge", "keys = ", "#{#p0.toString()}");
            assertThat(key("order-#{#p0.toString()}", ids)).isEqualTo("order-" + ids);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    'order-' + #order       | #{'order-' + #order}
                    'order-' + #misspelled  | #{'order-' + #misspelled}
                    "#order"                | #{#order}
                    "#order.id"             | #{#order.id}
                    "#root.args[0]"         | #{#root.args[0]}
                    tree#root:#order        | tree#root:#{#order}
                    order-#p0               | order-#{#p0}
                    room#a-#order-#{#p0}    | room#a-#{#order}-#{#p0}
                    """)
    void aVariableOutsideTheBracesIsRejectedWithTheCorrectedText(String text, String corrected) {
        assertThatThrownBy(() -> key(text, 7))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageEndingWith("write \"" + corrected + "\"");
    }

    @Test
    void refusesWhatHasAnotherTextInEachProcess() {
        for (Object value :
                List.of(new Order(), List.of(new Order()), new Object[] {1}, new int[] {1}, Set.of("a", "b"))) {
            assertThatThrownBy(() -> key("order-#{#p0}", value))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("Orders.charge")
                    .hasMessageContaining("#{#p0}")
                    .hasMessageContaining("such as #{#p0.id}");
        }
    }
}
