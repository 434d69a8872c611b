package io.balsa.spring.internal.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import jakarta.persistence.EntityManager;
import jakarta.persistence.criteria.CriteriaQuery;
import jakarta.persistence.criteria.Join;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.test.util.ReflectionTestUtils;

/** The forms of queries and updates after which a difference does, or does not, prove another writer. */
@Tag("slow")
class JpaEvidenceTest extends BillingTest {
    private EntityManager openSession;

    @AfterEach
    void closeSession() {
        if (openSession != null) {
            openSession.close();
        }
    }

    @BeforeEach
    void createDatabase() {
        createTables("public");
        resetRows();
        // Each warning is logged once per JVM.
        ((Collection<?>) ReflectionTestUtils.getField(StaleEntity.class, "WARNED")).clear();
    }

    private static Customer find() {
        return entities.find(Customer.class, 1L);
    }

    /** Its session stays open, so the test's unconditional updates may be its claims. */
    private Customer findInOpenSession() {
        closeSession();
        openSession = entities.getEntityManagerFactory().createEntityManager();
        Customer customer = openSession.find(Customer.class, 1L);
        openSession.clear();
        return customer;
    }

    /** In upper case, it is native. */
    private static int bulk(String update) {
        return unlocked.call(null, () -> (Character.isUpperCase(update.charAt(0))
                        ? entities.createNativeQuery(update)
                        : entities.createQuery(update))
                .executeUpdate());
    }

    private static Object save(Object entity) {
        return locked.call(null, () -> entities.merge(entity));
    }

