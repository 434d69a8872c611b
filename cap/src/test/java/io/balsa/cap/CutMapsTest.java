package io.balsa.cap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cap.map.EventualMap;
import io.balsa.cap.map.EventualMapOptions;
import io.balsa.cap.map.EventualMaps;
import io.balsa.cap.map.ValueFormat;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.testrules.TestTimeouts;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Maps on the nodes of a cluster in the JVM, as a test of an application uses them: the faults of a node concern their messages too. */
class CutMapsTest {
    @Test
    void bothSidesOfACutWriteAndAgreeAfterIt() {
        Map<String, EventualMaps> all = new HashMap<>();
        try (LocalCluster cluster = LocalCluster.start(3)) {
            cluster.awaitLeader(TestTimeouts.DEFAULT);
            Map<String, EventualMap<String>> stock = new HashMap<>();
            CapOptions options = CapOptions.of(CapStrategy.AP);
            for (String node : cluster.ids()) {
                all.put(node, CapMaps.of(cluster.node(node), options));
                stock.put(
                        node, CapMaps.open(all.get(node), options, "stock", EventualMapOptions.of(ValueFormat.text())));
            }
            stock.get("n1").put("before", "1").join();
            await().until(() -> stock.get("n3").local("before").isPresent());

            cluster.cutOff("n1");
            stock.get("n1").put("aside", "1").join();
            stock.get("n2").put("among", "1").join();
            await().until(() -> stock.get("n3").local("among").isPresent());
            assertThat(stock.get("n1").local("among")).isEmpty();
            assertThat(stock.get("n3").local("aside")).isEmpty();

            cluster.reconnect("n1");
            await().until(() -> stock.get("n1").local("among").isPresent()
                    && stock.get("n3").local("aside").isPresent());

            cluster.clock("n1").stop();
            stock.get("n2").put("meanwhile", "1").join();
            await().until(() -> stock.get("n3").local("meanwhile").isPresent());
            assertThat(stock.get("n1").local("meanwhile")).isEmpty();
            cluster.clock("n1").goOn(0);
            await().until(() -> stock.get("n1").local("meanwhile").isPresent());
        } finally {
            all.values().forEach(EventualMaps::close);
        }
    }
}
