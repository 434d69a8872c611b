package io.balsa.spring.internal.jpa;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.EntityGraph;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Runs each combination of the enums below. With one caller, it has the same result and rows with and without the annotation. If a second writer
 * commits between the read and the lock, no update is lost.
 */
@Tag("slow")
class JpaDifferentialTest extends BillingTest {
    enum LoadedBy {
        ID,
        FETCH_JOIN,
        ENTITY_GRAPH,
        NATIVE_QUERY
    }

    /** What hides the paid invoice, and perhaps the customer too. */
    enum NarrowedBy {
        NOTHING,
        CONDITION,
        FILTER,
        FILTER_DURING_LOAD,
        SOFT_DELETION,
        TENANT_ID,
        /** Row-level security, with {@code SET LOCAL} as the first statement of each method. */
        POLICY,
        POLICY_THAT_FAILS_UNSET,
        POLICY_ON_INVOICES,
        POLICY_SET_BY_MANAGER,
        /** The default schema has another customer with the same id. */
        SEARCH_PATH
    }

    enum Transaction {
        NONE,
        OUTER,
        READ_ONLY,
        REQUIRES_NEW
    }

    enum Then {
        READ,
        EDITED,
        EDITED_BEFORE,
        EDITED_AFTER,
        INVOICE_ADDED,
        MERGED,
        CLAIMED,
        CLAIMED_AND_MERGED,
        INCREMENTED
    }

    /** @param result the balance and the amount due that the method saw, or null if it was rejected */
    record Outcome(List<Integer> result, List<String> rows, int balance) {}

    record Program(LoadedBy loadedBy, NarrowedBy narrowedBy, Transaction transaction, Then then) {
        Outcome run(Unlocked service, Runnable afterRead) {
            resetRows();
            switch (narrowedBy) {
                case SOFT_DELETION -> other.execute("UPDATE invoice SET deleted = paid");
                // The collection has it, but a read by id does not find it, so Hibernate can't merge it.
                case TENANT_ID -> other.update("UPDATE invoice SET tenant = 'theirs' WHERE paid AND ?", !isMerged());
                default -> {}
            }
            Supplier<List<Integer>> steps = () -> steps(service, afterRead);
            TransactionTemplate outer = new TransactionTemplate(transactions);
            outer.setReadOnly(transaction == Transaction.READ_ONLY);
            List<Integer> result;
            try {
                result = transaction == Transaction.NONE ? inRequest(steps) : outer.execute(status -> steps.get());
            } catch (OptimisticLockingFailureException rejected) {
                result = null;
            } catch (RuntimeException e) {
                throw new AssertionError(toString(), e);
            }
            return new Outcome(result, rows(), other.queryForObject("SELECT balance FROM customer", Integer.class));
        }

        private List<Integer> steps(Unlocked service, Runnable afterRead) {
            Customer customer = unlocked.call(null, withSettings(this::load));
            afterRead.run();
            switch (then) {
                case EDITED_BEFORE -> customer.status = "edited";
                case CLAIMED, CLAIMED_AND_MERGED ->
                    bulk(() -> entities.createQuery("update Customer set status = ?1")
                            .setParameter(1, "claimed")
                            .executeUpdate());
                case INCREMENTED ->
                    bulk(() -> entities.createNativeQuery("UPDATE customer SET balance = balance + 5")
                            .executeUpdate());
                default -> {}
            }
            if (then == Then.INCREMENTED && service == unlocked) {
                // Plain JPA would lose the increment.
                customer.balance += 5;
            }
            if (isMerged()) {
                entities.clear();
            }
            Supplier<List<Integer>> method = withSettings(() -> method(customer));
            List<Integer> result = transaction == Transaction.REQUIRES_NEW
                    ? service.callInNewTransaction(customer, method)
                    : service.call(customer, method);
            if (then == Then.EDITED_AFTER) {
                unlocked.call(null, withSettings(() -> customer.status = "edited"));
            }
            return result;
        }