    private static <T> T onNewThread(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> new Thread(task).start())
                .join();
    }

    private static Object asLeader(Supplier<Object> work) {
        return await().pollInSameThread().until(() -> locked.asLeader(work), Optional::isPresent);
    }

    private static int bulkWith(String update, Object parameter) {
        return unlocked.call(
                null,
                () -> entities.createQuery(update).setParameter(1, parameter).executeUpdate());
    }

    private static int setBalance(int balance) {
        return bulkWith("update Customer set balance = ?1", balance);
    }

    private static int claim() {
        return bulkWith("update Customer set status = ?1 where status <> ?1", "claimed");
    }

    private static void assertFinishes(Customer customer) {
        customer.status = "done";
        save(customer);
        assertThat(find().status).isEqualTo("done");
    }

    private static void assertRejected(Object entity) {
        assertThatThrownBy(() -> save(entity)).isInstanceOf(OptimisticLockingFailureException.class);
    }

    private static void assertSameWithoutLock(Function<Unlocked, Object> program) {
        Object expected = List.of(inRequest(() -> program.apply(unlocked)), rows());
        resetRows();
        assertThat(List.of(inRequest(() -> program.apply(locked)), rows())).isEqualTo(expected);
    }

    /** Each collection has two elements, and gets a third. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            1 | left join fetch c.invoices i where i.amount < 50 order by i.id
            1 | join fetch c.invoices i left join i.product p where p.price = 1
            1 | join fetch c.invoices i join i.product p on p.price = 1
            1 | join fetch c.invoices i where i.product.price = 1
            1 | join fetch c.invoices i where exists (from Product p where p = i.product and p.price = 1)
            1 | join fetch c.wishes w where w.price = 1
            1 | join fetch c.tags t where t = 'a'
            3 | join fetch c.invoices i where c.id = 1 order by i.amount
            3 | join fetch c.invoices i join fetch i.product
            3 | join fetch c.invoices i left join fetch i.product
            3 | join fetch c.invoices where exists (from Invoice i where i.customer = c and i.paid)
            3 | join fetch c.invoices join c.wishes w where w.price = 1
            3 | join fetch c.wishes where c.id = 1
            3 | join fetch c.tags where c.id = 1
            """)
    void onlyAWholeCollectionIsReloaded(int size, String joins) {
        inRequest(() -> {
            Customer customer = find();
            entities.createQuery("select c from Customer c " + joins, Customer.class)
                    .getResultList();
            other.execute(
                    "INSERT INTO invoice VALUES (3, 100, true, 3); INSERT INTO wish VALUES (1, 3); INSERT INTO tag VALUES (1, 'c')");
            return locked.call(customer, () -> assertThat(
                            Stream.<Collection<?>>of(customer.invoices, customer.wishes, customer.tags)
                                    .filter(Hibernate::isInitialized)
                                    .map(Collection::size))
                    .containsExactly(size));
        });
    }

    @Test
    void aCriteriaQueryNarrows() {
        assertSameWithoutLock(service -> {
            CriteriaQuery<Customer> query = entities.getCriteriaBuilder().createQuery(Customer.class);
            query.where(((Join<?, ?>) query.from(Customer.class).fetch("invoices")).<Boolean>get("paid"));
            Customer customer = entities.createQuery(query).getSingleResult();
            return service.call(customer, customer::due);
        });
    }

    @Test
    void anInnerJoinOnAMissingAssociationNarrows() {
        assertSameWithoutLock(service -> {
            other.execute("UPDATE invoice SET product_id = NULL WHERE paid");
            Customer customer = entities.createQuery(
                            "from Customer c join fetch c.invoices i join fetch i.product", Customer.class)
                    .getSingleResult();
            return service.call(customer, customer::due);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"merge", "add", "clear", "replace"})
    void aWriteOfANarrowedCollectionErasesNoOtherElement(String write) {
        inRequest(() -> {
            Customer customer = entities.createQuery(
                            "from Customer c join fetch c.tags t where t <> 'x'", Customer.class)
                    .getSingleResult();
            other.execute("INSERT INTO tag VALUES (1, 'theirs')");
            return assertThatThrownBy(() -> locked.call(customer, () -> {
                        switch (write) {
                            case "add" -> customer.tags.add("ours");
                            case "clear" -> customer.tags.clear();
                            case "replace" -> customer.tags = List.of("ours");
                            default -> {
                                entities.clear();
                                entities.merge(customer);
                            }
                        }
                        return null;
                    }))
                    .hasMessageContaining("newer 'tags'");
        });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aComputedValueWarnsAndOverwritesNothing(CapturedOutput log) {
        inRequest(() -> {
            Product product = (Product) entities.createNativeQuery(
                            "SELECT id, abs(price) AS price, units, reserved, image, successor_id FROM product WHERE id = 1",
                            Product.class)
                    .getSingleResult();
            other.execute("UPDATE product SET price = 7");
            return assertThatThrownBy(() -> locked.call(null, () -> product.price++))
                    .hasMessageContaining("newer 'price'");
        });
        assertThat(log.getAll()).contains("Product was read before a lock, and may be stale");
    }

    @ParameterizedTest
    @ValueSource(strings = {"later", "other row", "other column", "flush", "old value"})
    void aClaimWithAParameterHidesNoOtherWriter(String how) {
        Customer customer = findInOpenSession();
        String claim = "update Customer set status = ?1";
        bulkWith(claim, "claimed");
        other.execute("UPDATE customer SET status = 'cancelled'");
        unlocked.call(null, () -> {
            switch (how) {
                case "other column" -> setBalance(0);
                case "flush" -> {
                    find().balance++;
                    entities.flush();
                    find().balance--;
                }
                case "old value" -> bulkWith("update Customer set status = concat(?1, ', ', status)", "claimed");
                default -> {}
            }
            return how.equals("later") ? 0 : bulkWith(claim + " where id = 2", "claimed");
        });
        customer.status = "done";
        assertThatThrownBy(() -> save(customer)).hasMessageContaining("newer 'status'");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUpdateOfAnEmbeddableIsNotOverwritten(boolean hasOtherWriter) {
        Product product = entities.find(Product.class, 1L);
        other.update("UPDATE product SET reserved = 1 WHERE ?", hasOtherWriter);
        bulkWith("update Product set stock.units = ?1", 5);
        assertRejected(product);
    }

    @Test
    void aClaimOutlastsManyOtherUpdates() {
        Customer customer = findInOpenSession();
        bulkWith("update Customer set status = ?1", "claimed");
        assertThat(IntStream.range(0, 300)
                        .map(i -> bulk("update Customer set modified = instant where id = 2"))
                        .sum())
                .isZero();
        customer.status = "done";
        save(customer);
        assertThat(find().status).isEqualTo("done");
    }

    @Test
    void noUpdateIsLostBehindAViewThatNamesNoWriter() {
        other.execute("ALTER TABLE customer RENAME TO person; CREATE VIEW customer AS TABLE person");
        Customer customer = findInOpenSession();
        bulk("update Customer set status = 'claimed' where id = 2");
        other.execute("UPDATE customer SET status = 'claimed'");
        customer.status = "cancelled";
        assertRejected(customer);
    }

    @ParameterizedTest
    @CsvSource({"balance = balance + 1, true", "balance = balance + 1, false", "modified = instant, true"})
    void noUpdateIsLostOnAThreadThatServesAnotherCaller(String change, boolean isReader) {
        Customer customer = isReader ? find() : onNewThread(JpaEvidenceTest::find);
        bulk("update Customer set " + change);
        customer.balance++;
        Supplier<Object> save = () -> save(customer);
        assertThatThrownBy(isReader ? () -> onNewThread(save) : save::get).hasMessageContaining("overwrite a newer");
    }

    @Test
    void noUpdateIsLostByACascadeFromANarrowedCollection() {
        inRequest(() -> {
            Customer customer = entities.createQuery(
                            "from Customer c join fetch c.invoices i where i.paid = false", Customer.class)
                    .getSingleResult();
            other.execute("DELETE FROM invoice WHERE NOT paid");
            return catchThrowable(() -> locked.call(customer, customer::due));
        });
        assertThat(other.queryForList("SELECT id FROM invoice", Long.class)).containsExactly(2L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"DELETE FROM customer", "UPDATE customer SET modified = now()"})
    void noUpdateIsLostUnderAPolicy(String change) {
        other.execute(
                "ALTER TABLE customer ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON customer USING (tenant = current_setting('app.tenant', true))");
        Supplier<Customer> deposit = () -> {
            jdbc.execute("SET LOCAL app.tenant = ours");
            find().balance++;
            return find();
        };
        inRequest(() -> {
            Customer customer = unlocked.call(null, deposit);
            other.execute(change);
            return assertThatThrownBy(() -> locked.call(customer, deposit))
                    .isInstanceOf(OptimisticLockingFailureException.class);
        });
    }

    @ParameterizedTest
    @CsvSource({"amount = 7, 7", "units = 7, 10", "product_id = 2, 10", "units = 1, 11"})
    void aRowThatAnUnmappedColumnHidesIsSavedOnlyIfItIsCurrent(String change, int amount) {
        other.execute("UPDATE invoice SET units = 1");
        inRequest(() -> {
            Invoice invoice = entities.find(Invoice.class, 1L);
            other.execute("UPDATE invoice SET hidden = true, " + change);
            return catchThrowable(() -> locked.call(null, () -> invoice.amount++));
        });
        assertThat(other.queryForList("SELECT amount FROM invoice WHERE id = 1 AND " + change, Integer.class))
                .containsExactly(amount);
    }

    @Test
    void noUpdateIsLostInARowThatCannotBeReadById() {
        inRequest(() -> {
            Product product = entities.find(Product.class, 1L);
            other.execute("UPDATE product SET successor_id = 99");
            return assertThatThrownBy(() -> locked.call(null, () -> product.price++))
                    .hasMessageContaining("can't be read by id");
        });
    }

    @Test
    void noUpdateIsLostInACollectionOfAHiddenRow() {
        other.execute("UPDATE customer SET deleted = true");
        inRequest(() -> {
            Customer customer = (Customer) entities.createNativeQuery("SELECT * FROM customer", Customer.class)
                    .getSingleResult();
            Hibernate.initialize(customer.tags);
            other.execute("INSERT INTO tag VALUES (1, 'theirs')");
            return assertThatThrownBy(() -> locked.call(customer, () -> customer.tags.add("ours")))
                    .isInstanceOf(OptimisticLockingFailureException.class);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"add", "replace", "remove"})
    void noUpdateIsLostInAnEmbeddedCollectionOfAnUnreadableRow(String write) {
        other.execute("INSERT INTO label VALUES (1, 'a')");
        inRequest(() -> {
            Invoice invoice = entities.find(Invoice.class, 1L);
            Hibernate.initialize(invoice.packaging.labels);
            other.execute("UPDATE invoice SET hidden = true; INSERT INTO label VALUES (1, 'theirs')");
            locked.call(null, () -> invoice.amount++);
            return assertThatThrownBy(() -> locked.call(null, () -> {
                        switch (write) {
                            case "add" -> invoice.packaging.labels.add("ours");
                            case "replace" -> invoice.packaging = new Packaging();
                            default -> invoice.packaging = null;
                        }
                        return null;
                    }))
                    .hasMessageContaining("can't be read by id");
        });
    }

    /** Runs bulk updates, flushes, and statements after "jdbc", in one transaction. Each parameter is 1. */
    private static void inOneTransaction(String statements) {
        unlocked.call(null, () -> {
            for (String statement : statements.split("; ", -1)) {
                if (statement.startsWith("jdbc ")) {
                    jdbc.execute(statement.substring("jdbc ".length()));
                } else if (statement.equals("flush")) {
                    find().balance++;
                    entities.flush();
                } else if (statement.contains("RETURNING")) {
                    entities.createNativeQuery(statement).getResultList();
                } else if (statement.contains("?1")) {
                    bulkWith(statement, 1);
                } else {
                    bulk(statement);
                }
            }
            return null;
        });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            status = 'cancelled' | update Customer set status = 'claimed' where id = 2
            status = 'claimed'   | update Customer set status = 'claimed' where id = 2
            status = 'claimed'   | update Customer set status = 'claimed' where id = 1 and status = 'new'
            status = 'claimed'   | update Customer set status = 'claimed' where id = 1 and status = 'new' or id = 2
            status = 'claimed'   | update Customer set status = 'claimed' where id = 1 + 1
            status = 'claimed'   | UPDATE customer c SET status = 'claimed' FROM invoice i WHERE i.id = 1 AND c.id = 2
            status = 'claimed'   | UPDATE customer SET status = 'claimed' WHERE id = 2 AND status <> ' and id = 1 and '
            status = 'claimed'   | UPDATE customer SET status = 'claimed' WHERE id = 2 RETURNING id
            status = 'cancelled' | update Customer set status = str(?1) where id = 2
            balance = 1          | update Customer set balance = ?1 where id = 2
            balance = 1          | update Customer set balance = balance + 1 where id = 2
            balance = 1          | update Customer set balance = balance + ?1 where id = 2
            balance = 1          | update Customer set balance = balance + ?1 where id = 1
            modified = now()     | update Customer set modified = instant where id = 2
            """)
    void jdbcBesideABulkUpdateHidesNoOtherWriter(String theirs, String update) {
        String touch = "jdbc UPDATE customer SET deleted = false WHERE id = 1";
        for (String ours : List.of(touch + "; " + update, update + "; " + touch)) {
            resetRows();
            Customer customer = findInOpenSession();
            other.execute("UPDATE customer SET " + theirs + "; INSERT INTO customer VALUES (2, 0, 'new')");
            inOneTransaction(ours);
            assertRejected(customer);
            customer.status = "done";
            assertRejected(customer);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"update Invoice set paid = true", "jdbc SELECT FROM customer FOR UPDATE"})
    void aLaterClaimExcusesNoValueThatItDoesNotAssign(String firstWrite) {
        Customer customer = find();
        other.execute("UPDATE customer SET status = 'cancelled'");
        inOneTransaction(
                firstWrite
                        + "; update Customer set status = 'claimed' where status = 'new'; jdbc UPDATE customer SET deleted = false");
        customer.status = "done";
        assertRejected(customer);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnconditionalClaimCountsOnlyWhileTheReadingSessionIsOpen(boolean isLocked) {
        Customer ofEarlierTask = find();
        Customer own = inRequest(() -> {
            Customer customer = find();
            (isLocked ? locked : unlocked).call(null, () -> bulk("update Customer set status = 'claimed'"));
            return customer;
        });
        ofEarlierTask.status = "done";
        assertRejected(ofEarlierTask);
        assertFinishes(own);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CLAIM; TOUCH",
                "TOUCH; CLAIM",
                "CLAIM; TOUCH; CLAIM",
                "update Invoice set paid = true; CLAIM; TOUCH",
                "jdbc SELECT FROM customer FOR UPDATE; CLAIM; TOUCH",
                "jdbc DELETE FROM tag; TOUCH; CLAIM"
            })
    void aRowThatAClaimHasMissedIsNotOverwritten(String statements) {
        for (String condition : List.of("id = 2", "status = 'new'")) {
            resetRows();
            Customer customer = findInOpenSession();
            other.execute("UPDATE customer SET status = '1'; INSERT INTO customer VALUES (2, 0, 'new')");
            inOneTransaction(statements
                    .replace("CLAIM", "update Customer set status = str(?1) where " + condition)
                    .replace("TOUCH", "jdbc UPDATE customer SET deleted = false WHERE id = 1"));
            // This resets the row's cmin.
            other.execute("BEGIN; UPDATE customer SET balance = 1; ROLLBACK");
            customer.status = "done";
            assertRejected(customer);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
            false ; UPDATE customer SET deleted = false WHERE id = 1
            true  ; UPDATE customer SET deleted = false WHERE id = 1
            true  ; EXECUTE format('UPDATE %I SET deleted = false WHERE id = 1', TG_TABLE_NAME)
            true  ; EXECUTE 'UPDATE ' || TG_TABLE_NAME || ' SET deleted = false WHERE id = 1'
            true  ; INSERT INTO customer VALUES (1) ON CONFLICT (id) DO UPDATE SET deleted = false
            """)
    void aRowThatAClaimsTriggerHasTouchedIsNotOverwritten(boolean isLockedLater, String touch) {
        Customer customer = findInOpenSession();
        other.execute(
                """
                UPDATE customer SET status = 'claimed'; INSERT INTO customer VALUES (2, 0, 'new');
                CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN %s; RETURN NULL; END$$;
                CREATE TRIGGER touch AFTER UPDATE OF status ON customer EXECUTE FUNCTION touch()"""
                        .formatted(touch));
        assertThat(claim()).isOne();
        other.queryForList("SELECT FROM customer WHERE ? FOR UPDATE", isLockedLater);
        customer.status = "done";
        assertRejected(customer);
    }

    @Test
    void aRowThatAClaimsCommitHasFlushedIsNotOverwritten() {
        Customer customer = findInOpenSession();
        other.execute("UPDATE customer SET status = 'claimed', balance = 1");
        unlocked.call(null, () -> claim() + find().balance--);
        customer.status = "done";
        assertRejected(customer);
    }

    @Test
    void aClaimOutlastsATriggerOnItsRowAndALosingCompetitor() {
        other.execute(
                """
                CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
                CREATE TRIGGER keep BEFORE UPDATE ON customer FOR EACH ROW EXECUTE FUNCTION keep()""");
        Customer customer = findInOpenSession();
        CompletableFuture<Integer> loser = unlocked.call(null, () -> {
            claim();
            var waiting = CompletableFuture.supplyAsync(JpaEvidenceTest::claim, task -> new Thread(task).start());
            await().until(() -> other.queryForObject("SELECT bool_or(NOT granted) FROM pg_locks", Boolean.class));
            return waiting;
        });
        assertThat(loser.join()).isZero();
        assertThat(other.queryForObject("SELECT xmax::text NOT IN ('0', xmin::text) FROM customer", Boolean.class))
                .as("the loser has locked the row")
                .isTrue();
        assertFinishes(customer);
    }

    @ParameterizedTest
    @ValueSource(strings = {"no lock", "unclosed session", "lock that is still held"})
    void anotherTasksClaimOnAPooledThreadIsNotOverwritten(String with) throws Exception {
        ExecutorService pool = Executors.newSingleThreadExecutor();
        try (EntityManager unclosed = entities.getEntityManagerFactory().createEntityManager()) {
            if (with.equals("unclosed session")) {
                pool.submit(() -> unclosed.find(Product.class, 1L)).get();
            }
            Customer customer = pool.submit(JpaEvidenceTest::find).get();
            customer.status = "done";
            Supplier<Throwable> save = () -> catchThrowable(() -> save(customer));
            Supplier<Throwable> otherTask = () -> {
                inRequest(() -> List.of(find(), claim()));
                return onNewThread(save);
            };
            assertThat(pool.submit(() -> with.startsWith("lock") ? locked.underOtherKey(otherTask) : otherTask.get())
                            .get())
                    .hasMessageContaining("newer 'status'");
            assertThat(pool.submit(save::get).get()).hasMessageContaining("read the entity after that update");
        } finally {
            pool.shutdown();
        }
        assertThat(find().status).isEqualTo("claimed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "session", "transaction", "lock", "leadership"})
    void aTaskMayReadClaimAndSave(String scope) {
        Supplier<Object> program = () -> {
            Customer customer = find();
            assertThat(claim()).isOne();
            assertFinishes(customer);
            return customer;
        };
        CompletableFuture.supplyAsync(
                        () -> switch (scope) {
                            case "session" -> inRequest(program);
                            case "transaction" -> unlocked.call(null, program);
                            case "lock" -> locked.underOtherKey(program);
                            case "leadership" -> asLeader(program);
                            default -> program.get();
                        },
                        task -> new Thread(task).start())
                .join();
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "save", "neither"})
    void aPooledClaimMustShareItsTaskWithTheReadOrTheSave(String shared) throws Exception {
        ExecutorService pool = Executors.newSingleThreadExecutor();
        try {
            Customer customer = pool.submit(() -> {
                        Customer read = find();
                        if (shared.equals("read")) {
                            claim();
                        }
                        return read;
                    })
                    .get();
            pool.submit(() -> shared.equals("neither") ? claim() : 0).get();
            customer.status = "done";
            pool.submit(() -> {
                        if (shared.equals("save")) {
                            claim();
                        }
                        return catchThrowable(() -> save(customer));
                    })
                    .get();
        } finally {
            pool.shutdown();
        }
        assertThat(find().status).isEqualTo(shared.equals("neither") ? "claimed" : "done");
    }

    @Test
    void aRowThatDoWorkHasTouchedIsNotOverwrittenAfterARowLock() {
        Customer customer = find();
        other.execute("UPDATE customer SET status = 'cancelled'");
        unlocked.call(null, () -> {
            bulkWith("update Customer set status = ?1 where status = 'new'", "claimed");
            return entities.unwrap(Session.class).doReturningWork(connection -> {
                try (var touch = connection.createStatement()) {
                    return touch.execute("UPDATE customer SET deleted = false");
                }
            });
        });
        other.execute("SELECT FROM customer FOR UPDATE");
        customer.status = "done";
        assertRejected(customer);
    }

    @ParameterizedTest
    @CsvSource({"claimed, false", "cancelled, true"})
    void aRowThatDoWorkHasTouchedIsNotOverwritten(String theirs, boolean claimsTwice) {
        Customer customer = find();
        other.update("UPDATE customer SET status = ?", theirs);
        String claim = "update Customer set status = 'claimed' where status = 'new'";
        unlocked.call(null, () -> {
            bulk(claim);
            entities.unwrap(Session.class).doWork(connection -> {
                try (var touch = connection.createStatement()) {
                    touch.execute("UPDATE customer SET deleted = false");
                }
            });
            return claimsTwice ? bulk(claim) : 0;
        });
        customer.status = "done";
        assertRejected(customer);
        // The first attempt's rollback has erased the row's cmin.
        assertRejected(customer);
    }

    @Test
    void jdbcAfterAClaimStaysInItsTransaction() {
        assertThatThrownBy(() -> unlocked.call(null, () -> {
                    claim();
                    unlocked.callInNewTransaction(null, () -> jdbc.update("DELETE FROM tag"));
                    jdbc.update("DELETE FROM wish");
                    return jdbc.update("UPDATE customer SET balance = 1 / balance");
                }))
                .hasMessageContaining("division by zero");
        assertThat(jdbc.queryForList("TABLE tag")).isEmpty();
        assertThat(jdbc.queryForList("TABLE wish")).hasSize(2);
    }

    @Test
    void anUpdateUnderAnotherLockBesideAClaimHidesNoOtherWriter() {
        Customer customer = findInOpenSession();
        other.execute("UPDATE customer SET status = 'claimed'; INSERT INTO customer VALUES (2, 0, 'new')");
        unlocked.call(
                null,
                () -> bulk("update Customer set status = 'claimed' where id = 2")
                        + locked.underOtherKey(() -> setBalance(0)));
        customer.status = "done";
        assertRejected(customer);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update Customer set status = lower(str(?1))",
                "flush; update Customer set status = 'claimed'",
                "update Customer set status = 'claimed'; update Customer set balance = 7 where id = 7",
                "delete Invoice where id = 7; update Customer set status = 'claimed'",
                "jdbc SELECT FROM customer FOR UPDATE; update Customer set status = 'claimed'",
                "jdbc UPDATE invoice SET paid = true; update Customer set status = 'claimed'; jdbc DELETE FROM invoice",
                "update Customer set status = 'claimed' where id = ?1 and status = 'new'; jdbc INSERT INTO customer VALUES (2)",
                "update Customer set status = 'claimed'; jdbc INSERT INTO customer VALUES (2); jdbc UPDATE customer SET balance = 1 WHERE id = 2",
                "update Customer set status = 'claimed' where id = ?1; update Customer set status = 'running'"
            })
    void aCommittedClaimChangesNoResult(String statements) {
        for (boolean isDetached : new boolean[] {false, true}) {
            resetRows();
            assertSameWithoutLock(service -> {
                Customer customer = find();
                inOneTransaction(statements);
                if (isDetached) {
                    entities.clear();
                }
                customer.status = "done";
                return service.call(customer, () -> entities.merge(customer).balance);
            });
        }
    }

    @Test
    void aClaimInAPartitionedTableIsRecognized() {
        other.execute(
                """
                ALTER TABLE customer RENAME TO rest; CREATE TABLE customer (LIKE rest) PARTITION BY LIST (id);
                ALTER TABLE customer ATTACH PARTITION rest DEFAULT""");
        Customer customer = find();
        claim();
        assertFinishes(customer);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "update Customer set balance = 2; "})
    void aRoleWithoutAccessToTheCatalogCanUpdate(String before) {
        setBalance(1);
        other.execute(
                """
                CREATE ROLE restricted ROLE shop; GRANT USAGE ON SCHEMA public TO restricted; GRANT ALL ON customer TO restricted;
                REVOKE SELECT ON pg_locks FROM PUBLIC""");
        try {
            inOneTransaction(before + "jdbc SET LOCAL ROLE restricted; update Customer set balance = 3");
        } finally {
            other.execute("GRANT SELECT ON pg_locks TO PUBLIC; DROP OWNED BY restricted; DROP ROLE restricted");
        }
        assertThat(find().balance).isEqualTo(3);
    }

    @Test
    void aFailedBulkUpdateKeepsItsError() {
        findInOpenSession();
        assertThatThrownBy(() -> bulk("UPDATE customer SET status = 1 / balance"))
                .hasMessageContaining("division by zero");
        assertThatThrownBy(() -> inOneTransaction("UPDATE customer SET balance = 1 / balance RETURNING id"))
                .hasMessageContaining("division by zero");
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc UPDATE customer SET balance = 5", "update Invoice set paid = true", "flush"})
    void jdbcAndTriggersOfTheCurrentTransactionAreSeen(String write) {
        other.execute(
                """
                CREATE FUNCTION charge() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN UPDATE customer SET balance = balance + 5; RETURN NULL; END';
                CREATE TRIGGER charge AFTER UPDATE ON invoice EXECUTE FUNCTION charge();
                CREATE TRIGGER charge AFTER UPDATE OF status ON customer EXECUTE FUNCTION charge()""");
        unlocked.call(null, () -> {
            Customer customer = find();
            inOneTransaction(write);
            int stored = jdbc.queryForObject("SELECT balance FROM customer", Integer.class);
            return assertThat(locked.call(customer, () -> customer.balance++)).isEqualTo(stored);
        });
    }

    @Test
    void jdbcOfTheCurrentTransactionHidesNoOtherWriter() {
        unlocked.call(null, () -> {
            Customer customer = find();
            other.execute("UPDATE customer SET balance = 10");
            jdbc.execute("UPDATE customer SET balance = balance + 5");
            return locked.call(customer, () -> customer.balance++);
        });
        assertThat(find().balance).isEqualTo(16);
    }

    @ParameterizedTest
    @CsvSource({
        "remove, before",
        "remove, outer",
        "remove, unrefreshed",
        "replace, before",
        "replace, outer",
        "replace, unrefreshed",
        "add, before",
        "add, outer",
        "add, unrefreshed",
        "add, detached",
        "copy, unrefreshed",
        "assign, before",
        "assign, unrefreshed"
    })
    void anEmbeddedCollectionIsWrittenOnlyIfItIsCurrent(String write, String when) {
        other.execute("INSERT INTO product SELECT generate_series(4, 50), 0");
        for (boolean hasOtherWriter : new boolean[] {false, true}) {
            other.execute("DELETE FROM label; INSERT INTO label VALUES (1, 'a')");
            Supplier<Object> program = () -> {
                Invoice invoice = entities.find(Invoice.class, 1L);
                Hibernate.initialize(invoice.packaging.labels);
                other.update("INSERT INTO label SELECT 1, 'theirs' WHERE ?", hasOtherWriter);
                Runnable edit = () -> {
                    switch (write) {
                        case "add" -> invoice.packaging.labels.add("ours");
                        case "assign" -> invoice.packaging.labels = new ArrayList<>(List.of("ours"));
                        case "copy" -> invoice.packaging.labels = List.copyOf(invoice.packaging.labels);
                        case "replace" -> invoice.packaging = new Packaging();
                        default -> invoice.packaging = null;
                    }
                };
                if (when.equals("unrefreshed")) {
                    entities.createQuery("from Product", Product.class).getResultList();
                    return locked.call(null, () -> {
                        edit.run();
                        return null;
                    });
                }
                if (when.equals("detached")) {
                    entities.clear();
                }
                edit.run();
                return save(invoice);
            };
            Supplier<Object> request = when.equals("outer") ? () -> unlocked.call(null, program) : program;
            if (hasOtherWriter) {
                assertThatThrownBy(() -> inRequest(request)).hasMessageContaining("newer 'packaging'");
            } else {
                inRequest(request);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @ExtendWith(OutputCaptureExtension.class)
    void aTotalOfANarrowedCollectionWarns(boolean hasTransaction, CapturedOutput log) {
        inRequest(() -> {
            Customer customer = entities.createQuery(
                            "from Customer c join fetch c.invoices i where i.paid = false", Customer.class)
                    .getSingleResult();
            other.execute("INSERT INTO invoice VALUES (3, 100, false)");
            return hasTransaction ? locked.call(customer, customer::due) : locked.underOtherKey(customer::due);
        });
        assertThat(log.getAll()).containsPattern("Customer was read before a lock.*total.*@Version");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void anUnlockedUpdateOnTheSameThreadWarns(CapturedOutput log) {
        Customer customer = find();
        claim();
        assertFinishes(customer);
        assertThat(log.getAll()).containsPattern("Customer.status was read before a lock.*overwrites.*@Version");
    }

    @Test
    void aClaimMayBindValuesOfSeveralTypes() {
        for (String status : new String[] {null, "", "it's  [\"é\"],\n status = ? /* \\ */"}) {
            Customer customer = findInOpenSession();
            unlocked.call(
                    null, () -> entities.createQuery("update Customer set status = ?1, balance = ?2, modified = ?3")
                            .setParameter(1, status)
                            .setParameter(2, -5)
                            .setParameter(3, Instant.ofEpochSecond(1, 123_456_789))
                            .executeUpdate());
            assertFinishes(customer);
            assertThat(find().balance).isEqualTo(-5);
            resetRows();
        }
    }

    @Test
    void aClaimUnderAReleasedLockCountsOnlyInItsSession() {
        Customer detached = find();
        inRequest(() -> {
            Customer managed = find();
            locked.underKeys(List.of(1, 2), JpaEvidenceTest::claim);
            assertFinishes(managed);
            return locked.call(null, JpaEvidenceTest::claim);
        });
        detached.status = "done";
        assertRejected(detached);
    }

    @ParameterizedTest
    @CsvSource({"claimed, false", "claimed, true", "cancelled, false", "cancelled, true"})
    void aClaimOfOneRowExcusesNoOtherRow(String theirs, boolean isOneTransaction) {
        other.execute("INSERT INTO customer VALUES (2, 0, 'new'), (3, 0, 'new')");
        List<Customer> all = entities.createQuery("from Customer order by id", Customer.class)
                .getResultList();
        other.update("UPDATE customer SET status = ? WHERE id = 2", theirs);
        Supplier<Integer> claims = () -> all.stream()
                .mapToInt(each ->
                        bulkWith("update Customer set status = 'claimed' where id = ?1 and status = 'new'", each.id))
                .sum();
        assertThat(isOneTransaction ? unlocked.call(null, claims) : claims.get())
                .isEqualTo(2);
        all.forEach(each -> each.status = "done");
        save(all.get(0));
        assertRejected(all.get(1));
        save(all.get(2));
    }

    @Test
    void aClaimOutlastsARollback() {
        Customer customer = find();
        claim();
        other.execute("BEGIN; DELETE FROM tag; UPDATE customer SET balance = 1; ROLLBACK");
        assertFinishes(customer);
    }

    @Test
    void aWorkerMayClaimWhatAnotherThreadHasRead() {
        Customer customer = find();
        customer.status = "done";
        onNewThread(() -> {
            bulk("update Customer set status = 'claimed' where status = 'new'");
            return save(customer);
        });
        assertThat(find().status).isEqualTo("done");
    }

    @Test
    void aClaimMayTestAnotherOfItsColumns() {
        Customer customer = find();
        bulk("update Customer set status = 'claimed', balance = 1 where balance = 0");
        assertFinishes(customer);
    }

    @Test
    void aSoftlyDeletedRowIsRestored() {
        assertSameWithoutLock(service -> {
            other.execute("UPDATE customer SET deleted = true, modified = 'epoch'");
            Customer customer = (Customer) entities.createNativeQuery("SELECT * FROM customer", Customer.class)
                    .getSingleResult();
            return service.call(customer, () -> customer.deleted = false);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"detached", "edited before", "refreshed", "unrefreshed"})
    void aClaimKeepsItsOtherColumns(String how) {
        other.execute("INSERT INTO product SELECT generate_series(4, 50), 0");
        inRequest(() -> {
            Customer customer = find();
            bulk("update Customer set balance = balance + 1, status = 'claimed', modified = instant");
            switch (how) {
                case "detached" -> entities.clear();
                case "edited before" -> customer.status = "done";
                case "unrefreshed" ->
                    entities.createQuery("from Product", Product.class).getResultList();
                default -> {}
            }
            return locked.call(null, () -> {
                customer.status = "done";
                return entities.merge(customer);
            });
        });
        assertThat(find().status).isEqualTo("done");
        assertThat(find().balance).isOne();
        assertThat(find().modified).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"deleted = paid", "amount = 5"})
    void theCallersBulkUpdateOfElementsIsSeen(String change) {
        inRequest(() -> {
            Customer customer = find();
            Hibernate.initialize(customer.invoices);
            bulk("update Invoice set " + change);
            return assertThat(locked.call(customer, customer::due)).isEqualTo(10);
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "delete Invoice where id = 7",
                "update Invoice set paid = true",
                "INSERT INTO invoice VALUES (7, 0, false)"
            })
    void theCallersStatementsHideNoOtherChangeOfTheTable(String statement) {
        inRequest(() -> {
            Customer customer = find();
            Hibernate.initialize(customer.invoices);
            other.execute(
                    statement.startsWith("INSERT")
                            ? "INSERT INTO invoice VALUES (3, -1000, false)"
                            : "DELETE FROM invoice WHERE paid");
            bulk(statement);
            return assertThat(locked.call(customer, customer::due)).isEqualTo(10);
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT * FROM customer WHERE deleted",
                "SELECT id, tenant, modified, status, deleted, balance + 7 AS balance FROM customer WHERE id = 1",
                "SELECT c.id, tenant, modified, upper(c.status) status, deleted, balance FROM customer c WHERE id = 1",
                "SELECT id + 7 AS id, tenant, modified, status, deleted, balance FROM customer WHERE id = 1"
            })
    void theResultOfANativeQueryStays(String query) {
        assertSameWithoutLock(service -> {
            other.execute("INSERT INTO customer VALUES (2, 0, 'gone', true)");
            Customer customer =
                    (Customer) entities.createNativeQuery(query, Customer.class).getSingleResult();
            return service.call(
                    customer, () -> List.of(customer.balance, customer.status, entities.contains(customer)));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"update Customer set deleted = true", "persist", "hide"})
    void theCallersOwnWriteChangesNoEntity(String write) {
        assertSameWithoutLock(service -> {
            Customer customer = find();
            Hibernate.initialize(customer.invoices);
            unlocked.call(null, () -> {
                switch (write) {
                    case "persist" -> entities.persist(newInvoice(customer));
                    case "hide" -> customer.deleted = true;
                    default -> bulk(write);
                }
                return null;
            });
            return service.call(
                    customer,
                    () -> List.of(
                            entities.contains(customer),
                            customer.invoices.stream()
                                    .map(each -> each.paid)
                                    .sorted()
                                    .toList()));
        });
    }

    @ParameterizedTest
    @CsvSource({
        "DELETE FROM customer, false",
        "DELETE FROM customer, true",
        "UPDATE customer SET deleted = true, false",
        "UPDATE customer SET deleted = true, true"
    })
    void anotherWritersDeletionIsFound(String deletion, boolean isNative) {
        inRequest(() -> {
            Customer customer = isNative
                    ? (Customer) entities.createNativeQuery("SELECT * FROM customer", Customer.class)
                            .getSingleResult()
                    : find();
            other.execute(deletion);
            return assertThatThrownBy(() -> locked.call(customer, () -> customer.balance++))
                    .hasMessageContaining("its row was deleted");
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update Customer c set c.status = 'claimed' where c.id = 1 and c.status = 'new'",
                "update Customer set status = concat('claimed, ', tenant)",
                "UPDATE public.\"customer\"\n  SET \"status\" = NULL\n WHERE id = 1",
                "WITH due AS (SELECT id FROM customer FOR UPDATE SKIP LOCKED) UPDATE customer c SET status = 'claimed' FROM due WHERE c.id = due.id"
            })
    void aClaimedRowIsSavedOnAnotherThread(String claim) {
        Customer customer = findInOpenSession();
        bulk(claim);
        customer.status = "done";
        onNewThread(() -> save(customer));
        assertThat(find().status).isEqualTo("done");
    }

    @ParameterizedTest
    @ValueSource(strings = {"status = 'cancelled'", "balance = balance + 1", "balance = 0, status = 'claimed twice'"})
    void aClaimHidesNoOtherWriter(String change) {
        Customer customer = findInOpenSession();
        bulk("update Customer set status = 'claimed', balance = balance + 1");
        other.execute("UPDATE customer SET " + change);
        customer.status = "done";
        assertRejected(customer);
    }

    @Test
    void aClaimMayReturnRows() {
        Customer customer = findInOpenSession();
        unlocked.call(null, () -> entities.createNativeQuery("UPDATE customer SET status = 'claimed' RETURNING id")
                .getResultList());
        customer.status = "done";
        save(customer);
        assertThat(find().status).isEqualTo("done");
    }

    @Test
    void aPolicyThatFailsForACollectionDoesNotFailTheCall() {
        other.execute(
                "ALTER TABLE invoice ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON invoice USING (current_setting('app.max')::int > amount)");
        assertSameWithoutLock(service -> {
            Customer customer = find();
            unlocked.call(null, () -> {
                jdbc.execute("SET LOCAL app.max = 50");
                return customer.due();
            });
            return service.call(customer, () -> customer.balance += customer.due());
        });
    }

    @Test
    void tenDepositsUnderAPolicyAndATriggerAddUp() {
        other.execute(
                """
                ALTER TABLE customer ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON customer USING (tenant = current_setting('app.tenant', true));
                CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.modified = to_timestamp(60 * NEW.balance); RETURN NEW; END';
                CREATE TRIGGER touch BEFORE UPDATE ON customer FOR EACH ROW EXECUTE FUNCTION touch()""");
        Runnable setTenant = () -> jdbc.execute("SET LOCAL app.tenant = ours");
        inRequest(() -> {
            Customer customer = unlocked.call(null, () -> {
                setTenant.run();
                return find();
            });
            Supplier<Integer> deposit = () -> {
                setTenant.run();
                return customer.balance++;
            };
            for (int i = 0; i < 10; i++) {
                locked.call(null, deposit);
            }
            other.execute("UPDATE customer SET balance = balance + 100");
            return assertThatThrownBy(() -> locked.call(null, deposit)).hasMessageContaining("newer 'balance'");
        });
        assertThat(other.queryForObject("SELECT balance FROM customer", Integer.class))
                .isEqualTo(110);
    }

    @Test
    void aClaimBeforeTheReadOrWithARollbackExplainsNothing() {
        String claim = "update Customer set status = upper(status)";
        bulk(claim);
        Customer customer = find();
        assertThatThrownBy(() -> unlocked.call(null, () -> {
                    bulk(claim);
                    throw new IllegalStateException();
                }))
                .isInstanceOf(IllegalStateException.class);
        other.execute("UPDATE customer SET status = 'cancelled'");
        assertRejected(customer);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUpdateOfAnotherRowUnderAnEarlierLockOrInThisTransactionHidesNothing(boolean isOneTransaction) {
        String update = "update Customer set status = 'done' where id = 2";
        inRequest(() -> {
            Customer customer = find();
            if (!isOneTransaction) {
                locked.call(null, () -> bulk(update));
            }
            other.execute("UPDATE customer SET status = 'done'");
            return unlocked.call(null, () -> {
                if (isOneTransaction) {
                    bulk(update);
                }
                return locked.call(customer, () -> assertThat(customer.status).isEqualTo("done"));
            });
        });
    }

    @ParameterizedTest
    @CsvSource({"price, false", "price, true", "stock.units, false", "stock.units, true"})
    void anIncrementOfAnotherRowHidesNoOtherIncrement(String path, boolean isDetached) {
        inRequest(() -> {
            Product product = entities.find(Product.class, 1L);
            bulkWith("update Product p set p.%1$s = p.%1$s + ?1 where id = 2".formatted(path), 5);
            if (path.equals("price")) {
                other.execute("UPDATE product SET price = price + 10");
                product.price += 10;
            } else {
                other.execute("UPDATE product SET units = units + 10");
                product.stock.units += 10;
            }
            if (isDetached) {
                entities.clear();
            }
            assertRejected(product);
            return null;
        });
    }

    @Test
    void aLaterHolderOnTheReadingThreadIsAnotherWriter() {
        Customer customer = find();
        locked.call(null, () -> setBalance(10));
        assertThatThrownBy(() -> onNewThread(() -> save(customer))).hasMessageContaining("newer 'balance'");
    }

    @Test
    void anEarlierHolderOnTheSavingThreadIsAnotherWriter() {
        Customer customer = onNewThread(JpaEvidenceTest::find);
        locked.call(null, () -> setBalance(10));
        assertRejected(customer);
    }

    @Test
    void anUpdateUnderTheLockOfAnotherRowHidesNothing() {
        Customer customer = find();
        locked.underOtherKey(() -> bulkWith("update Customer set balance = ?1 where id = 2", 5));
        other.execute("UPDATE customer SET balance = 10");
        assertRejected(customer);
    }

    @Test
    void aClaimCountsUnderAnOuterLockOrTheLockOfTheRead() {
        Customer first = find();
        locked.underOtherKey(() -> {
            claim();
            assertFinishes(first);
            return null;
        });
        Customer second = locked.underOtherKey(() -> {
            Customer customer = find();
            claim();
            return customer;
        });
        second.status = "archived";
        onNewThread(() -> save(second));
        assertThat(find().status).isEqualTo("archived");
    }

    @Test
    void anUpdateBeforeARefreshExplainsNothingAfterIt() {
        inRequest(() -> {
            Customer customer = find();
            locked.call(null, () -> setBalance(5));
            assertThat(locked.call(customer, () -> customer.balance)).isEqualTo(5);
            other.execute("UPDATE customer SET balance = 10");
            customer.balance++;
            assertRejected(customer);
            return null;
        });
    }

    @Test
    void longValuesAreChecked() {
        other.execute("UPDATE customer SET status = repeat('a', 99); UPDATE product SET image = 'a'");
        List<Object> both = List.of(findInOpenSession(), entities.find(Product.class, 1L));
        both.forEach(JpaEvidenceTest::save);
        bulk("update Customer set status = 'claimed'");
        other.execute("UPDATE customer SET status = repeat('b', 99); UPDATE product SET image = 'b'");
        both.forEach(JpaEvidenceTest::assertRejected);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNarrowedFetchLeavesAnotherOwnersCollectionWhole(boolean isDetached) {
        other.execute("INSERT INTO customer VALUES (2, 0, 'new'); INSERT INTO tag VALUES (2, 'x')");
        inRequest(() -> {
            entities.createQuery("from Customer c join fetch c.tags t where t = 'x'", Customer.class)
                    .getResultList();
            Customer customer = find();
            customer.tags.remove("a");
            if (isDetached) {
                entities.clear();
            }
            other.execute("INSERT INTO tag VALUES (1, 'theirs')");
            assertRejected(customer);
            return null;
        });
    }

    @Test
    void aNativeQueryOfAnotherTableHidesNoDeletion() {
        inRequest(() -> {
            Customer customer = find();
            entities.createNativeQuery("SELECT * FROM tag").getResultList();
            other.execute("DELETE FROM customer");
            return assertThatThrownBy(() -> locked.call(customer, () -> customer.balance))
                    .hasMessageContaining("its row was deleted");
        });
    }

    @Test
    void anUnreadableRowLeavesTheOthersChecked() {
        other.execute("INSERT INTO product SELECT generate_series(4, 50), 0");
        inRequest(() -> {
            List<Product> products = entities.createQuery("from Product order by id", Product.class)
                    .getResultList();
            other.execute(
                    "UPDATE product SET successor_id = 99 WHERE id = 1; UPDATE product SET price = 7 WHERE id = 2");
            return assertThatThrownBy(() -> locked.call(null, () -> {
                        products.forEach(product -> product.price++);
                        return null;
                    }))
                    .hasMessageContaining("newer 'price'");
        });
    }
}
