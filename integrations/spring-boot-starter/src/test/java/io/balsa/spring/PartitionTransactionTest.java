package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.lock.Partition;
import io.balsa.lock.PartitionLostException;
import io.balsa.statemachine.session.KeyValue;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("slow")
@Timeout(60)
class PartitionTransactionTest extends OneNodeTest {
    private static final JdbcTemplate SQL =
            new JdbcTemplate(new DriverManagerDataSource("jdbc:h2:mem:relay;DB_CLOSE_DELAY=-1"));
    private static final DataSourceTransactionManager MANAGER = new DataSourceTransactionManager(SQL.getDataSource());

    /** Lends each test a partition. */
    static class Lender {
        final BlockingQueue<Partition> partitions = new LinkedBlockingQueue<>();

        @Partitioned(name = "lent", count = "16")
        void lend(Partition partition) throws InterruptedException {
            partitions.add(partition);
            partition.awaitRevocation(Duration.ofHours(1));
        }
    }

    /** Its first commit fails, and its last one is during the handover. */
    @EnableTransactionManagement
    static class Relay {
        static final CountDownLatch LAST_BATCH = new CountDownLatch(1);
        private final AtomicBoolean hasFailed = new AtomicBoolean();

        @Partitioned(name = "outbox", count = "1", revocationTimeout = "1m")
        @Transactional
        public void relay(Partition partition) throws InterruptedException {
            long at = partition.checkpoint().orElse(0);
            SQL.update("INSERT INTO relayed SELECT * FROM SYSTEM_RANGE(?, ?)", at + 1, at + 20);
            if (at == 20) {
                LAST_BATCH.countDown();
                partition.awaitRevocation(Duration.ofHours(1));
            }
            partition.checkpoint(at + 20);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    if (!hasFailed.getAndSet(true)) {
                        throw new IllegalStateException("the commit fails");
                    }
                }
            });
        }
    }

    private static AnnotationConfigApplicationContext application;

    private final TransactionTemplate transaction = new TransactionTemplate(MANAGER);
    private Partition partition;

    private static AnnotationConfigApplicationContext start(Class<?> worker) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of("balsa.mode=client", "balsa.nodes=" + node.clientAddress())
                .applyTo(context);
        context.registerBean(DataSourceTransactionManager.class, () -> MANAGER);
        context.register(worker, BalsaAutoConfiguration.class);
        context.refresh();
        return context;
    }

    @BeforeAll
    static void startApplication() {
        SQL.execute("CREATE TABLE relayed (id BIGINT)");
        application = start(Lender.class);
    }

    @AfterAll
    static void stop() {
        application.close();
    }

    @BeforeEach
    @Timeout(60)
    void borrow() throws InterruptedException {
        SQL.update("DELETE FROM relayed");
        partition = application.getBean(Lender.class).partitions.take();
    }

    private String stored() {
        return observer.keyValues()
                .get("partition/lent/checkpoint/" + partition.number())
                .map(KeyValue::text)
                .orElse("none");
    }

    @Test
    void aFailedCommitSkipsNoRows() throws InterruptedException {
        try (AnnotationConfigApplicationContext relay = start(Relay.class)) {
            Relay.LAST_BATCH.await();
            relay.stop();
        }
        assertThat(SQL.queryForList("SELECT id FROM relayed")).hasSize(40).doesNotHaveDuplicates();
        assertThat(observer.keyValues().get("partition/outbox/checkpoint/0").map(KeyValue::text))
                .contains("40");
    }

    @Test
    void onlyItsTransactionSeesACheckpointBeforeTheCommit() {
        transaction.executeWithoutResult(status -> {
            partition.checkpoint(1);
            partition.checkpointAsync(2).join();
            assertThat(partition.checkpoint()).hasValue(2);
            assertThat(stored()).isEqualTo("none");
        });
        assertThat(stored()).isEqualTo("2");
    }

    @Test
    void aRollbackToASavepointRestoresTheCheckpoint() {
        transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
        transaction.executeWithoutResult(outer -> {
            partition.checkpoint(1);
            transaction.executeWithoutResult(inner -> {
                partition.checkpoint(2);
                inner.setRollbackOnly();
            });
        });
        assertThat(stored()).isEqualTo("1");
    }

    @Test
    void aCheckpointBelongsToTheInnermostTransaction() {
        transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        transaction.executeWithoutResult(outer -> {
            transaction.executeWithoutResult(inner -> partition.checkpoint(1));
            partition.checkpoint(2);
            outer.setRollbackOnly();
        });
        assertThat(stored()).isEqualTo("1");
        assertThat(partition.checkpoint()).hasValue(1);
    }

    @Test
    void aReadOnlyTransactionDelaysNothing() {
        transaction.setReadOnly(true);
        transaction.executeWithoutResult(status -> {
            partition.checkpoint(1);
            assertThat(stored()).isEqualTo("1");
        });
    }

    @Test
    void theApplicationMayStoreItsCheckpointAfterTheCommit() {
        transaction.executeWithoutResult(
                status -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        partition.checkpoint(1);
                    }
                }));
        assertThat(stored()).isEqualTo("1");
    }

    @Test
    void aLostPartitionRollsTheTransactionBack() {
        assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                    SQL.update("INSERT INTO relayed VALUES (1)");
                    partition.checkpoint(1);
                    observer.keyValues().delete("partition/lent/group/owner/" + partition.number());
                }))
                .isInstanceOf(PartitionLostException.class);
        assertThat(SQL.queryForList("SELECT id FROM relayed")).isEmpty();
        assertThat(stored()).isEqualTo("none");
    }
}
