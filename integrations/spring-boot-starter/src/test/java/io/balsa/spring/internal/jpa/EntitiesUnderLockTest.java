package io.balsa.spring.internal.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.lock.DistributedLock;
import io.balsa.spring.CurrentLock;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FlushModeType;
import jakarta.persistence.LockModeType;
import jakarta.persistence.OptimisticLockException;
import java.math.BigDecimal;
import java.sql.Blob;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.rowset.serial.SerialBlob;
import org.aopalliance.intercept.MethodInterceptor;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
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
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The entities that the calling thread manages. */
@Tag("slow")
class EntitiesUnderLockTest extends BankTest {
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
