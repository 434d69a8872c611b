package shop;

import io.balsa.typed.Command;
import io.balsa.typed.Schema;
import java.util.Map;
import java.util.TreeMap;

final class Stock {
    static final Schema<Stock> SCHEMA = Schema.of(Stock::new, Add.class);

    final Map<String, Long> items = new TreeMap<>();

    record Add(String item, long count) implements Command<Stock, Long> {
        @Override
        public Long apply(Stock stock) {
            return stock.items.merge(item, count, Long::sum);
        }
    }
}