        private List<Integer> method(Customer customer) {
            List<Integer> seen = List.of(customer.balance, customer.due());
            switch (then) {
                case CLAIMED, CLAIMED_AND_MERGED -> customer.status = "done";
                case INVOICE_ADDED -> customer.invoices.add(newInvoice(customer));
                default -> {}
            }
            if (then != Then.READ) {
                customer.balance += customer.due();
            }
            if (isMerged()) {
                entities.merge(customer);
            }
            return seen;
        }

        private Customer load() {
            Session session = entities.unwrap(Session.class);
            if (narrowedBy == NarrowedBy.FILTER || narrowedBy == NarrowedBy.FILTER_DURING_LOAD) {
                session.enableFilter("paid").setParameter("paid", false);
            }
            boolean hasCondition = narrowedBy == NarrowedBy.CONDITION;
            String condition = hasCondition ? " where i.paid = false" : "";
            EntityGraph<Customer> graph = entities.createEntityGraph(Customer.class);
            graph.addAttributeNodes("invoices");
            String hint = "jakarta.persistence.fetchgraph";
            Customer customer =
                    switch (loadedBy) {
                        case ID -> entities.find(Customer.class, 1L);
                        case FETCH_JOIN ->
                            entities.createQuery("from Customer c join fetch c.invoices i" + condition, Customer.class)
                                    .getSingleResult();
                        case ENTITY_GRAPH ->
                            hasCondition
                                    ? entities.createQuery(
                                                    "select c from Customer c left join c.invoices i" + condition,
                                                    Customer.class)
                                            .setHint(hint, graph)
                                            .getSingleResult()
                                    : entities.find(Customer.class, 1L, Map.of(hint, graph));
                        case NATIVE_QUERY ->
                            (Customer) entities.createNativeQuery(
                                            "SELECT DISTINCT c.* FROM customer c JOIN invoice i ON i.customer_id = c.id"
                                                    + condition,
                                            Customer.class)
                                    .getSingleResult();
                    };
            Hibernate.initialize(customer.invoices);
            if (narrowedBy == NarrowedBy.FILTER_DURING_LOAD) {
                session.disableFilter("paid");
            }
            return customer;
        }

        private void bulk(Supplier<Integer> update) {
            if (transaction == Transaction.READ_ONLY || transaction == Transaction.REQUIRES_NEW) {
                unlocked.callInNewTransaction(null, withSettings(update));
            } else {
                unlocked.call(null, withSettings(update));
            }
        }

        private <T> Supplier<T> withSettings(Supplier<T> body) {
            return () -> {
                switch (narrowedBy) {
                    case POLICY, POLICY_THAT_FAILS_UNSET, POLICY_ON_INVOICES -> setTenant();
                    case SEARCH_PATH -> jdbc.execute("SET LOCAL search_path = ours");
                    default -> {}
                }
                return body.get();
            };
        }

        boolean isMerged() {
            return then == Then.MERGED || then == Then.CLAIMED_AND_MERGED;
        }

        /** Whether the lock can read the row before the method runs. */
        boolean refreshesCustomer() {
            return !isMerged()
                    && (transaction != Transaction.NONE
                            || !Set.of(NarrowedBy.POLICY, NarrowedBy.POLICY_THAT_FAILS_UNSET, NarrowedBy.SEARCH_PATH)
                                    .contains(narrowedBy));
        }

        boolean refreshesInvoices() {
            return refreshesCustomer()
                    && switch (narrowedBy) {
                        case NOTHING, FILTER, SOFT_DELETION, TENANT_ID, SEARCH_PATH -> true;
                        case CONDITION -> loadedBy == LoadedBy.ID || loadedBy == LoadedBy.NATIVE_QUERY;
                        case FILTER_DURING_LOAD -> false;
                        default -> transaction != Transaction.NONE;
                    };
        }
    }

    private static void setTenant() {
        jdbc.execute("SET LOCAL app.tenant = 1");
    }

