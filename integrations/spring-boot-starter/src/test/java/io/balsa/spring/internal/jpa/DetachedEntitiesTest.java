package io.balsa.spring.internal.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import jakarta.persistence.EntityManager;
import java.lang.ref.Reference;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.h2.tools.TriggerAdapter;
import org.hibernate.Hibernate;
import org.hibernate.Version;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.test.util.ReflectionTestUtils;

/** The entities that the calling thread does not manage. */
@Tag("slow")
class DetachedEntitiesTest extends BankTest {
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
            if (!Version.getVersionString().startsWith("6.")) {
                // Hibernate 7 inserts an element of a detached set again at each merge, also without a lock.
                account.tags = new HashSet<>(account.tags);
            }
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

    @Test
    void aSaveAfterTheMethodIsCheckedWhileTheTransactionKeepsTheLock() {
        Account account = readStale();
        view.clear();
        assertThatThrownBy(() -> outer.executeWithoutResult(status -> {
                    bank.deposit(account);
                    view.merge(account);
                }))
                .hasMessageContaining("newer 'balance'");
        assertStored(Account::balance, 10);
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void theMethodsEarlierTransactionIsNoConflictAndHidesNone(boolean hasConnection, boolean isStale) {
        if (hasConnection) {
            view.find(Card.class, id);
        }
        withForeign(account -> {
            otherHolder(other -> other.balance += isStale ? 10 : 0);
            Throwable failure = catchThrowable(() -> bank.inSteps(account, () -> {
                outer.executeWithoutResult(status ->
                        view.createQuery("update Account set name = 'running'").executeUpdate());
                account.name = "done";
                outer.executeWithoutResult(status -> view.merge(account));
            }));
            assertThat(failure instanceof OptimisticLockingFailureException).isEqualTo(isStale);
        });
        assertStored(stored -> stored.name + stored.balance, isStale ? "running10" : "done0");
    }

    @Test
    void anEntityOfALargeResultIsChecked() {
        elsewhere(factory, other -> other.createNativeQuery(
                        "INSERT INTO Total (owner, week, amount) SELECT -1, X, 0 FROM SYSTEM_RANGE(1, 200)")
                .executeUpdate());
        Total last = view.createQuery("from Total where owner = -1", Total.class)
                .getResultList()
                .get(199);
        elsewhere(factory, other -> other.find(Total.class, new TotalId(-1, last.week)).amount++);
        assertThatThrownBy(() -> save(last)).hasMessageContaining("newer 'amount'");
    }

    @Test
    void aValueThatTheJvmHasClearedIsSavedOnlyIfItEqualsTheStoredOne() {
        Account account = read();
        Runnable clear = () -> {
            Object origin = ReflectionTestUtils.invokeMethod(DetachedEntities.class, "originOf", account);
            RowState row = ReflectionTestUtils.invokeMethod(origin, "committed");
            assertThat((Object[]) ReflectionTestUtils.getField(row, "others"))
                    .filteredOn(Reference.class::isInstance)
                    .isNotEmpty()
                    .allSatisfy(soft -> ((Reference<?>) soft).clear());
        };
        clear.run();
        save(account);
        clear.run();
        otherHolder(other -> other.settings.language = "no");
        assertThatThrownBy(() -> save(account)).hasMessageContaining("newer 'settings'");
    }

    /** H2 does not tell who has written a row. */
    @Test
    void aClaimOfAnotherRowHidesNoEqualClaim() {
        Account account = read();
        view.clear();
        outer.executeWithoutResult(status -> view.createQuery("update Account set name = 'claimed' where id = -1")
                .executeUpdate());
        otherHolder(other -> other.name = "claimed");
        account.name = "cancelled";
        assertThatThrownBy(() -> save(account)).hasMessageContaining("newer 'name'");
    }

    private Bond newBond() {
        Bond bond = new Bond();
        bond.id = id;
        elsewhere(factory, other -> other.persist(bond));
        return bond;
    }

    private void save(Object entity) {
        view.clear();
        bank.locked(() -> view.merge(entity));
    }

    @Test
    void anEntityBehindTheProxyOfItsSuperclassIsChecked() {
        newBond();
        Object bond = Hibernate.unproxy(view.getReference(Asset.class, id));
        elsewhere(factory, other -> other.find(Bond.class, id).units++);
        assertThatThrownBy(() -> save(bond)).hasMessageContaining("newer 'units'");
    }

    @Test
    void anEntityIsSavedIntoTheProxyOfItsSuperclass() {
        newBond();
        Bond bond = view.find(Bond.class, id);
        view.clear();
        view.getReference(Asset.class, id);
        bond.units++;
        bank.locked(() -> view.merge(bond));
        elsewhere(factory, other -> assertThat(other.find(Bond.class, id).units).isOne());
    }

    public static class Touch extends TriggerAdapter {
        private final AtomicLong minutes = new AtomicLong();

        @Override
        public void fire(Connection connection, ResultSet before, ResultSet after) throws SQLException {
            after.updateObject("modified", Instant.ofEpochSecond(60 * minutes.incrementAndGet()));
        }
    }

    @Test
    void aTriggersTimestampAndPaddingAreNoConflictAndHideNone() {
        JdbcTemplate sql = new JdbcTemplate(
                application.getBean(JpaTransactionManager.class).getDataSource());
        sql.execute("CREATE TRIGGER touch BEFORE INSERT, UPDATE ON Asset FOR EACH ROW CALL '" + Touch.class.getName()
                + "'");
        Bond bond = newBond();
        try {
            for (bond.units = 1; bond.units < 3; bond.units++) {
                save(bond);
            }
            sql.update("UPDATE Asset SET status = 'sold'");
            assertThatThrownBy(() -> save(bond)).hasMessageContaining("newer 'status'");
        } finally {
            sql.execute("DROP TRIGGER touch");
        }
        assertThatThrownBy(() -> save(bond)).hasMessageContaining("newer 'modified'");
    }
}
