package io.balsa.spring.internal.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Policies, views and schemas turn the refresh off only if it could read other rows than the application. */
@Tag("slow")
class JpaVisibilityTest extends BillingTest {
    private static final String VIEW = "ALTER TABLE invoice RENAME TO bill; CREATE VIEW invoice AS SELECT * FROM bill";
    private static final String POLICY =
            "ALTER TABLE invoice ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON invoice USING (NOT paid); ";

    @BeforeEach
    void createDatabase() {
        createTables("public");
        resetRows();
        other.execute("ALTER ROLE shop NOBYPASSRLS NOSUPERUSER; DROP ROLE IF EXISTS clerk");
    }

    private static Customer load() {
        Customer customer = entities.find(Customer.class, 1L);
        assertThat(customer.invoices).isNotEmpty();
        return customer;
    }

    private static Object assertRefreshed(Customer customer) {
        other.execute("INSERT INTO invoice VALUES (3, 100, false)");
        assertThat(locked.call(customer, customer::due)).isEqualTo(1110);
        other.execute("UPDATE customer SET balance = 100");
        return assertThat(locked.call(customer, () -> ++customer.balance)).isEqualTo(101);
    }

    private static <T> Supplier<T> with(String setting, Supplier<T> body) {
        return () -> {
            jdbc.execute("SET LOCAL " + setting);
            return body.get();
        };
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                POLICY + "ALTER TABLE invoice OWNER TO shop",
                POLICY + "ALTER ROLE shop BYPASSRLS",
                POLICY + "ALTER ROLE shop SUPERUSER",
                VIEW,
                VIEW + " WHERE amount > 0",
                "CREATE SCHEMA ours; CREATE TABLE ours.customer (LIKE customer); CREATE TABLE ours.invoice (LIKE invoice)",
                "CREATE SCHEMA ours; CREATE TABLE ours.customer (LIKE customer); INSERT INTO ours.customer VALUES (2)"
            })
    void whatHidesNoRowKeepsTheRefresh(String definition) {
        other.execute(definition);
        inRequest(() -> assertRefreshed(load()));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void muchDistinctSqlKeepsTheRefresh(boolean isFetched, boolean isReadFirst) {
        Supplier<Customer> read = () -> isFetched
                ? entities.createQuery("from Customer c join fetch c.invoices", Customer.class)
                        .getSingleResult()
                : load();
        inRequest(() -> {
            Customer first = isReadFirst ? read.get() : null;
            for (int i = 0; i < 100; i++) {
                entities.createNativeQuery(
                                "SELECT count(*) FROM invoice WHERE tenant = '" + "x ".repeat(2000) + i + "'")
                        .getSingleResult();
            }
            return assertRefreshed(isReadFirst ? first : read.get());
        });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "app.max = 50 | " + VIEW + " WHERE amount < nullif(current_setting('app.max', true), '')::int",
                "app.max = 50 | CREATE FUNCTION cap() RETURNS int STABLE RETURN nullif(current_setting('app.max', true), '')::int; "
                        + VIEW + " WHERE amount < cap()",
                "ROLE clerk | " + POLICY
                        + "ALTER TABLE invoice OWNER TO shop; CREATE ROLE clerk IN ROLE pg_read_all_data ROLE shop",
                "ROLE clerk | " + POLICY + "ALTER ROLE shop SUPERUSER; CREATE ROLE clerk IN ROLE pg_read_all_data"
            })
    void aCollectionThatDependsOnASettingStays(String setting, String definition) {
        other.execute(definition);
        inRequest(() -> {
            Customer customer = unlocked.call(null, with(setting, JpaVisibilityTest::load));
            return assertThat(locked.call(customer, with(setting, customer::due)))
                    .isEqualTo(10);
        });
    }

    /** With a balance of 0, the row in the default schema makes the entity look current. */
    @ParameterizedTest
    @ValueSource(ints = {0, 777})
    void aSearchPathThatTheMethodSetsLosesNoUpdate(int balanceInDefaultSchema) {
        other.update("UPDATE customer SET balance = ?", balanceInDefaultSchema);
        createTables("ours");
        resetRows();
        String path = "search_path = ours";
        inRequest(() -> {
            Customer customer = unlocked.call(null, with(path, JpaVisibilityTest::load));
            other.execute("UPDATE customer SET balance = 100");
            return assertThatThrownBy(() -> locked.call(customer, with(path, () -> customer.balance++)))
                    .hasMessageContaining("newer 'balance'");
        });
    }
}
