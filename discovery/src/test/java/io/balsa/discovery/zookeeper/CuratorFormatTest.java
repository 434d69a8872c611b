package io.balsa.discovery.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.apache.curator.x.discovery.details.JsonInstanceSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.zookeeper.discovery.ZookeeperInstance;

@Tag("slow")
@Tag("full")
class CuratorFormatTest {
    private static final ServiceInstance PLAIN = ServiceInstance.of("orders", "o1", "10.0.0.7", 8080);
    private static final ServiceInstance FULL = PLAIN.withVersion("1.2")
            .withStatus(ServiceStatus.UNHEALTHY)
            .withMetadata(Map.of("team", "shop"))
            .withWeight(7);

    private static Optional<ServiceInstance> read(String json) {
        return CuratorFormat.read(json.getBytes(StandardCharsets.UTF_8), "orders", "o1");
    }

    @Test
    void bringsBackWhatItWrote() {
        for (ServiceInstance instance : new ServiceInstance[] {PLAIN, FULL, PLAIN.withStatus(ServiceStatus.UNKNOWN)}) {
            assertThat(CuratorFormat.read(CuratorFormat.write(instance, false), "orders", "o1"))
                    .contains(instance);
            assertThat(CuratorFormat.read(CuratorFormat.write(instance, true), "orders", "o1"))
                    .contains(instance);
        }
    }

    @Test
    void isReadByCuratorWhateverPayloadItExpects() throws Exception {
        for (Class<?> payload : new Class<?>[] {Void.class, String.class, Map.class, ZookeeperInstance.class}) {
            var read = new JsonInstanceSerializer<>(payload).deserialize(CuratorFormat.write(FULL, false));
            assertThat(read.getName()).isEqualTo("orders");
            assertThat(read.getPort()).isEqualTo(8080);
            assertThat(read.getPayload()).isNull();
            assertThat(read.isEnabled())
                    .as("an unhealthy instance is not chosen")
                    .isFalse();
            assertThat(read.buildUriSpec()).isEqualTo("http://10.0.0.7:8080");
        }
    }

    @Test
    void tellsSpringCloudTheMetadataIfItShould() throws Exception {
        var read = new JsonInstanceSerializer<>(ZookeeperInstance.class).deserialize(CuratorFormat.write(FULL, true));
        assertThat(read.getPayload().getId()).isEqualTo("o1");
        assertThat(read.getPayload().getMetadata())
                .containsExactlyInAnyOrderEntriesOf(
                        Map.of("team", "shop", "weight", "7", "instance_status", "OUT_OF_SERVICE"));
    }

    @Test
    void readsThePayloadOfSpringCloud() {
        ServiceInstance read =
                read("""
                {"name":"orders","id":"o1","address":"h","port":8080,"sslPort":null,"payload":{"@class":
                "org.springframework.cloud.zookeeper.discovery.ZookeeperInstance","id":"application-1","name":"orders",
                "metadata":{"instance_status":"OUT_OF_SERVICE","zone":"a"}},"registrationTimeUTC":1,
                "serviceType":"DYNAMIC","uriSpec":{"parts":[{"value":"scheme","variable":true}]}}""")
                        .orElseThrow();
        assertThat(read.zone()).isEqualTo("a");
        assertThat(read.status()).isEqualTo(ServiceStatus.UNHEALTHY);
        assertThat(read.metadata()).containsOnlyKeys("zone", "weight");
        assertThat(read.weight()).isZero();
    }

    @Test
    void bearsEachPayload() {
        assertThat(
                        read(
                                """
                {"name":"orders","id":"o1","address":"10.0.0.7","port":8080,"payload":{"@class":"com.acme.Details",
                "weight":3,"nested":{"a":[1]},"none":null}}"""))
                .contains(PLAIN.withWeight(3));
        for (String payload : new String[] {"\"text\"", "5", "null", "[\"java.lang.Long\",5]", "[[{}]]"}) {
            assertThat(read("{\"name\":\"orders\",\"id\":\"o1\",\"address\":\"10.0.0.7\",\"port\":8080,\"payload\":"
                            + payload + "}"))
                    .as(payload)
                    .contains(PLAIN);
        }
    }

    @Test
    void takesThePortOfTlsIfThereIsNoOther() {
        assertThat(read("{\"address\":\"10.0.0.7\",\"port\":null,\"sslPort\":8443}")
                        .orElseThrow()
                        .port())
                .isEqualTo(8443);
    }

    @Test
    void skipsNodesThatAreNotInstances() {
        for (String data : new String[] {"", "10.0.0.7", "{", "{\"port\":70000}", "{\"balsa\":5}", "[]"}) {
            assertThat(read(data)).as(data).isEmpty();
        }
    }
}
