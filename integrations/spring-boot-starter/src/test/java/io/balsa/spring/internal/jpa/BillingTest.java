package io.balsa.spring.internal.jpa;

import com.zaxxer.hikari.HikariDataSource;
import io.balsa.backends.internal.base.DatabaseServer;
import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.OneNodeTest;
import jakarta.persistence.CascadeType;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinTable;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.NotFound;
import org.hibernate.annotations.ParamDef;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.annotations.TenantId;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** An application on PostgreSQL that has each method with and without {@link BalsaLock}. */
abstract class BillingTest extends OneNodeTest {
    @Entity(name = "Customer")
    @SQLRestriction("not deleted")
    @FilterDef(name = "paid", parameters = @ParamDef(name = "paid", type = Boolean.class))
    static class Customer {
        @Id
        long id;

        @TenantId
        String tenant;

        int balance;
        String status;
        Instant modified;
        boolean deleted;

        @OneToMany(mappedBy = "customer", cascade = CascadeType.ALL)
        @Filter(name = "paid", condition = "paid = :paid")
        List<Invoice> invoices = new ArrayList<>();

        @ManyToMany
        @JoinTable(name = "wish")
        List<Product> wishes = new ArrayList<>();

        @ElementCollection
        @CollectionTable(name = "tag")
        List<String> tags = new ArrayList<>();

        int due() {
            return invoices.stream().mapToInt(invoice -> invoice.amount).sum();
        }
    }

    @Entity(name = "Invoice")
    @SQLRestriction("not deleted and not hidden")
    static class Invoice {
        @Id
        long id;

        @TenantId
        String tenant;

        @Column(name = "misspelled")
        int amount;

        Stock stock;
        Packaging packaging;
        boolean paid;
        boolean deleted;

        @ManyToOne(fetch = FetchType.LAZY)
        Customer customer;

        @ManyToOne(fetch = FetchType.LAZY)
        Product product;
    }

    @Entity(name = "Product")
    static class Product {
        @Id
        long id;

        int price;
        byte[] image;
        Stock stock;

        @ManyToOne
        @NotFound
        Product successor;
    }

    @Embeddable
    static class Packaging {
        @ElementCollection
        @CollectionTable(name = "label")
        List<String> labels = new ArrayList<>();
    }

    @Embeddable
    static class Stock {
        Integer units;
        Integer reserved;
    }

    @EnableTransactionManagement
    public static class Unlocked {
        @Transactional
        public <T> T call(Customer customer, Supplier<T> body) {
            return body.get();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public <T> T callInNewTransaction(Customer customer, Supplier<T> body) {
            return body.get();
        }
    }

    public static class Locked extends Unlocked {
        @BalsaLock(keys = "customer-#{#p0}", ttl = "2m", waitAtMost = "1m")
        @Transactional
        public <T> T underKeys(List<Integer> ids, Supplier<T> body) {
            return body.get();
        }

        @LeaderOnly("billing")
        public <T> Optional<T> asLeader(Supplier<T> body) {
            return Optional.of(body.get());
        }

        @BalsaLock(value = "other", ttl = "2m", waitAtMost = "1m")
        public <T> T underOtherKey(Supplier<T> body) {
            return body.get();
        }

        @Override
        @BalsaLock(value = "customer", ttl = "2m", waitAtMost = "1m")
        public <T> T call(Customer customer, Supplier<T> body) {
            return body.get();
        }

        @Override
        @BalsaLock(value = "customer", ttl = "2m", waitAtMost = "1m")
        public <T> T callInNewTransaction(Customer customer, Supplier<T> body) {
            return body.get();
        }
    }

    private static final class Tenant implements CurrentTenantIdentifierResolver<String> {
        @Override
        public String resolveCurrentTenantIdentifier() {
            return "ours";
        }

        @Override
        public boolean validateExistingCurrentSessions() {
            return false;
        }
    }

    static EntityManager entities;
    static JpaTransactionManager transactions;
    static Unlocked unlocked;
    static Locked locked;
    /** Joins the application's transactions. */
    static JdbcTemplate jdbc;
    /** The second writer, who sees all rows. */
    static JdbcTemplate other;
    /** The transaction manager runs it first in each transaction. */
    static Runnable onBegin = () -> {};

