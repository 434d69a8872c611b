package io.balsa.discovery.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.testrules.TestSeeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.zookeeper.common.PathUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("full")
class NodePathsTest {
    private static final List<String> PIECES = List.of(
            "a", "/", ".", "%", "2", "F", "ü", "\u0001", "\u0085", "\ufff5", "\ue000", "\ud83d\ude00", " ", ":");

    private final NodePaths paths = new NodePaths("", "/services");

    @Test
    void areThoseOfCuratorWhereItHasAny() {
        assertThat(paths.instance("orders", "10.0.0.7:8080")).isEqualTo("/services/orders/10.0.0.7:8080");
        assertThat(paths.instance("shop/orders", "o1")).isEqualTo("/services/shop/orders/o1");
        assertThat(new NodePaths("apps", "/services").service("orders")).isEqualTo("/apps/services/orders");
    }

    @Test
    @Tag("random")
    void tellDifferentNamesApartAndLeadBackToThem() {
        long seed = TestSeeds.seed();
        Random random = new Random(seed);
        Map<String, String> names = new HashMap<>();
        for (int i = 0; i < 20_000; i++) {
            StringBuilder name = new StringBuilder();
            for (int length = 1 + random.nextInt(6); length > 0; length--) {
                name.append(PIECES.get(random.nextInt(PIECES.size())));
            }
            String text = name.toString();
            String path = paths.instance(text, text);
            PathUtils.validatePath(path);
            assertThat(paths.serviceOf(path)).as("seed %s", seed).isEqualTo(text);
            assertThat(NodePaths.idOf(path)).as("seed %s", seed).isEqualTo(text);
            assertThat(names.put(path, text)).as("seed %s, %s", seed, path).isIn(null, text);
        }
    }

    @Test
    void refuseNamesThatAreEmptyOrTooLong() {
        assertThatThrownBy(() -> paths.instance("orders", ""))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessage("the instance's id is empty");
        assertThatThrownBy(() -> paths.service("ü".repeat(10) + "\u0001".repeat(400)))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("the limit is 1000");
    }
}
