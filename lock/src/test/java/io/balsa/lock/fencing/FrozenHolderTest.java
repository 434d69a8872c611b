package io.balsa.lock.fencing;

import static io.balsa.lock.fencing.TestDatabase.execute;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.backends.DatabaseServer;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** To a real database, a frozen holder is a connection that sends nothing after its guard. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class FrozenHolderTest {
    private static final JdbcFence FENCE = JdbcFence.inTable("fence").withLockWait(TestTimeouts.DEFAULT);
    private static final String APP = "&user=app";

    /** Its lower half is larger than that of the next token. */
    private static final long TOKEN = (7L << 32) - 1;

    @AutoClose
    private static DatabaseServer postgres;

    @AutoClose
    private static DatabaseServer mariaDb;

    @BeforeAll
    static void start(@TempDir Path one, @TempDir Path other) throws IOException, SQLException {
        postgres = DatabaseServer.postgres(one);
        mariaDb = DatabaseServer.mariaDb(other);
        try (Connection first = postgres.connect("");
                Connection second = mariaDb.connect("")) {
            FENCE.createTable(first);
            FENCE.createTable(second);
            execute(
                    first,
                    """
                    CREATE SCHEMA tenant; CREATE TABLE tenant.fence (LIKE fence INCLUDING ALL);
                    CREATE TABLE orders (id INT PRIMARY KEY, token BIGINT); INSERT INTO orders SELECT generate_series(1, 10000);
                    CREATE USER app; CREATE USER restricted;
                    GRANT USAGE ON SCHEMA tenant TO PUBLIC; GRANT ALL ON fence, tenant.fence, orders TO PUBLIC;
                    REVOKE ALL ON pg_locks FROM PUBLIC; GRANT SELECT ON pg_locks TO app""");
        }
    }

    private static void assertTimesOut(Connection connection, String resource, long token) throws SQLException {
        assertThatThrownBy(() -> FENCE.withLockWait(Duration.ofSeconds(1)).guard(connection, resource, token))
                .isInstanceOf(SQLTransactionRollbackException.class)
                .hasMessageContainingAll("'" + resource + "'", "locked for 1 s");
        connection.rollback();
    }

    @Test
    void postgresTerminatesOnlyTheOlderHolderOfTheSameResource() throws SQLException {
        try (Connection frozen = postgres.begin(APP);
                Connection otherResource = postgres.begin(APP);
                Connection otherSchema = postgres.begin(APP + "&currentSchema=tenant");
                Connection next = postgres.begin(APP)) {
            FENCE.guard(frozen, "outbox/1", TOKEN);
            FENCE.guard(otherResource, "outbox/2", TOKEN);
            FENCE.guard(otherSchema, "outbox/1", TOKEN);

            FENCE.guard(next, "outbox/1", TOKEN + 1);
            next.commit();

            assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
            otherSchema.commit();
            otherResource.commit();
            assertThatThrownBy(() -> FENCE.guard(otherResource, "outbox/1", TOKEN))
                    .isInstanceOf(StaleTokenException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Connection.TRANSACTION_READ_COMMITTED, Connection.TRANSACTION_SERIALIZABLE})
    @Tag("full")
    void postgresTerminatesTheHolderOfMoreRowsThanItsLockTableTakes(int isolation) throws SQLException {
        JdbcRowFence rows = JdbcRowFence.on("orders", "id", "token");
        try (Connection frozen = postgres.begin(APP);
                Connection next = postgres.begin(APP)) {
            for (int id = 1; id <= 10_000; id++) {
                rows.guard(frozen, id, TOKEN);
            }
            next.setTransactionIsolation(isolation);
            rows.guard(next, 1, TOKEN + 1);
            assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "same lease,app,app,0",
        "newer holder,app,app,-1",
        "other user,balsa,app,1",
        "no privilege,restricted,restricted,1"
    })
    void postgresSparesOtherHoldersAndBoundsTheWait(String resource, String holderUser, String waiterUser, long ahead)
            throws SQLException {
        try (Connection holder = postgres.begin("&user=" + holderUser);
                Connection waiter = postgres.begin("&user=" + waiterUser)) {
            FENCE.guard(holder, resource, 1);
            holder.commit();
            FENCE.guard(holder, resource, TOKEN);
            assertTimesOut(waiter, resource, TOKEN + ahead);
            holder.commit();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theWaitForAnEarlierReleaseIsBounded(boolean isPostgres) throws SQLException {
        DatabaseServer server = isPostgres ? postgres : mariaDb;
        try (Connection frozen = server.begin("");
                Connection next = server.begin("")) {
            execute(frozen, "INSERT INTO fence VALUES ('earlier', 1)");
            assertTimesOut(next, "earlier", 2);
            frozen.commit();
            FENCE.guard(next, "earlier", 2);
        }
    }

    @Test
    void mariaDbTerminatesTheHolderWithTheDocumentedSetting() throws SQLException {
        try (Connection next = mariaDb.begin("");
                Connection frozen = mariaDb.begin("")) {
            FENCE.guard(frozen, "idle", 1);
            frozen.commit();
            // This one changes no row, so idle_write_transaction_timeout would not apply.
            FENCE.guard(frozen, "idle", 1);
            execute(frozen, "SET idle_transaction_timeout = 1");

            FENCE.guard(next, "idle", 2);
            assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
        }
    }
}
