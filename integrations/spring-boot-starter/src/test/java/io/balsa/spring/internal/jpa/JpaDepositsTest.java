package io.balsa.spring.internal.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.balsa.backends.internal.base.DatabaseServer;
import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.OneNodeTest;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OptimisticLockException;
import jakarta.persistence.Version;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** One application on H2 and PostgreSQL, with and without versions: it has the same results, and its unlocked code pays nothing. */
@Tag("slow")
class JpaDepositsTest extends OneNodeTest {
    @MappedSuperclass
    static class Wallet {
        @Id
        long id;

        int balance;
        String note;
    }

    @Entity(name = "Wallet")
    static class PlainWallet extends Wallet {}

    @Entity(name = "Wallet")
    static class VersionedWallet extends Wallet {
        @Version
        int version;

        @OneToMany(mappedBy = "wallet")
        List<Coin> coins = new ArrayList<>();
    }

    @Entity(name = "Coin")
    static class Coin {
        @Id
        long id;

        @Version
        int version;

        @ManyToOne
        VersionedWallet wallet;
    }

    @EnableTransactionManagement
    public static class Teller {
        @Transactional
        public void unlocked(Runnable body) {
            body.run();
        }

        @Transactional(readOnly = true)
        public void readOnly(Runnable body) {
            body.run();
        }

        @BalsaLock(value = "wallet", ttl = "2m", waitAtMost = "1m")
        @Transactional
        public void locked(Runnable body) {
            body.run();
        }

        @BalsaLock(value = "#{#p0}", ttl = "2m", waitAtMost = "1m")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void lockedInNewTransaction(String key, Runnable body) {
            body.run();
        }
    }

    private static DatabaseServer postgres;

    private final AtomicInteger statements = new AtomicInteger();
    private final AnnotationConfigApplicationContext application = new AnnotationConfigApplicationContext();

    private EntityManagerFactory factory;
    private EntityManager entities;
    private JdbcTemplate other;
    private Teller teller;

    @BeforeAll
    static void startPostgres(@TempDir Path directory) throws IOException {
        postgres = DatabaseServer.postgres(directory);
    }

    @AfterAll
    static void stopPostgres() throws Exception {
        if (postgres != null) {
            postgres.close();
        }
    }

    private void start(String database, boolean isVersioned) {
        String url = database.equals("H2") ? "jdbc:h2:mem:wallets;DB_CLOSE_DELAY=-1" : postgres.url();
        other = new JdbcTemplate(new DriverManagerDataSource(url));
        other.execute(
                """
                DROP TABLE IF EXISTS wallet, coin;
                CREATE TABLE wallet (id bigint, version int, balance int, note varchar); INSERT INTO wallet VALUES (1, 0, 0, 'new');
                CREATE TABLE coin (id bigint, version int, wallet_id bigint); INSERT INTO coin VALUES (1, 0, 1), (2, 0, 1)""");
        LocalContainerEntityManagerFactoryBean bean = new LocalContainerEntityManagerFactoryBean();
        bean.setDataSource(new DriverManagerDataSource(url) {
            @Override
            public Connection getConnection() throws SQLException {
                ProxyFactory connection = new ProxyFactory(super.getConnection());
                connection.addAdvice((MethodInterceptor) call -> {
                    statements.addAndGet(call.getMethod().getName().matches(".*(Statement|Savepoint|Schema)") ? 1 : 0);
                    return call.proceed();
                });
                return (Connection) connection.getProxy();
            }
        });
        bean.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        bean.setManagedTypes(
                isVersioned
                        ? PersistenceManagedTypes.of(VersionedWallet.class.getName(), Coin.class.getName())
                        : PersistenceManagedTypes.of(PlainWallet.class.getName()));
        bean.afterPropertiesSet();
        factory = bean.getObject();
        entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        TestPropertyValues.of("balsa.mode=client", "balsa.nodes=" + node.clientAddress(), "balsa.wait-for-cluster=1m")
                .applyTo(application);
        application.registerBean(EntityManagerFactory.class, () -> factory);
        application.registerBean(JpaTransactionManager.class, () -> new JpaTransactionManager(factory));
        application.register(Teller.class, BalsaAutoConfiguration.class);
        application.refresh();
        teller = application.getBean(Teller.class);
    }

