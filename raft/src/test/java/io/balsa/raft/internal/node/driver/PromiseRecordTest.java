package io.balsa.raft.internal.node.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.port.storage.HardStateStorage;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** How long a server keeps the promise of an earlier run after a restart. */
class PromiseRecordTest {
    private final Storage storage = new Storage();

    private static final class Storage implements HardStateStorage {
        private OptionalLong promise = OptionalLong.empty();

        @Override
        public HardState load() {
            return HardState.INITIAL;
        }

        @Override
        public void save(HardState state) {
            throw new UnsupportedOperationException();
        }

        @Override
        public OptionalLong loadPromiseMillis() {
            return promise;
        }

        @Override
        public void savePromiseMillis(long millis) {
            promise = OptionalLong.of(millis);
        }

        @Override
        public void close() {
            // Nothing is open.
        }
    }

    /** All servers start so after an upgrade, and their first election must not take longer than usual. */
    @Test
    void aServerWithoutARecordHadThePresentTimeoutOrTheUsualOne() {
        assertThat(PromiseRecord.renew(storage, 500)).isEqualTo(500);
        storage.promise = OptionalLong.empty();
        assertThat(PromiseRecord.renew(storage, 2_000)).isEqualTo(2_000);
        storage.promise = OptionalLong.empty();
        assertThat(PromiseRecord.renew(storage, 100)).isEqualTo(500);
        assertThat(storage.promise).hasValue(500);
    }

    @Test
    void aLongerPromiseIsKeptOnceAndThenForgotten() {
        PromiseRecord.renew(storage, 2_000);
        assertThat(PromiseRecord.renew(storage, 200)).isEqualTo(2_000);
        PromiseRecord record = new PromiseRecord(storage, 200);
        record.begin(0);
        record.update(TimeUnit.MILLISECONDS.toNanos(1_999));
        assertThat(storage.promise).hasValue(2_000);
        record.update(TimeUnit.MILLISECONDS.toNanos(2_000));
        assertThat(storage.promise).hasValue(200);
        assertThat(PromiseRecord.renew(storage, 200)).isEqualTo(200);
    }
}
