package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The deadlines of an imported state keep their meaning. */
class TimedImportTest {
    static final class Leases implements Timed {
        final Map<String, Long> untilMillis = new TreeMap<>();

        @Override
        public void advance(long index, long timeMillis) {
            untilMillis.values().removeIf(until -> until <= timeMillis);
        }

        @Override
        public long nextDeadlineMillis() {
            return untilMillis.values().stream().reduce(NO_DEADLINE, Math::min);
        }
    }

    @Test
    void aLeaseExpiresAfterTheTimeThatItHadLeft(@TempDir Path directory) {
        Schema<Leases> schema = Schema.of(Leases::new);
        Duration time = Duration.ofDays(1);
        Leases loaded = new Leases();
        loaded.untilMillis.put("short", time.plusMillis(100).toMillis());
        loaded.untilMillis.put("long", time.plusHours(1).toMillis());

        try (TypedMembers members = new TypedMembers(directory, 1)) {
            RaftGroup.Builder<?> member = members.builder(1);
            schema.importState(member, loaded, time);
            Replicated<Leases> leases = members.start(1, schema, member);

            await().untilAsserted(() -> assertThat(leases.<Map<String, Long>>read(it -> Map.copyOf(it.untilMillis)))
                    .containsOnlyKeys("long"));
        }
    }
}
