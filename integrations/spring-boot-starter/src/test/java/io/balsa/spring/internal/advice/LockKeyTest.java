package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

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
        assertThat(key("order-#{#p0}", List.of(1, 2))).isEqualTo("order-[1, 2]");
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
