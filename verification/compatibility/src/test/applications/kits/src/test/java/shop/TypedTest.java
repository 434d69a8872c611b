package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.balsa.simulation.state.StateSimulation;
import io.balsa.testing.BalsaCluster;
import io.balsa.testing.TestGroup;
import io.balsa.typed.Schema;
import org.junit.jupiter.api.Test;

@BalsaCluster
class TypedTest {
    @Test
    void bothKitsTakeASchema(TestGroup<Stock> group) {
        assertTrue(Schema.class.getModule().isNamed());
        assertEquals(2, Stock.SCHEMA.attach(group.member(group.leader())).call(new Stock.Add("tea", 2)));
        StateSimulation.of(Stock.SCHEMA).read("all items", stock -> stock.items).run(2);
    }
}
