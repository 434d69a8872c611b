package io.balsa.spring.internal.jpa;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.OneNodeTest;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.Lob;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MapsId;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.PostLoad;
import jakarta.persistence.Version;
import java.io.Serializable;
import java.math.BigDecimal;
import java.sql.Blob;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.h2.api.Trigger;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.stat.Statistics;
import org.hibernate.type.SqlTypes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Each test is a request with open-in-view: it reads, another holder writes, and then it gets the lock. */
abstract class BankTest extends OneNodeTest {
    @Entity(name = "Account")
    static class Account {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;

        int balance;
        String name;
        Instant seen;
        BigDecimal rate;
        Address address = new Address("Oslo", "Storgata");
        Limits limits = new Limits();

        @Lob
        Blob photo;

        @Convert(converter = NoteConverter.class)
        StringBuilder note = new StringBuilder("new");

        @ManyToOne(fetch = FetchType.LAZY)
        Account parent;

        @OneToMany(cascade = CascadeType.ALL)
        List<Account> children = new ArrayList<>();

        @OneToOne(mappedBy = "account", cascade = CascadeType.ALL, orphanRemoval = true)
        Card card;

        @OneToMany(cascade = CascadeType.ALL, orphanRemoval = true)
        @JoinColumn(nullable = false)
        List<Booking> bookings = new ArrayList<>();

        @ElementCollection
        Set<String> tags = new HashSet<>();

        @ElementCollection
        @OrderColumn
        int[] pins = {1, 2};

        @JdbcTypeCode(SqlTypes.JSON)
        Settings settings = new Settings();

        @JdbcTypeCode(SqlTypes.JSON)
        List<Settings> history = new ArrayList<>(List.of(new Settings()));

        transient int cents;

        @PostLoad
        void derive() {
            cents = 100 * balance;
        }

        int balance() {
            return balance;
        }
    }

    static class Settings {
        public String language = "en";
    }

    @Embeddable
    record Address(String city, String street) {}

    @Embeddable
    static class Limits {
        int daily;

        @ElementCollection
        Map<String, Integer> perShop = new HashMap<>();
    }

    /** For a type without {@code equals}. */
    static class NoteConverter implements AttributeConverter<StringBuilder, String> {
        @Override
        public String convertToDatabaseColumn(StringBuilder note) {
            return String.valueOf(note);
        }

        @Override
        public StringBuilder convertToEntityAttribute(String column) {
            return new StringBuilder(column);
        }
    }

    @Entity(name = "Booking")
    static class Booking {
        @Id
        @GeneratedValue
        Long id;

        @Version
        int version;

        int amount;
        String text;
    }

    @Entity(name = "Card")
    static class Card {
        @Id
        Long id;

        @OneToOne
        @MapsId
        Account account;
    }

    @Entity(name = "Total")
    @IdClass(TotalId.class)
    static class Total {
        @Id
        long owner;

        @Id
        int week;

        int amount;
    }

    record TotalId(long owner, int week) implements Serializable {}

    @Entity(name = "Asset")
    @Inheritance(strategy = InheritanceType.JOINED)
    static class Asset {
        @Id
        long id;

        Instant modified;

        @Column(columnDefinition = "CHAR(8)")
        String status = "new";
    }

    @Entity(name = "Bond")
    static class Bond extends Asset {
        int units;
    }

    /** The result of a native query. Its table is dropped. */
    @Entity(name = "Report")
    static class Report {
        @Id
        long id;
    }

    /** Commits the previous holder's deposit while the fence's statement runs. */
    public static class LateCommit implements Trigger {
        @Override
        public void fire(Connection connection, Object[] before, Object[] after) {
            elsewhere(factory, other -> other.createQuery("update Account set balance = 10")
                    .executeUpdate());
        }
    }

    @EnableTransactionManagement
    @EnableMethodSecurity
    public static class Bank {
        @PreAuthorize("#p0.get() != null")
        @BalsaLock("account")
        @Transactional
        public void secured(Supplier<?> expression, Runnable body) {
            body.run();
        }

        @BalsaLock("account")
        @Transactional
        public void withArgument(Object argument, Runnable body) {
            body.run();
        }

        @BalsaLock("account")
        @Transactional
        public void locked(Runnable body) {
            body.run();
        }

        @BalsaLock("account")
        @Transactional
        public void deposit(Account account) {
            account.balance++;
        }

        @BalsaLock(value = "week-#{#p0}", ttl = "2m")
        @Transactional
        public void byWeek(int week, Runnable body) {
            body.run();
        }

        @BalsaLock("account")
        public void inSteps(Object argument, Runnable body) {
            body.run();
        }