    private static void secondWriter() {
        other.execute("UPDATE customer SET balance = balance + 50000; INSERT INTO invoice VALUES (3, 100, false)");
    }

    private static void createDatabase(NarrowedBy narrowedBy) {
        createTables("public");
        String isSet = narrowedBy == NarrowedBy.POLICY_THAT_FAILS_UNSET
                ? "current_setting('app.tenant')::int = 1"
                : "current_setting('app.tenant', true) = '1'";
        switch (narrowedBy) {
            case POLICY, POLICY_THAT_FAILS_UNSET, POLICY_SET_BY_MANAGER -> {
                createPolicy("customer", isSet);
                createPolicy("invoice", isSet + " AND NOT paid");
            }
            case POLICY_ON_INVOICES -> createPolicy("invoice", isSet + " AND NOT paid");
            case SEARCH_PATH -> {
                other.execute("INSERT INTO customer VALUES (1, 777, 'theirs')");
                createTables("ours");
            }
            default -> {}
        }
        if (narrowedBy == NarrowedBy.POLICY_SET_BY_MANAGER) {
            onBegin = JpaDifferentialTest::setTenant;
        }
    }

    private static void createPolicy(String table, String condition) {
        other.execute("ALTER TABLE %1$s ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON %1$s USING (%2$s)"
                .formatted(table, condition));
    }

    @AfterEach
    void resetManager() {
        onBegin = () -> {};
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void aLockChangesNoResultAndLosesNoUpdate(NarrowedBy narrowedBy) {
        check(narrowedBy, program -> true);
    }

    /** An eighth of the table, in which each pair of values still occurs. */
    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("EnumOrdinal")
    void theSameHoldsForEachPairOfValues(NarrowedBy narrowedBy) {
        check(
                narrowedBy,
                program -> (narrowedBy.ordinal()
                                        + program.then.ordinal()
                                        + program.loadedBy.ordinal()
                                        + 2 * program.transaction.ordinal())
                                % 8
                        == 0);
    }

    private static void check(NarrowedBy narrowedBy, Predicate<Program> isIncluded) {
        createDatabase(narrowedBy);
        List<String> faults = new ArrayList<>();
        for (LoadedBy loadedBy : LoadedBy.values()) {
            for (Transaction transaction : Transaction.values()) {
                for (Then then : Then.values()) {
                    Program program = new Program(loadedBy, narrowedBy, transaction, then);
                    if (!isIncluded.test(program)) {
                        continue;
                    }
                    Outcome expected = program.run(unlocked, () -> {});
                    assertThat(expected.result).as("%s", program).isNotNull();
                    Outcome alone = program.run(locked, () -> {});
                    boolean mustFail = then == Then.INCREMENTED && !program.refreshesCustomer();
                    if (mustFail ? alone.result != null : !alone.equals(expected)) {
                        faults.add("%n%s alone: %s, not %s".formatted(program, alone, expected));
                    }
                    Outcome contended = program.run(locked, JpaDifferentialTest::secondWriter);
                    if (!keepsBothUpdates(program, expected, contended)) {
                        faults.add("%n%s with a second writer: %s".formatted(program, contended));
                    }
                }
            }
        }
        assertThat(faults).isEmpty();
    }

    private static boolean keepsBothUpdates(Program program, Outcome alone, Outcome contended) {
        if (contended.balance < 50_000 || contended.rows.stream().noneMatch(row -> row.startsWith("(3,100,"))) {
            return false;
        }
        if (contended.result == null) {
            return !program.refreshesCustomer() || (program.then == Then.INVOICE_ADDED && !program.refreshesInvoices());
        }
        int moreDue = contended.result.get(1) - alone.result.get(1);
        return contended.balance >= 50_000 + alone.balance
                && (contended.result.get(0) >= 50_000 || !program.refreshesCustomer())
                && (moreDue == 100 || (moreDue == 0 && !program.refreshesInvoices()));
    }
}
