package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.lock.DistributedLock;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FetchType;
import jakarta.persistence.FlushModeType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.Lob;
import jakarta.persistence.LockModeType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MapsId;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.OptimisticLockException;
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
import javax.sql.rowset.serial.SerialBlob;
import org.aopalliance.intercept.MethodInterceptor;
import org.h2.api.Trigger;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.stat.Statistics;
import org.hibernate.type.SqlTypes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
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
@Tag("slow")
class EntitiesUnderLockTest extends OneNodeTest {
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

    private static EntityManagerFactory factory;
    private static AnnotationConfigApplicationContext application;
    private static Bank bank;
    private static boolean claimsRepeatableRead;
    private static TransactionTemplate outer;

    private EntityManager view;
    private long id;

    @BeforeAll
    static void start() {
        factory = database("entities");
        elsewhere(factory, other -> other.createNativeQuery("DROP TABLE Report").executeUpdate());
        application = application(context -> context.getBeanFactory().registerSingleton("database", factory));
        bank = application.getBean(Bank.class);
        outer = new TransactionTemplate(application.getBean(JpaTransactionManager.class));
    }

    private static AnnotationConfigApplicationContext application(Consumer<AnnotationConfigApplicationContext> setup) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        setup.accept(context);
        TestPropertyValues.of("balsa.mode=client", "balsa.nodes=" + node.clientAddress(), "balsa.wait-for-cluster=1m")
                .applyTo(context);
        context.registerBean(JpaTransactionManager.class, () -> new JpaTransactionManager(factory));
        context.register(Bank.class, BalsaAutoConfiguration.class);
        context.refresh();
        return context;
    }

    private static EntityManagerFactory database(String name) {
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
                Stream.of(Account.class, Booking.class, Card.class, Total.class, Report.class)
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
    private static EntityManager openInView(EntityManagerFactory database) {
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

    private static void elsewhere(EntityManagerFactory database, Consumer<EntityManager> work) {
        try (EntityManager other = database.createEntityManager()) {
            other.getTransaction().begin();
            work.accept(other);
            other.getTransaction().commit();
        }
    }

    private void otherHolder(Consumer<Account> change) {
        elsewhere(factory, other -> change.accept(other.find(Account.class, id)));
    }

    private void assertStored(Function<Account, Object> attribute, Object expected) {
        otherHolder(account -> assertThat(attribute.apply(account)).isEqualTo(expected));
    }

    private Account read() {
        return view.find(Account.class, id);
    }

    private Account readStale() {
        Account account = read();
        otherHolder(other -> other.balance += 10);
        return account;
    }

    private static Statistics statistics() {
        Statistics statistics = factory.unwrap(SessionFactory.class).getStatistics();
        statistics.clear();
        return statistics;
    }

    private static void assertRejected(String cause) {
        assertThatThrownBy(() -> bank.locked(() -> {
                    throw new AssertionError("the method has run");
                }))
                .isInstanceOf(OptimisticLockingFailureException.class)
                .hasMessageContainingAll(cause, "lock 'account'", "inside the locked method");
    }

    @Test
    void theMethodFindsTheCurrentState() {
        readStale();
        bank.locked(() -> read().balance++);
        assertStored(Account::balance, 11);
    }

    @Test
    void anArgumentIsCurrentAndStaysManaged() {
        Account account = readStale();
        bank.deposit(account);
        assertThat(account.balance).isEqualTo(11);
        assertThat(account.cents).isEqualTo(1000);
        assertThat(account.bookings).hasSize(1);
        outer.executeWithoutResult(status -> account.name = "later");
        assertStored(stored -> stored.name + stored.balance, "later11");
    }

    @Test
    void whatAnEarlierCallHasWrittenIsRefreshedToo() {
        bank.locked(() -> read().balance++);
        bank.deposit(readStale());
        assertStored(Account::balance, 12);
        readStale().balance++;
        assertRejected("'balance'");
    }

    @Test
    void aMethodWithoutATransactionIsCurrentAndFlushesNothing() {
        readStale().name = "pending";
        bank.withoutTransaction(() -> assertThat(read().balance).isEqualTo(10));
        assertStored(stored -> stored.name, null);
    }

    @Test
    void anOuterTransactionIsCurrentWithoutOpenInView() {
        endRequest();
        outer.executeWithoutResult(status -> {
            view = ((EntityManagerHolder) TransactionSynchronizationManager.getResource(factory)).getEntityManager();
            bank.deposit(readStale());
        });
        view = openInView(factory);
        assertStored(Account::balance, 11);
    }

    /** H2 would reject the update itself. To act like MySQL, it reads committed rows, and the other write comes after the refresh. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUpdateFromAnOlderSnapshotFails(boolean isFlushedByQuery) {
        claimsRepeatableRead = true;
        outer.executeWithoutResult(status -> bank.locked(() -> read().name = "mine"));
        assertThatThrownBy(() -> outer.executeWithoutResult(status -> bank.locked(() -> {
                    readStale().balance++;
                    if (isFlushedByQuery) {
                        view.createQuery("select count(*) from Account", Long.class)
                                .getSingleResult();
                    }
                })))
                .isInstanceOf(
                        isFlushedByQuery ? OptimisticLockException.class : OptimisticLockingFailureException.class)
                .hasMessageContaining("'balance'");
        assertStored(stored -> stored.name + stored.balance, "mine10");
    }

    @Test
    void aRowFromALockingReadIsNotReplacedByTheOlderSnapshot() {
        claimsRepeatableRead = true;
        Booking booking = new Booking();
        otherHolder(other -> other.bookings.add(booking));
        outer.executeWithoutResult(status -> {
            view.find(Booking.class, booking.id, LockModeType.PESSIMISTIC_WRITE);
            Statistics statistics = statistics();
            bank.locked(() -> assertThat(statistics.getPrepareStatementCount()).isZero());
        });
    }

    @Test
    void aFailedOuterTransactionCanStillCallALockedMethod() {
        outer.executeWithoutResult(status -> {
            readStale().balance++;
            view.getTransaction().setRollbackOnly();
            bank.inNewTransaction(status::setRollbackOnly);
        });
        assertStored(Account::balance, 10);
    }

    @Test
    void theCallersChangesOfOtherAttributesAreKept() throws Exception {
        Blob photo = new SerialBlob(new byte[1]);
        otherHolder(other -> other.photo = photo);
        Account account = readStale();
        account.name = "mine ";
        account.note.append("er");
        account.photo = new SerialBlob(new byte[2]);
        account.tags.add("vip");
        account.bookings.get(0).amount = 5;
        account.bookings.add(new Booking());
        bank.deposit(account);
        assertStored(stored -> stored.name + stored.note + stored.tags + stored.balance, "mine newer[vip]11");
        assertStored(
                stored -> stored.bookings.stream()
                        .map(each -> each.amount)
                        .sorted()
                        .toList(),
                List.of(0, 5));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    void aChangeOfAStaleAttributeFailsTheCall(int amount) {
        readStale().balance += amount;
        assertRejected("'balance'");
        assertStored(Account::balance, 10);
        assertThat(application.getBean(DistributedLock.class).isLocked("account"))
                .isFalse();
    }

    @Test
    void aChangeOfAStaleCollectionFailsTheCall() {
        read().tags.add("mine");
        otherHolder(other -> other.tags.add("theirs"));
        assertRejected("'tags'");
    }

    @Test
    void roundingByTheDatabaseIsNoConflict() {
        bank.locked(() -> {
            read().seen = Instant.ofEpochSecond(1, 123_456_789);
            read().rate = new BigDecimal("0.12645");
        });
        read().seen = Instant.EPOCH;
        read().rate = BigDecimal.ONE;
        bank.deposit(read());
        assertStored(stored -> stored.seen, Instant.EPOCH);
    }

    @Test
    void pendingInsertsAndDeletesAreKept() {
        outer.executeWithoutResult(status -> {
            view.remove(read());
            Account account = new Account();
            account.tags.add("new");
            account.bookings.add(new Booking());
            account.card = new Card();
            account.card.account = account;
            view.persist(account);
            bank.deposit(account);
            bank.withoutTransaction(view::flush);
            assertThat(read()).isNull();
            id = account.id;
        });
        bank.deposit(read());
        assertStored(
                stored -> List.of(stored.balance, stored.tags.size(), stored.bookings.size(), stored.card.id),
                List.of(2, 1, 1, id));
    }

    private Booking readStaleBooking() {
        Booking booking = read().bookings.get(0);
        otherHolder(other -> other.bookings.get(0).amount += 10);
        return booking;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVersionThatTheCallerHasReadStillRejectsAStaleWrite(boolean isSecured) {
        Booking booking = readStaleBooking();
        int computed = booking.amount + 1;
        Consumer<Runnable> method = isSecured ? body -> bank.secured(this::read, body) : bank::locked;
        assertThatThrownBy(() -> method.accept(() -> booking.amount = computed))
                .isInstanceOf(OptimisticLockingFailureException.class);
        assertStored(stored -> stored.bookings.get(0).amount, 10);
    }

    @Test
    void aVersionThatOnlyTheSecurityExpressionHasReadIsRefreshed() {
        read();
        bank.secured(
                () -> List.of(readStaleBooking(), fillContext()),
                () -> read().bookings.get(0).amount++);
        assertStored(stored -> stored.bookings.get(0).amount, 11);
    }

    /** Loads so many entities that the earlier ones are not among the recent. */
    private List<Total> fillContext() {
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachLockOfALoopReadsABoundedNumberOfRows(boolean isOneTransaction) {
        List<Total> totals = fillContext();
        Statistics statistics = statistics();
        Runnable loop = () -> totals.forEach(total -> bank.byWeek(total.week, () -> {
            total.amount++;
            view.createQuery("select count(*) from Card", Long.class).getSingleResult();
        }));
        if (isOneTransaction) {
            outer.executeWithoutResult(status -> loop.run());
        } else {
            loop.run();
        }
        assertThat(statistics.getEntityUpdateCount()).isEqualTo(totals.size());
        assertThat(statistics.getEntityLoadCount()).isLessThanOrEqualTo(33L * totals.size());
        assertThat(statistics.getPrepareStatementCount()).isLessThanOrEqualTo(4L * totals.size());
    }

    @Test
    void theCheckAtTheFlushReadsNoUnchangedCollection() {
        otherHolder(other -> Stream.generate(Booking::new).limit(100).forEach(other.bookings::add));
        Account account = read();
        Hibernate.initialize(account.bookings);
        Statistics statistics = statistics();
        bank.locked(() -> account.balance++);
        assertThat(statistics.getEntityLoadCount()).isLessThan(40);
    }

    @Test
    void inALargeContextTheArgumentsAreCurrent() {
        Account account = read();
        otherHolder(other -> other.children.add(new Account()));
        Account child = account.children.get(0);
        fillContext();
        for (Object argument : List.of(account, id, List.of(account), new Long[] {id, null})) {
            readStale();
            otherHolder(other -> other.children.get(0).balance++);
            bank.withArgument(argument, () -> account.balance += child.balance);
        }
        assertStored(Account::balance, 40 + 1 + 2 + 3 + 4);
    }

    static Stream<Consumer<Account>> changes() {
        return Stream.of(
                account -> account.balance++,
                account -> account.name += "x",
                account -> account.pins[0]++,
                account -> account.limits.perShop.merge("a", 1, Integer::sum));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void inALargeContextAnotherStaleWriteFails(Consumer<Account> change) {
        Hibernate.initialize(read().limits.perShop);
        fillContext();
        otherHolder(change);
        assertThatThrownBy(() -> bank.locked(() -> {
                    bank.withoutTransaction(() -> {});
                    change.accept(read());
                }))
                .isInstanceOf(OptimisticLockingFailureException.class);
    }

    /** Hibernate writes an account at each flush, since its note has no {@code equals}. */
    @Test
    void inALargeContextAnUnchangedAttributeOverwritesNothing() {
        readStale();
        fillContext();
        assertThatThrownBy(() -> bank.locked(() -> {})).hasMessageContaining("'balance'");
        assertStored(Account::balance, 10);
    }

    @Test
    void theMethodMayMirrorItsOwnBulkUpdate() {
        read();
        fillContext();
        bank.locked(() -> {
            view.createQuery("update Account set name = 'paid'")
                    .setFlushMode(FlushModeType.COMMIT)
                    .executeUpdate();
            read().name = "paid";
        });
        assertStored(stored -> stored.name, "paid");
    }

    @Test
    void writesAfterTheLockAreNotChecked() {
        read();
        fillContext();
        bank.locked(() -> {});
        outer.executeWithoutResult(status -> readStale().balance = 1);
        assertStored(Account::balance, 1);
    }

    @Test
    void anEntityWithoutATableIsLeftAlone() {
        outer.executeWithoutResult(status -> {
            Object report =
                    view.createNativeQuery("SELECT 1 AS id", Report.class).getSingleResult();
            bank.deposit(readStale());
            assertThat(view.contains(report)).isTrue();
        });
        bank.deposit(readStale());
        assertStored(Account::balance, 22);
    }

    @Test
    void loadedCollectionsAreCurrent() {
        Account account = read();
        List.of(account.tags, account.bookings, account.limits.perShop).forEach(Hibernate::initialize);
        otherHolder(other -> {
            other.tags.add("theirs");
            other.bookings.clear();
            other.bookings.addAll(List.of(new Booking(), new Booking()));
            other.limits.perShop.put("a", 10);
            other.pins[0] = 2;
            other.pins[1] = 1;
        });
        bank.locked(() -> {
            assertThat(account.tags).containsExactly("theirs");
            assertThat(account.bookings).hasSize(2);
            assertThat(account.pins).containsExactly(2, 1);
            account.bookings.remove(0);
            account.limits.perShop.merge("a", 1, Integer::sum);
        });
        assertStored(stored -> List.of(stored.bookings.size(), stored.limits.perShop.get("a")), List.of(1, 11));
    }

    @Test
    void anUnchangedCollectionStaysTheSameObject() {
        List<Booking> bookings = readStale().bookings;
        bookings.forEach(booking -> bank.locked(() -> booking.amount++));
        assertThat(read().bookings).isSameAs(bookings);
    }

    @Test
    void embeddablesAndAssociationsAreCurrent() {
        Account account = read();
        Account parent = new Account();
        elsewhere(factory, other -> other.persist(parent));
        otherHolder(other -> {
            other.address = new Address("Bergen", "Storgata");
            other.limits.daily = 7;
            other.parent = parent;
            other.note.append("s");
            other.settings.language = "no";
            other.card = new Card();
            other.card.account = other;
        });
        bank.locked(() -> {
            assertThat(account.address.city()).isEqualTo("Bergen");
            assertThat(account.note).hasToString("news");
            assertThat(account.settings.language).isEqualTo("no");
            assertThat(account.parent).isSameAs(view.getReference(Account.class, parent.id));
            assertThat(account.card.account).isSameAs(account);
            account.limits.daily++;
        });
        assertStored(stored -> stored.limits.daily, 8);
    }

    @Test
    void anEntityWithACompositeKeyIsCurrentAndNotWrittenBack() {
        Total total = new Total();
        total.owner = id;
        bank.locked(() -> view.persist(total));
        elsewhere(factory, other -> other.find(Total.class, new TotalId(id, 0)).amount = 10);
        Statistics statistics = statistics();
        bank.locked(() -> assertThat(total.amount).isEqualTo(10));
        assertThat(statistics.getEntityUpdateCount()).isZero();

        claimsRepeatableRead = true;
        outer.executeWithoutResult(status -> bank.locked(() -> total.amount++));
        assertThat(statistics.getEntityUpdateCount()).isOne();
    }

    @Test
    void proxiesStayLazyAndAreCurrent() {
        Account proxy = view.getReference(Account.class, id);
        Statistics statistics = statistics();
        bank.locked(() -> {});
        assertThat(statistics.getPrepareStatementCount()).isZero();
        assertThat(proxy.balance()).isZero();
        otherHolder(other -> other.balance = 10);
        bank.locked(() -> assertThat(proxy.balance()).isEqualTo(10));
        assertThat(Hibernate.isInitialized(Hibernate.unproxy(proxy, Account.class).tags))
                .isFalse();
    }

    @Test
    void aReadOnlyEntityIsCurrent() {
        view.unwrap(Session.class).setReadOnly(readStale(), true);
        bank.locked(() -> assertThat(read().balance).isEqualTo(10));
    }

    private Account readDeleted() {
        Account account = read();
        Hibernate.initialize(account.bookings);
        elsewhere(factory, other -> other.remove(other.find(Account.class, id)));
        return account;
    }

    @Test
    void aDeletedRowIsNotFound() {
        readDeleted();
        bank.locked(() -> assertThat(read()).isNull());
    }

    @Test
    void aDeletedRowFailsTheCallIfItIsAnArgumentOrWasChanged() {
        Account account = readDeleted();
        assertThatThrownBy(() -> bank.deposit(account)).hasMessageContaining("its row was deleted");
        account.balance++;
        assertRejected("its row was deleted");
    }

    @Test
    void aNestedLockRefreshesAndAReenteredOneReadsNothing() {
        bank.locked(() -> {
            readStale().name = "outer";
            Statistics statistics = statistics();
            bank.locked(() -> {});
            assertThat(statistics.getPrepareStatementCount()).isZero();
            bank.withoutTransaction(() -> read().balance++);
        });
        assertStored(stored -> stored.name + stored.balance, "outer11");
    }

    @Test
    void theCallersOpenCursorSurvives() {
        otherHolder(other -> other.bookings.addAll(List.of(new Booking(), new Booking())));
        Runnable scroll = () -> {
            try (Stream<Booking> bookings = view.createQuery(
                            "select b from Account a join a.bookings b where a.id = " + id, Booking.class)
                    .getResultStream()) {
                bookings.forEach(booking -> bank.withoutTransaction(() -> booking.amount++));
            }
        };
        scroll.run();
        outer.executeWithoutResult(status -> scroll.run());
        assertStored(
                stored -> stored.bookings.stream().mapToInt(each -> each.amount).sum(), 6);
    }

    @Test
    void aCommitThatTheFenceHasWaitedForIsSeen() {
        JdbcTemplate sql = new JdbcTemplate(
                application.getBean(JpaTransactionManager.class).getDataSource());
        sql.execute("CREATE TABLE fence (resource_name VARCHAR(512) PRIMARY KEY, newest_token BIGINT NOT NULL)");
        sql.execute("CREATE TRIGGER late BEFORE INSERT ON fence CALL '" + LateCommit.class.getName() + "'");
        Account account = read();
        bank.fenced(() -> account.balance++);
        assertStored(Account::balance, 11);
    }

    @Test
    void eachDatabaseIsCurrent() {
        try (EntityManagerFactory second = database("more-entities");
                EntityManager secondView = openInView(second)) {
            try {
                elsewhere(second, other -> other.persist(new Account()));
                Account account = secondView.find(Account.class, 1L);
                elsewhere(second, other -> other.find(Account.class, 1L).balance = 5);
                readStale();
                bank.locked(() -> assertThat(read().balance + account.balance).isEqualTo(15));
            } finally {
                TransactionSynchronizationManager.unbindResource(second);
            }
        }
    }

    /** Still managed, but by the context of another thread. */
    private void withForeign(Consumer<Account> work) {
        try (EntityManager other = factory.createEntityManager()) {
            Account account = other.find(Account.class, id);
            Hibernate.initialize(account.tags);
            work.accept(account);
        }
    }

    static Stream<Consumer<Account>> foreignChanges() {
        return Stream.of(
                account -> account.balance++,
                account -> account.note.append("s"),
                account -> account.limits.daily++,
                account -> account.parent = account,
                account -> account.tags.add("theirs"));
    }

    @ParameterizedTest
    @MethodSource("foreignChanges")
    void savingAStaleEntityOfAnotherContextFailsEachTime(Consumer<Account> change) {
        withForeign(account -> {
            otherHolder(change);
            account.balance++;
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> bank.locked(() -> view.merge(account)))
                        .isInstanceOf(OptimisticLockingFailureException.class)
                        .hasMessageContaining("would overwrite a newer");
            }
        });
    }

    @Test
    void aCurrentDetachedEntityIsSavedRepeatedlyAndAfterARollback() {
        Account account = readStale();
        bank.deposit(account);
        Hibernate.initialize(account.tags);
        for (boolean commits : List.of(true, false, true, true)) {
            view.clear();
            account.tags.add("tag" + account.balance++);
            outer.executeWithoutResult(status -> bank.locked(() -> {
                view.merge(account);
                view.flush();
                view.merge(account);
                if (!commits) {
                    status.setRollbackOnly();
                }
            }));
        }
        assertStored(stored -> List.of(stored.balance, stored.tags.size()), List.of(15, 4));
    }

    @Test
    void anEntityThatTheTransactionHasInsertedAndDetachedIsSaved() {
        outer.executeWithoutResult(status -> {
            Account account = new Account();
            view.persist(account);
            id = account.id;
            account.balance++;
            view.flush();
            view.clear();
            bank.locked(() -> view.merge(account).balance++);
        });
        assertStored(Account::balance, 2);
    }

    @Test
    void aStaleDetachedEntityMayBeReadOrDeleted() {
        Account account = readStale();
        view.clear();
        bank.withArgument(account, () -> read().balance++);
        bank.locked(() -> view.remove(view.merge(account)));
        assertThat(read()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"before,false", "under,false", "detached,false", "before,true", "under,true", "detached,true"})
    void theTransactionsOwnSqlIsNoConflictAndHidesNone(String when, boolean isStale) {
        JdbcTemplate sql = new JdbcTemplate(
                application.getBean(JpaTransactionManager.class).getDataSource());
        Account account = read();
        Runnable deposit = () -> {
            sql.update("UPDATE Account SET balance = balance + 5 WHERE id = " + id);
            account.balance += 5;
        };
        if (when.equals("under")) {
            fillContext();
        } else if (when.equals("detached")) {
            view.clear();
        }
        otherHolder(other -> other.balance += isStale ? 10 : 0);
        Throwable failure = catchThrowable(() -> outer.executeWithoutResult(status -> {
            if (when.equals("under")) {
                bank.locked(deposit);
            } else {
                deposit.run();
                bank.locked(() -> view.merge(account));
            }
        }));
        assertThat(failure instanceof OptimisticLockingFailureException).isEqualTo(isStale);
        assertStored(Account::balance, isStale ? 10 : 5);
    }

    private static Object stub(Class<?> type) {
        return ProxyFactory.getProxy(
                type, (MethodInterceptor) call -> stub(call.getMethod().getReturnType()));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void withAnotherProviderStartupWarnsAndSecurityReadsUnderTheLock(CapturedOutput log) {
        try (AnnotationConfigApplicationContext other = application(context -> {
            context.setClassLoader(new FilteredClassLoader(Session.class));
            context.getBeanFactory().registerSingleton("database", stub(EntityManagerFactory.class));
        })) {
            other.getBean(Bank.class).secured(CurrentLock::lease, () -> {});
            assertThat(log).contains("'database' does not use Hibernate");
        }
    }

    @Test
    void aPropertyTurnsTheRefreshOff() {
        try (AnnotationConfigApplicationContext plain =
                application(TestPropertyValues.of("balsa.advice.refresh-entities=false")::applyTo)) {
            readStale();
            plain.getBean(Bank.class).locked(() -> assertThat(read().balance).isZero());
        }
    }
}