    private static DatabaseServer server;
    private static HikariDataSource pool;
    private static EntityManagerFactory factory;
    private static AnnotationConfigApplicationContext application;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException, SQLException {
        server = DatabaseServer.postgres(directory);
        other = new JdbcTemplate(new SingleConnectionDataSource(server.connect(""), true));
        other.execute("CREATE ROLE shop LOGIN IN ROLE pg_read_all_data, pg_write_all_data");
        pool = new HikariDataSource();
        pool.setJdbcUrl(server.url() + "&user=shop");
        jdbc = new JdbcTemplate(pool);
        LocalContainerEntityManagerFactoryBean bean = new LocalContainerEntityManagerFactoryBean();
        bean.setDataSource(pool);
        bean.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        bean.setManagedTypes(
                PersistenceManagedTypes.of(Customer.class.getName(), Invoice.class.getName(), Product.class.getName()));
        // Nothing works without the application's own inspector.
        StatementInspector inspector = sql -> sql.replace("misspelled", "amount");
        bean.setJpaPropertyMap(Map.of(
                "hibernate.tenant_identifier_resolver",
                new Tenant(),
                "hibernate.session_factory.statement_inspector",
                inspector));
        bean.afterPropertiesSet();
        factory = bean.getObject();
        entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        transactions = new JpaTransactionManager(factory);
        transactions.addListener(new TransactionExecutionListener() {
            @Override
            public void afterBegin(TransactionExecution transaction, Throwable failure) {
                onBegin.run();
            }
        });
        application = new AnnotationConfigApplicationContext();
        TestPropertyValues.of("balsa.mode=client", "balsa.nodes=" + node.clientAddress(), "balsa.wait-for-cluster=1m")
                .applyTo(application);
        application.getBeanFactory().registerSingleton("database", factory);
        application.registerBean(JpaTransactionManager.class, () -> transactions);
        application.registerBean("unlocked", Unlocked.class);
        application.register(Locked.class, BalsaAutoConfiguration.class);
        application.refresh();
        unlocked = application.getBean("unlocked", Unlocked.class);
        locked = application.getBean(Locked.class);
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable started : new AutoCloseable[] {application, factory, pool, server}) {
            if (started != null) {
                started.close();
            }
        }
    }

    /** The second writer uses them from now on. */
    static void createTables(String schema) {
        other.execute(
                """
                DROP SCHEMA IF EXISTS ours, %1$s CASCADE; CREATE SCHEMA %1$s; SET search_path = %1$s;
                CREATE TABLE customer (id bigint PRIMARY KEY, balance int, status text, deleted bool DEFAULT false, tenant text DEFAULT 'ours',
                    modified timestamptz);
                CREATE TABLE invoice (id bigint PRIMARY KEY, amount int, paid bool, product_id bigint DEFAULT 1, customer_id bigint DEFAULT 1,
                    deleted bool DEFAULT false, tenant text DEFAULT 'ours', hidden bool DEFAULT false, units int, reserved int);
                CREATE TABLE product AS SELECT id, id AS price, 0 AS units, NULL::bytea AS image, NULL::bigint AS successor_id, 0 AS reserved
                    FROM generate_series(1, 3) id;
                CREATE TABLE label (invoice_id bigint, labels text);
                CREATE TABLE wish (customer_id bigint, wishes_id bigint);
                CREATE TABLE tag (customer_id bigint, tags text)"""
                        .formatted(schema));
    }

    static void resetRows() {
        other.execute(
                """
                DELETE FROM customer; DELETE FROM invoice; DELETE FROM wish; DELETE FROM tag;
                INSERT INTO customer VALUES (1, 0, 'new'); INSERT INTO invoice VALUES (1, 10, false, 1), (2, 1000, true, 2);
                INSERT INTO wish VALUES (1, 1), (1, 2); INSERT INTO tag VALUES (1, 'a'), (1, 'b')""");
    }

    static List<String> rows() {
        return other.queryForList(
                "SELECT c::text FROM customer c UNION SELECT i::text FROM invoice i ORDER BY 1", String.class);
    }

    /** As with open-in-view. */
    static <T> T inRequest(Supplier<T> request) {
        EntityManager view = BankTest.openInView(factory);
        try (view) {
            return request.get();
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    static Invoice newInvoice(Customer customer) {
        Invoice invoice = new Invoice();
        invoice.id = 9;
        invoice.amount = 2;
        invoice.customer = customer;
        return invoice;
    }
}
