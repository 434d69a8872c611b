package io.balsa.lock.fencing;

import static io.balsa.lock.fencing.TestDatabase.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.balsa.backends.internal.base.DatabaseServer;
import io.balsa.lock.fencing.PostgresHolders.Holder;
import io.balsa.lock.fencing.PostgresHolders.TableWriter;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.XAConnection;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyManager;
import org.postgresql.xa.PGXADataSource;

/** To a real database, a frozen holder is a connection that sends nothing after its guard. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class FrozenHolderTest {
    private static final JdbcFence FENCE = JdbcFence.inTable("fence");

    /** It terminates a holder after the minimum of 2 s. */
    private static final JdbcFence QUICK = FENCE.withLockWait(Duration.ofSeconds(4));

    private static final String APP = "&user=app";

    /** Its lower half is larger than that of the next token. */
    private static final long TOKEN = (7L << 32) - 1;

    @AutoClose
    private static DatabaseServer postgres;

    @AutoClose
    private static DatabaseServer mariaDb;

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newCachedThreadPool();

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
                    CREATE USER app; CREATE USER restricted; CREATE ROLE tenant ROLE app;
                    CREATE USER observer IN ROLE pg_read_all_stats; CREATE USER operator IN ROLE pg_read_all_stats, pg_signal_backend;
                    CREATE TABLE lines (line TEXT);
                    GRANT USAGE ON SCHEMA tenant TO PUBLIC; GRANT ALL ON fence, tenant.fence, orders, lines TO PUBLIC;
                    REVOKE ALL ON pg_locks FROM PUBLIC; GRANT SELECT ON pg_locks TO app, observer, operator""");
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
        "may only observe,app,observer,1",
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

    private Future<?> guardAsync(JdbcFence fence, Connection connection, String resource, long token) {
        return threads.submit(() -> {
            try {
                fence.guard(connection, resource, token);
                return null;
            } catch (SQLException e) {
                connection.rollback();
                throw e;
            }
        });
    }

    private static String valueOf(Connection connection, String expression) throws SQLException {
        return PostgresHolders.query(connection, "SELECT " + expression, result -> result.getString(1))
                .get(0);
    }

    private static CopyManager copies(Connection connection) throws SQLException {
        return connection.unwrap(PGConnection.class).getCopyAPI();
    }

    @Test
    void aFormerHolderWithinAStatementOutlastsTheWait() throws Exception {
        try (Connection former = postgres.begin(APP);
                Connection gate = postgres.begin(APP);
                Connection next = postgres.begin(APP)) {
            FENCE.guard(former, "statement", 1);
            valueOf(gate, "pg_advisory_xact_lock(1)");
            Future<?> statement = threads.submit(() -> valueOf(former, "pg_advisory_xact_lock(1)"));
            await().until(() -> valueOf(gate, "bool_and(granted) FROM pg_locks").equals("f"));
            assertThatThrownBy(() -> QUICK.guard(next, "statement", 2)).hasMessageContaining("locked for 4 s");
            gate.commit();
            statement.get();
            former.commit();
        }
    }

    @Test
    @Tag("full")
    void aFormerHolderThatExecutesStatementsOutlastsTheWait() throws Exception {
        try (Connection former = postgres.begin(APP);
                Connection next = postgres.begin(APP)) {
            FENCE.guard(former, "working", 1);
            Future<?> guard = guardAsync(QUICK, next, "working", 2);
            await().until(() -> valueOf(former, "1") != null && guard.isDone());
            assertThatThrownBy(guard::get).hasMessageContaining("locked for 4 s");
            former.commit();
        }
    }

    @Test
    @Tag("full")
    void aFormerHolderThatFeedsACopyOutlastsTheTimeoutOfTheDatabase() throws Exception {
        try (Connection former = postgres.begin(APP);
                Connection next = postgres.begin(APP)) {
            FENCE.guard(former, "copying", 1);
            CopyIn copy = copies(former).copyIn("COPY lines FROM STDIN");
            execute(next, "SET lock_timeout = '4s'");
            Future<?> guard = guardAsync(FENCE, next, "copying", 2);
            await().until(() -> {
                copy.writeToCopy(new byte[] {'x', '\n'}, 0, 2);
                copy.flushCopy();
                return guard.isDone();
            });
            assertThatThrownBy(guard::get).hasMessageContaining("lock timeout");
            copy.endCopy();
            former.commit();
        }
    }

    @ParameterizedTest
    @CsvSource({"true,1", "true,2", "false,1"})
    @Tag("full")
    void aGuardWaitsForALongTransaction(boolean isPostgres, long token) throws Exception {
        DatabaseServer server = isPostgres ? postgres : mariaDb;
        try (Connection first = server.begin("");
                Connection second = server.begin("")) {
            FENCE.guard(first, "long" + token, 1);
            Future<?> guard = guardAsync(FENCE, second, "long" + token, token);
            valueOf(first, isPostgres ? "pg_sleep(13)" : "sleep(13)");
            first.commit();
            guard.get();
            if (isPostgres) {
                assertThat(valueOf(second, "current_setting('lock_timeout')")).isEqualTo("0");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"after more work", "in a COPY", "in a result", "after an error", "with two transactions"})
    @Tag("full")
    void aHolderIsTerminatedWhereverItFreezes(String where) throws Exception {
        try (Connection frozen = postgres.begin(APP);
                Connection queued = postgres.begin(APP);
                Connection next = postgres.begin("&user=operator")) {
            FENCE.guard(frozen, where, 1);
            if (where.equals("with two transactions")) {
                assertThat(guardAsync(FENCE, queued, where, 1)).isNotDone();
                await().until(() ->
                        valueOf(frozen, "bool_and(granted) FROM pg_locks").equals("f"));
            }
            Future<?> guard = guardAsync(FENCE, next, where, 2);
            switch (where) {
                case "after more work" -> valueOf(frozen, "pg_sleep(2)");
                case "in a COPY" -> copies(frozen).copyIn("COPY lines FROM STDIN");
                case "in a result" -> copies(frozen).copyOut("COPY (SELECT repeat('x', 100000) FROM orders) TO STDOUT");
                case "after an error" -> {
                    frozen.setSavepoint();
                    assertThatThrownBy(() -> valueOf(frozen, "1 / 0")).isInstanceOf(SQLException.class);
                }
                default -> {}
            }
            guard.get();
            next.commit();
        }
    }

    @Test
    void byDefaultGuardsFailBehindIdleHoldersThatTheyCannotTerminate() throws SQLException {
        try (Connection earlierRelease = postgres.begin(APP);
                Connection exempt = postgres.begin(APP);
                Connection otherUser = postgres.begin(APP);
                Connection first = postgres.begin(APP);
                Connection second = postgres.begin(APP);
                Connection third = postgres.begin(APP);
                Connection observer = postgres.begin("&user=observer")) {
            execute(earlierRelease, "INSERT INTO fence VALUES ('unpublished', 1)");
            FENCE.guard(exempt, "exempt", 1);
            exempt.commit();
            FENCE.withTermination(false).guard(exempt, "exempt", 1);
            FENCE.guard(otherUser, "observed", 1);
            List<Future<?>> guards = List.of(
                    guardAsync(FENCE, first, "unpublished", 2),
                    guardAsync(FENCE, second, "exempt", 2),
                    guardAsync(FENCE.withTermination(false), third, "exempt", 2),
                    guardAsync(FENCE, observer, "observed", 2));
            for (Future<?> guard : guards) {
                assertThatThrownBy(guard::get)
                        .hasCauseInstanceOf(SQLTransactionRollbackException.class)
                        .hasMessageContaining("locked for");
            }
            earlierRelease.commit();
            exempt.commit();
            otherUser.commit();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void aGuardWaitsForAnIdleTransactionWithTheSameToken(boolean terminates) throws Exception {
        JdbcFence fence = FENCE.withTermination(terminates);
        try (Connection first = postgres.begin(APP);
                Connection second = postgres.begin(APP);
                Connection otherWork = postgres.begin(APP)) {
            fence.guard(first, "same", TOKEN);
            Future<?> guard = guardAsync(fence, second, "same", TOKEN);
            valueOf(otherWork, "pg_sleep(13)");
            first.commit();
            guard.get();
        }
    }

    @Test
    void aGuardGivesUpOnlyIfNoPossibleBlockerWorks() {
        TableWriter idle = new TableWriter(new Holder(1, true, "12:00"), "1/1", false);
        TableWriter idleAgain = new TableWriter(new Holder(1, true, "12:01"), "1/1", false);
        TableWriter working = new TableWriter(new Holder(2, true, null), "2/1", false);
        List<TableWriter> invisible = List.of(new TableWriter(new Holder(3, false, null), "3/1", false));

        assertThat(PostgresWait.areFrozen(List.of(idle), List.of(idle, working), 10_000))
                .isTrue();
        assertThat(PostgresWait.areFrozen(List.of(idle, working), List.of(idle, working), 60_000))
                .isFalse();
        assertThat(PostgresWait.areFrozen(List.of(idle), List.of(idleAgain), 60_000))
                .isFalse();
        assertThat(PostgresWait.areFrozen(List.of(working), List.of(idle), 60_000))
                .isFalse();
        assertThat(PostgresWait.areFrozen(invisible, invisible, 50_000)).isFalse();
        assertThat(PostgresWait.areFrozen(invisible, invisible, 60_000)).isTrue();
    }

    @Test
    void aStaleTokenLeavesTheLockTimeoutUnchanged() throws SQLException {
        try (Connection connection = postgres.begin(APP)) {
            FENCE.guard(connection, "stale", 2);
            assertThatThrownBy(() -> FENCE.guard(connection, "stale", 1)).isInstanceOf(StaleTokenException.class);
            assertThat(valueOf(connection, "current_setting('lock_timeout')")).isEqualTo("0");
        }
    }

    private record TestXid(int getFormatId, byte[] getGlobalTransactionId, byte[] getBranchQualifier) implements Xid {}

    @Test
    @Tag("full")
    void terminationWorksInAnXaTransaction() throws Exception {
        JdbcRowFence rows = JdbcRowFence.on("orders", "id", "token");
        PGXADataSource source = new PGXADataSource();
        source.setUrl(postgres.url());
        XAConnection xa = source.getXAConnection();
        try (Connection frozen = postgres.begin("");
                Connection next = xa.getConnection()) {
            rows.guard(frozen, 3, 1);
            next.setAutoCommit(false);
            xa.getXAResource().start(new TestXid(1, new byte[1], new byte[1]), XAResource.TMNOFLAGS);
            rows.guard(next, 3, 2);
            assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
        } finally {
            xa.close();
        }
    }

    /** The role also selects the schema, by the default search path. */
    @Test
    void terminationWorksUnderSetRoleAndKeepsTheRole() throws SQLException {
        try (Connection frozen = postgres.begin(APP);
                Connection next = postgres.begin(APP)) {
            execute(frozen, "SET ROLE tenant");
            execute(next, "SET LOCAL ROLE tenant");
            FENCE.guard(frozen, "role", 1);
            QUICK.guard(next, "role", 2);
            assertThat(valueOf(next, "current_user")).isEqualTo("tenant");
            next.commit();
            assertThat(valueOf(next, "current_user")).isEqualTo("app");
            assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eitherHolderCanTurnTerminationOff(boolean isFormer) throws SQLException {
        JdbcRowFence rows = JdbcRowFence.on("orders", "id", "token").withLockWait(Duration.ofSeconds(1));
        try (Connection former = postgres.begin(APP);
                Connection next = postgres.begin(APP)) {
            rows.withTermination(!isFormer).guard(former, 2, 1);
            assertThatThrownBy(() -> rows.withTermination(isFormer).guard(next, 2, 2))
                    .hasMessageContaining("locked for 1 s");
            former.commit();
        }
    }

    @Test
    void postgresDetectsADeadlockOfGuards() throws SQLException {
        try (Connection one = postgres.begin(APP);
                Connection other = postgres.begin(APP)) {
            FENCE.guard(one, "left", 1);
            FENCE.guard(other, "right", 1);
            List<Future<?>> guards = List.of(guardAsync(FENCE, one, "right", 2), guardAsync(FENCE, other, "left", 2));
            assertThat(guards.stream().map(guard -> catchThrowable(guard::get)).filter(Objects::nonNull))
                    .singleElement()
                    .asString()
                    .contains("deadlock detected");
        }
    }

    @ParameterizedTest
    @CsvSource({",,5000", "1000,,2000", "60000,,30000", "86400000,,30000", ",60000,5000", "60000,6000,3000"})
    void aLongerWaitAllowsALongerIdleTime(Long fenceMillis, Long databaseMillis, long idleMillis) {
        assertThat(PostgresWait.maxIdleMillis(
                        Objects.requireNonNullElse(fenceMillis, Long.MAX_VALUE),
                        Objects.requireNonNullElse(databaseMillis, Long.MAX_VALUE)))
                .isEqualTo(idleMillis);
    }

    @ParameterizedTest
    @CsvSource({"always,true,false", "always,true,true", "always,false,false", "conservative,true,false"})
    void aContendedGuardWorksWithTheDriversOwnSavepoints(String autosave, boolean cleanup, boolean isFrozen)
            throws Exception {
        String options = APP + "&autosave=" + autosave + "&cleanupSavepoints=" + cleanup;
        String resource = options + isFrozen;
        try (Connection first = postgres.begin(options);
                Connection next = postgres.begin(options)) {
            execute(first, "SET ROLE tenant");
            execute(next, "SET LOCAL ROLE tenant");
            FENCE.guard(first, resource, 1);
            Future<?> guard = guardAsync(isFrozen ? QUICK : FENCE, next, resource, 2);
            if (!isFrozen) {
                execute(first, "RESET ROLE");
                await().until(() ->
                        valueOf(first, "bool_and(granted) FROM pg_locks").equals("f") || guard.isDone());
                first.commit();
            }
            guard.get();
            assertThatThrownBy(() -> FENCE.guard(next, resource, 1)).isInstanceOf(StaleTokenException.class);
            assertThat(valueOf(next, "current_user || current_setting('lock_timeout')"))
                    .isEqualTo("tenant0");
            next.commit();
            assertThat(valueOf(next, "newest_token FROM tenant.fence WHERE resource_name = '" + resource + "'"))
                    .isEqualTo("2");
        }
    }
}
