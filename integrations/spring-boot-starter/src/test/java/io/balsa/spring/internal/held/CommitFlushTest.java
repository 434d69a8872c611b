package io.balsa.spring.internal.held;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.lock.LockLostException.Outcome;
import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.CurrentLock;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.OnBothKindsOfThread;
import io.balsa.spring.TestApplications;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FlushModeType;
import jakarta.persistence.Id;
import jakarta.persistence.PreUpdate;
import jakarta.persistence.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.FlushMode;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.JpaVendorAdapter;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.hibernate.HibernateTransactionManager;
import org.springframework.orm.jpa.hibernate.LocalSessionFactoryBuilder;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.EclipseLinkJpaVendorAdapter;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Under a lock, a JPA commit is checked after its flush. In all else it behaves as it does without a lock. */
@OnBothKindsOfThread
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class CommitFlushTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final List<String> MANAGERS = List.of("jpa", "eclipselink", "native jpa", "native");
    private static final DataSource DATABASE = new DriverManagerDataSource("jdbc:h2:mem:flush;DB_CLOSE_DELAY=-1");
    private static final JdbcTemplate SQL = new JdbcTemplate(DATABASE);

    /** What a test does in the middle of a flush. */
    private static volatile Runnable inFlush;

    /** The callbacks at the end of transactions. */
    private static final List<String> CALLBACKS = new ArrayList<>();

    private static final List<EntityManagerFactory> FACTORIES = new ArrayList<>();
    private static AnnotationConfigApplicationContext application;

    private AbstractPlatformTransactionManager manager;
    private TransactionTemplate transaction;

    @Entity(name = "Stock")
    public static class Stock {
        @Id
        long id;

        @Version
        int version;

        int amount;

        @PreUpdate
        void flushing() {
            inFlush.run();
        }
    }

    static class Guarded {
        @BalsaLock(value = "a", ttl = "1h")
        public void locked(Consumer<LockLease> work) {
            work.accept(CurrentLock.lease());
        }

        @LeaderOnly("a-leader")
        public void leading(Consumer<LockLease> work) {
            work.accept(CurrentLock.lease());
        }
    }

    private static final class Callbacks implements TransactionExecutionListener, TransactionSynchronization {
        @Override
        public void afterCommit(TransactionExecution transaction, Throwable failure) {
            CALLBACKS.add(failure == null ? "committed" : "commit failed");
        }

        @Override
        public void afterRollback(TransactionExecution transaction, Throwable failure) {
            CALLBACKS.add("rolled back");
        }

        @Override
        public void afterCompletion(int status) {
            CALLBACKS.add("status " + status);
        }
    }

    @BeforeAll
    static void start() {
        SQL.execute("CREATE TABLE Stock (id BIGINT PRIMARY KEY, version INT, amount INT CHECK (amount >= 0))");
        SessionFactory sessions = new LocalSessionFactoryBuilder(DATABASE)
                .addAnnotatedClasses(Stock.class)
                .buildSessionFactory();
        FACTORIES.add(sessions);
        application = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(TestApplications.of(1).properties(1)).applyTo(application);
        register("jpa", new JpaTransactionManager(factory(new HibernateJpaVendorAdapter())));
        register("eclipselink", new JpaTransactionManager(factory(new EclipseLinkJpaVendorAdapter())));
        register("native jpa", new JpaTransactionManager(sessions));
        register("native", new HibernateTransactionManager(sessions));
        application.register(Guarded.class, BalsaAutoConfiguration.class);
        application.refresh();
    }

    private static EntityManagerFactory factory(JpaVendorAdapter provider) {
        LocalContainerEntityManagerFactoryBean bean = new LocalContainerEntityManagerFactoryBean();
        bean.setPersistenceUnitName("flush");
        bean.setDataSource(DATABASE);
        bean.setJpaVendorAdapter(provider);
        bean.setManagedTypes(PersistenceManagedTypes.of(Stock.class.getName()));
        bean.setJpaPropertyMap(Map.of("eclipselink.weaving", "false", "eclipselink.cache.shared.default", "false"));
        bean.afterPropertiesSet();
        FACTORIES.add(bean.getObject());
        return bean.getObject();
    }

    private static void register(String name, AbstractPlatformTransactionManager manager) {
        manager.addListener(new Callbacks());
        application.registerBean(name, AbstractPlatformTransactionManager.class, () -> manager);
    }

    @AfterAll
    static void stop() {
        application.close();
        FACTORIES.forEach(EntityManagerFactory::close);
        SQL.execute("DROP TABLE Stock");
    }

    @BeforeEach
    void reset() {
        SQL.update("MERGE INTO Stock VALUES (1, 1, 10)");
        inFlush = () -> {};
        CALLBACKS.clear();
        use("jpa");
    }

    private void use(String name) {
        manager = application.getBean(name, AbstractPlatformTransactionManager.class);
        transaction = new TransactionTemplate(manager);
    }

    private EntityManager entities() {
        Object factory = ((ResourceTransactionManager) manager).getResourceFactory();
        return ((EntityManagerHolder) TransactionSynchronizationManager.getResource(factory)).getEntityManager();
    }

    private void take(int amount) {
        entities().find(Stock.class, 1L).amount -= amount;
    }

    private static int amount() {
        return SQL.queryForObject("SELECT amount FROM Stock", Integer.class);
    }

    private static void under(String guard, Consumer<LockLease> work) {
        switch (guard) {
            case "annotation" -> application.getBean(Guarded.class).locked(work);
            case "leader" -> {
                Election election = application.getBean(Elections.class).join("a-leader");
                await().until(() -> Optional.ofNullable(election.term())
                        .filter(term -> !term.isOver())
                        .isPresent());
                application.getBean(Guarded.class).leading(work);
            }
            default ->
                application.getBean(DistributedLock.class).withLock("a", HOUR, held -> {
                    work.accept(held.lease("a"));
                    return null;
                });
        }
    }

    private static void lose(LockLease lease) {
        CompletableFuture<Void> notified = new CompletableFuture<>();
        lease.onLost(() -> notified.complete(null));
        application
                .getBean(Session.class)
                .locks()
                .releaseAsync(LockId.parse(lease.id()))
                .join();
        assertThat(lease.renewAsync(HOUR).join()).isFalse();
        notified.join();
    }

    /** Goes on afterwards, as a driver does on a platform thread. */
    private static void loseAndIgnoreInterrupt(LockLease lease) {
        lose(lease);
        while (!Thread.interrupted()) {
            Thread.onSpinWait();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "jpa, annotation",
        "jpa, withLock",
        "jpa, leader",
        "eclipselink, annotation",
        "native jpa, annotation",
        "native, annotation"
    })
    void aLossDuringTheFlushRollsBack(String name, String guard) {
        use(name);
        assertThatThrownBy(() -> under(guard, lease -> {
                    inFlush = () -> loseAndIgnoreInterrupt(lease);
                    transaction.executeWithoutResult(_ -> take(1));
                }))
                .isInstanceOf(LockLostException.class)
                .hasRootCauseInstanceOf(RejectedCommit.class);
        assertThat(amount()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"annotation", "withLock"})
    void soDoesTheLossOfALockThatTheTransactionKeeps(String guard) {
        assertThatThrownBy(() -> transaction.executeWithoutResult(_ -> under(guard, lease -> {
                    inFlush = () -> lose(lease);
                    entities().setFlushMode(FlushModeType.COMMIT);
                    take(1);
                })))
                .isInstanceOf(LockLostException.class)
                .hasRootCauseInstanceOf(RejectedCommit.class);
        assertThat(amount()).isEqualTo(10);
    }

    @Test
    void anInnerTransactionFlushesOnlyItsOwnChanges() {
        TransactionTemplate inner = new TransactionTemplate(manager);
        inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        List<String> steps = new ArrayList<>();
        assertThatThrownBy(() -> under(
                        "annotation",
                        lease -> transaction.executeWithoutResult(_ -> {
                            inFlush = () -> steps.add("flush");
                            transaction.executeWithoutResult(_ -> take(1));
                            inner.executeWithoutResult(_ -> take(0));
                            steps.add("committed");
                            inFlush = () -> loseAndIgnoreInterrupt(lease);
                            inner.executeWithoutResult(_ -> take(2));
                            steps.add("committed after the loss");
                        })))
                .hasRootCauseInstanceOf(RejectedCommit.class);
        assertThat(steps).containsExactly("committed");
        assertThat(amount()).isEqualTo(10);
    }

    @Test
    void nothingIsFlushedUnderALockThatIsLostAlready() {
        inFlush = () -> CALLBACKS.add("flush");
        assertThatThrownBy(() -> under(
                        "withLock",
                        lease -> transaction.executeWithoutResult(_ -> {
                            take(1);
                            loseAndIgnoreInterrupt(lease);
                        })))
                .hasRootCauseInstanceOf(RejectedCommit.class);
        assertThat(CALLBACKS).containsExactly("rolled back");
    }

    @Test
    void aLossAfterTheLastCheckInterruptsOnlyAfterTheCommit() {
        List<Boolean> interrupts = new ArrayList<>();
        assertThatThrownBy(() -> under("annotation", lease -> {
                    transaction.executeWithoutResult(_ -> {
                        take(1);
                        entities()
                                .unwrap(org.hibernate.Session.class)
                                .getTransaction()
                                .runBeforeCompletion(() -> {
                                    lose(lease);
                                    interrupts.add(Thread.currentThread().isInterrupted());
                                });
                    });
                }))
                .isInstanceOfSatisfying(LockLostException.class, lost -> assertThat(lost.outcome())
                        .isEqualTo(Outcome.RETURNED));
        assertThat(interrupts).containsExactly(false);
        assertThat(amount()).isEqualTo(9);
    }

    @ParameterizedTest
    @FieldSource("MANAGERS")
    void aChangeIsWrittenOnce(String name) {
        use(name);
        under("annotation", _ -> transaction.executeWithoutResult(_ -> take(1)));
        assertThat(SQL.queryForList("SELECT * FROM Stock"))
                .containsExactly(Map.of("ID", 1L, "VERSION", 2, "AMOUNT", 9));
    }

    static Stream<String[]> programs() {
        return MANAGERS.stream().flatMap(name -> Stream.of(
                        "stale version",
                        "constraint",
                        "callback throws",
                        "callback throws IllegalStateException",
                        "callback throws DataAccessException",
                        "participant fails",
                        "read-only",
                        "manual",
                        "commit mode")
                .filter(program -> !(name.equals("eclipselink") && program.equals("manual")))
                .map(program -> new String[] {name, program}));
    }

    @ParameterizedTest
    @MethodSource("programs")
    void aLockChangesNoOutcome(String name, String program) {
        use(name);
        List<Object> expected = outcomeOf(program);
        under("withLock", _ -> assertThat(outcomeOf(program)).containsExactlyInAnyOrderElementsOf(expected));
    }

    /** The types of the exception and its causes, the callbacks, and what the database has. */
    private List<Object> outcomeOf(String program) {
        SQL.update("MERGE INTO Stock VALUES (1, 1, 10)");
        CALLBACKS.clear();
        inFlush = () -> CALLBACKS.add("flush");
        transaction.setReadOnly(program.equals("read-only"));
        Throwable failure = catchThrowable(() -> transaction.executeWithoutResult(_ -> {
            TransactionSynchronizationManager.registerSynchronization(new Callbacks());
            take(1);
            switch (program) {
                case "stale version" ->
                    new JdbcTemplate(new DriverManagerDataSource("jdbc:h2:mem:flush"))
                            .update("UPDATE Stock SET version = 7");
                case "constraint" -> take(100);
                case "callback throws" -> failFlush(new ArithmeticException());
                case "callback throws IllegalStateException" -> failFlush(new IllegalStateException());
                case "callback throws DataAccessException" -> failFlush(new DuplicateKeyException("taken"));
                case "participant fails" -> transaction.executeWithoutResult(TransactionExecution::setRollbackOnly);
                case "manual" -> entities().unwrap(org.hibernate.Session.class).setHibernateFlushMode(FlushMode.MANUAL);
                case "commit mode" -> entities().setFlushMode(FlushModeType.COMMIT);
                default -> {}
            }
        }));
        List<Object> outcome = new ArrayList<>(CALLBACKS);
        outcome.add(Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .map(cause -> cause.getClass().getName())
                .toList());
        outcome.add(amount());
        return outcome;
    }

    private static void failFlush(RuntimeException failure) {
        inFlush = () -> {
            throw failure;
        };
    }
}
