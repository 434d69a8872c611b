package io.balsa.discovery.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CheckMemoryTest {
    private static final Map<String, String> CHECKED = Map.of("check", "tcp", "notes", "x".repeat(10_000));

    private final AtomicInteger rejected = new AtomicInteger();
    private final CheckMemory memory = new CheckMemory(CheckMemory.INSTANCE_BYTES * 3 / 2, rejected::incrementAndGet);

    private static RegisteredService service(Map<String, String> metadata, boolean isFailing) {
        return new RegisteredService(
                ServiceInstance.of("s", "1", "10.0.0.1", 80).withMetadata(metadata), 1, 2, isFailing, "");
    }

    @Test
    void onlyChecksThatFitAreKeptAndNoOtherMetadata() {
        assertThat(memory.admit(service(Map.of("zone", "a"), false))).isEmpty();
        RegisteredService first = memory.admit(service(CHECKED, false)).orElseThrow();
        assertThat(first).isEqualTo(service(Map.of("check", "tcp"), false));
        assertThat(rejected).hasValue(0);

        assertThat(memory.admit(service(CHECKED, false))).isEmpty();
        assertThat(memory.admit(service(CHECKED, true))).contains(service(Map.of(), true));
        assertThat(rejected).hasValue(2);

        memory.release(first);
        assertThat(memory.admit(service(CHECKED, false))).contains(first);
    }
}
