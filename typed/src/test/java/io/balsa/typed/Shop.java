package io.balsa.typed;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A state with reservations that expire, and calls of every kind. */
final class Shop implements Timed {
    static final Schema<Shop> SCHEMA = Schema.of(Shop::new, Order.class, Stock.class);

    final Map<String, Long> stock = new TreeMap<>();
    final Map<String, Long> reservedUntil = new TreeMap<>();
    List<String> notes = new ArrayList<>();
    long nowMillis;

    @Override
    public void advance(long index, long timeMillis) {
        nowMillis = timeMillis;
        reservedUntil.values().removeIf(deadline -> deadline <= timeMillis);
    }

    @Override
    public long nextDeadlineMillis() {
        return reservedUntil.values().stream().min(Long::compare).orElse(NO_DEADLINE);
    }

    sealed interface Order<R> extends Command<Shop, R> {}

    record Add(String item, long count) implements Order<Long> {
        Add {
            if (item == null || item.isEmpty()) {
                throw new IllegalArgumentException("an item needs a name");
            }
        }

        @Override
        public Long apply(Shop shop) {
            if (shop.stock.getOrDefault(item, 0L) + count < 0) {
                throw new RejectedException("not enough " + item);
            }
            return shop.stock.merge(item, count, Long::sum);
        }
    }

    record Reserve(String item, Duration time) implements Order<Void> {
        @Override
        public Void apply(Shop shop) {
            shop.reservedUntil.put(item, shop.nowMillis + time.toMillis());
            return null;
        }
    }

    record Note(List<String> notes, boolean isView) implements Order<List<String>> {
        @Override
        public List<String> apply(Shop shop) {
            shop.notes = isView ? Collections.synchronizedList(notes) : notes;
            return shop.notes;
        }
    }

    record Batch(List<Order<?>> orders, byte[] attachment) implements Order<Integer> {
        @Override
        public Integer apply(Shop shop) {
            orders.forEach(order -> order.apply(shop));
            return orders.size();
        }
    }

    record Divide(long by) implements Order<Long> {
        @Override
        public Long apply(Shop shop) {
            return shop.stock.size() / by;
        }
    }

    record Stock(String item) implements Query<Shop, Long> {
        @Override
        public Long read(Shop shop) {
            if (!shop.stock.containsKey(item)) {
                throw new RejectedException("no " + item);
            }
            return shop.stock.get(item);
        }
    }
}