        @BalsaLock("other")
        public void withoutTransaction(Runnable body) {
            body.run();
        }

        @BalsaLock("account")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void inNewTransaction(Runnable body) {
            body.run();
        }

        @BalsaLock(value = "account", fence = "fence")
        @Transactional
        public void fenced(Runnable body) {
            body.run();
        }
    }

    static EntityManagerFactory factory;
    static AnnotationConfigApplicationContext application;
    static Bank bank;
    static boolean claimsRepeatableRead;
    static TransactionTemplate outer;

    EntityManager view;
    long id;

    @BeforeAll
    static void start() {
        factory = database("entities");
        elsewhere(factory, other -> other.createNativeQuery("DROP TABLE Report").executeUpdate());
        application = application(context -> context.getBeanFactory().registerSingleton("database", factory));
        bank = application.getBean(Bank.class);
        outer = new TransactionTemplate(application.getBean(JpaTransactionManager.class));
    }

    static AnnotationConfigApplicationContext application(Consumer<AnnotationConfigApplicationContext> setup) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        setup.accept(context);
        TestPropertyValues.of("balsa.mode=client", "balsa.nodes=" + node.clientAddress(), "balsa.wait-for-cluster=1m")
                .applyTo(context);
        context.registerBean(JpaTransactionManager.class, () -> new JpaTransactionManager(factory));
        context.register(Bank.class, BalsaAutoConfiguration.class);
        context.refresh();
        return context;
    }

    static EntityManagerFactory database(String name) {
        LocalContainerEntityManagerFactoryBean bean = new LocalContainerEntityManagerFactoryBean();
        bean.setDataSource(new DriverManagerDataSource("jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1") {
            @Override
            public Connection getConnection() throws SQLException {
                ProxyFactory connection = new ProxyFactory(super.getConnection());
                connection.addAdvice((MethodInterceptor) call ->
                        claimsRepeatableRead && call.getMethod().getName().equals("getTransactionIsolation")
                                ? Connection.TRANSACTION_REPEATABLE_READ
                                : call.proceed());
                return (Connection) connection.getProxy();
            }
        });
        bean.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        bean.setManagedTypes(PersistenceManagedTypes.of(
                Stream.of(Account.class, Booking.class, Card.class, Total.class, Report.class, Asset.class, Bond.class)
                        .map(Class::getName)
                        .toArray(String[]::new)));
        bean.setJpaPropertyMap(Map.of(
                "hibernate.hbm2ddl.auto",
                "create",
                "hibernate.generate_statistics",
                true,
                "hibernate.session.events.log",
                false));
        bean.afterPropertiesSet();
        return bean.getObject();
    }

    @AfterAll
    static void stop() {
        application.close();
        factory.close();
    }

    @BeforeEach
    void beginRequest() {
        Account account = new Account();
        account.bookings.add(new Booking());
        elsewhere(factory, other -> other.persist(account));
        id = account.id;
        view = openInView(factory);
    }

    /** As {@code OpenEntityManagerInViewInterceptor} does. */
    static EntityManager openInView(EntityManagerFactory database) {
        EntityManager manager = database.createEntityManager();
        TransactionSynchronizationManager.bindResource(database, new EntityManagerHolder(manager));
        return manager;
    }

    @AfterEach
    void endRequest() {
        claimsRepeatableRead = false;
        TransactionSynchronizationManager.unbindResourceIfPossible(factory);
        view.close();
    }

    static void elsewhere(EntityManagerFactory database, Consumer<EntityManager> work) {
        try (EntityManager other = database.createEntityManager()) {
            other.getTransaction().begin();
            work.accept(other);
            other.getTransaction().commit();
        }
    }

    void otherHolder(Consumer<Account> change) {
        elsewhere(factory, other -> change.accept(other.find(Account.class, id)));
    }

    void assertStored(Function<Account, Object> attribute, Object expected) {
        otherHolder(account -> assertThat(attribute.apply(account)).isEqualTo(expected));
    }

    Account read() {
        return view.find(Account.class, id);
    }

    Account readStale() {
        Account account = read();
        otherHolder(other -> other.balance += 10);
        return account;
    }

    static Statistics statistics() {
        Statistics statistics = factory.unwrap(SessionFactory.class).getStatistics();
        statistics.clear();
        return statistics;
    }

    /** Loads so many entities that the earlier ones are not among the recent. */
    List<Total> fillContext() {
        elsewhere(factory, other -> {
            for (int week = 0; week < 60; week++) {
                Total total = new Total();
                total.owner = id;
                total.week = week;
                other.persist(total);
            }
        });
        return view.createQuery("from Total where owner = " + id, Total.class).getResultList();
    }
}