    @AfterEach
    void stop() {
        application.close();
    }

    private void inRequest(Runnable request) {
        EntityManager view = BankTest.openInView(factory);
        try (view) {
            request.run();
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    private Wallet find() {
        return entities.createQuery("from Wallet", Wallet.class).getSingleResult();
    }

    private void set(String assignment) {
        set(assignment, "id = 1");
    }

    private void set(String assignment, String condition) {
        teller.unlocked(() -> entities.createQuery("update Wallet set " + assignment + " where " + condition)
                .executeUpdate());
    }

    @ParameterizedTest
    @CsvSource({"H2, false", "H2, true", "PostgreSQL, false", "PostgreSQL, true"})
    void aDepositAddsToTheCallersBulkUpdate(String database, boolean isVersioned) {
        start(database, isVersioned);
        Runnable program = () -> {
            Wallet wallet = find();
            set("balance = balance + 100");
            teller.locked(() -> wallet.balance++);
        };
        inRequest(program);
        assertThat(find().balance).isEqualTo(101);
        teller.unlocked(program);
        assertThat(find().balance).isEqualTo(202);
    }

    @ParameterizedTest
    @ValueSource(strings = {"H2", "PostgreSQL"})
    void aDetachedEntityOverwritesNoUpdateOfItsThread(String database) {
        start(database, false);
        Stream.<Runnable>of(
                        () -> set("balance = balance + 100"),
                        () -> set("balance = 500"),
                        () -> set("note = 'cancelled'"),
                        () -> set("note = concat(note, '!')"),
                        () -> teller.locked(() -> set("balance = balance + 100")),
                        () -> teller.locked(() -> set("note = 'theirs'")))
                .forEach(otherRequest -> {
                    Wallet wallet = find();
                    otherRequest.run();
                    assertRejected(wallet);
                    wallet.balance++;
                    wallet.note = "ours";
                    assertRejected(wallet);
                });
        Wallet wallet = find();
        set("note = 'frozen'");
        wallet.balance++;
        assertRejected(wallet);
    }

    private void assertRejected(Wallet wallet) {
        assertThatThrownBy(() -> save(wallet))
                .isInstanceOfAny(OptimisticLockingFailureException.class, OptimisticLockException.class);
    }

    private void save(Wallet wallet) {
        teller.lockedInNewTransaction("wallet", () -> entities.merge(wallet));
    }

    @ParameterizedTest
    @CsvSource({"H2, false", "H2, true", "PostgreSQL, false"})
    void anEditInAReadOnlyTransactionIsSavedOrRejected(String database, boolean isVersioned) {
        start(database, isVersioned);
        teller.readOnly(() -> {
            Wallet wallet = find();
            wallet.balance++;
            save(wallet);
        });
        assertThat(find().balance).isOne();
        teller.readOnly(() -> {
            Wallet wallet = find();
            wallet.balance++;
            other.execute("UPDATE wallet SET balance = balance + 1, version = version + 1");
            assertRejected(wallet);
        });
    }

    @Test
    void theOtherAttributesOfAReadOnlyEntityAreRefreshed() {
        start("H2", false);
        teller.readOnly(() -> {
            Wallet wallet = find();
            other.execute("UPDATE wallet SET balance = 100");
            for (String note : List.of("edited", "new")) {
                wallet.note = note;
                teller.lockedInNewTransaction(note, () -> entities.merge(wallet).balance++);
                assertThat(other.queryForObject("SELECT note FROM wallet", String.class))
                        .isEqualTo(note);
            }
        });
        assertThat(find().balance).isEqualTo(102);
    }

    @Test
    void aReadOnlyEntityOverwritesNoUpdateThatSkipsItsVersion() {
        start("H2", true);
        teller.readOnly(() -> {
            Wallet wallet = find();
            wallet.note = "edited";
            other.execute("UPDATE wallet SET balance = 100");
            teller.locked(() -> assertThat(wallet.balance).isEqualTo(100));
            save(wallet);
        });
        assertThat(find().balance).isEqualTo(100);
        assertThat(find().note).isEqualTo("edited");
        teller.readOnly(() -> {
            Wallet wallet = find();
            wallet.balance++;
            other.execute("UPDATE wallet SET balance = balance + 1");
            assertRejected(wallet);
        });
    }

    private int statementsOf(String assignment) {
        return statementsOf(assignment, "id = 1");
    }

    private int statementsOf(String assignment, String condition) {
        statements.set(0);
        set(assignment, condition);
        return statements.get();
    }

    @Test
    void onlyAPossibleClaimCostsAQuery() {
        start("PostgreSQL", false);
        CompletableFuture.runAsync(
                        () -> {
                            assertThat(statementsOf("note = 'a'")).isOne();
                            find();
                            assertThat(statementsOf("balance = 1")).isOne();
                            assertThat(statementsOf("balance = balance + 1")).isOne();
                            assertThat(statementsOf("note = 'b'")).isOne();
                            inRequest(() -> {
                                find();
                                assertThat(statementsOf("balance = 1")).isOne();
                                // The first claim also finds out whether the database supports the query.
                                set("note = 'b'");
                                assertThat(statementsOf("note = 'c'")).isEqualTo(4);
                            });
                            assertThat(statementsOf("note = 'd'", "note = 'c'")).isEqualTo(4);
                            statements.set(0);
                            teller.unlocked(() -> {
                                set("note = 'e'", "note = 'd'");
                                find();
                            });
                            assertThat(statements).hasValue(5);
                        },
                        task -> new Thread(task).start())
                .join();
    }

    @Test
    void aCopyOfTheTableStopsTheRefreshOnlyOnceUnlessItIsUsed() {
        start("PostgreSQL", false);
        other.execute("CREATE SCHEMA backup; CREATE TABLE backup.wallet AS TABLE wallet");
        try {
            Runnable deposit = () -> {
                Wallet wallet = find();
                other.execute("UPDATE wallet SET balance = balance + 100");
                teller.locked(() -> wallet.balance++);
            };
            assertThatThrownBy(() -> inRequest(deposit)).hasMessageContaining("newer 'balance'");
            inRequest(deposit);
            inRequest(deposit);
            assertThat(find().balance).isEqualTo(302);
            inRequest(() -> {
                teller.unlocked(() -> {
                    entities.createNativeQuery("SET LOCAL search_path = backup").executeUpdate();
                    find();
                });
                teller.locked(() -> assertThat(find().balance).isZero());
            });
            assertThat(statementsOf("balance = 1")).isOne();
        } finally {
            other.execute("DROP SCHEMA backup CASCADE");
        }
    }

    @Test
    void aLargeParameterIsNotCopied() {
        start("PostgreSQL", false);
        set("note = '" + find().note + "'");
        String note = "x".repeat(30_000_000);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        teller.unlocked(() -> entities.createQuery("update Wallet set note = ?1 where id = " + find().id)
                .setParameter(1, note)
                .executeUpdate());
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(3L * note.length());
    }

    @Test
    void versionedEntitiesGetNoHookAndTheirLazyCollectionsAreReloaded() {
        start("PostgreSQL", true);
        assertCoinsAfterAnInsert("", 3);
        assertThat(statementsOf("note = 'a'")).isOne();
        assertThat(factory.unwrap(SessionFactoryImplementor.class)
                        .getSessionFactoryOptions()
                        .getStatementInspector())
                .isNull();
    }

    @Test
    void aFetchJoinOfVersionedEntitiesStaysNarrowedAndAWholeOneIsThenReloaded() {
        start("H2", true);
        assertCoinsAfterAnInsert("join fetch w.coins c where c.id = 1", 1);
        assertCoinsAfterAnInsert("join fetch w.coins", 4);
        assertCoinsAfterAnInsert("join fetch w.coins c where c.id = 1", 1);
    }

    private void assertCoinsAfterAnInsert(String join, int size) {
        inRequest(() -> {
            VersionedWallet wallet = entities.createQuery("from Wallet w " + join, VersionedWallet.class)
                    .getSingleResult();
            assertThat(wallet.coins).isNotEmpty();
            other.execute("INSERT INTO coin SELECT max(id) + 1, 0, 1 FROM coin");
            teller.locked(() -> assertThat(wallet.coins).hasSize(size));
        });
    }
}
