package io.balsa.examples.sqlite;

import static io.balsa.examples.StoreCalls.apply;
import static io.balsa.examples.StoreCalls.digest;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.port.DiskState.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteErrorCode;

/** The errors on which SQLite undoes more or less than the failed command. */
class SqliteRollbackTest {
    private static final String INCREMENT = "UPDATE prices SET price = price + 1";
    private static final String SCHEMA =
            """
            INSERT INTO prices VALUES ('tea', 0);
            CREATE TABLE t (v NOT NULL ON CONFLICT ROLLBACK UNIQUE ON CONFLICT ROLLBACK CHECK (v <> 'check'));
            CREATE TRIGGER raises AFTER INSERT ON t BEGIN
              SELECT CASE new.v WHEN 'rollback' THEN RAISE(ROLLBACK, 'no') WHEN 'fail' THEN RAISE(FAIL, 'no')
                WHEN 'abort' THEN RAISE(ABORT, 'no') END;
            END""";

    /** A command is a script, or the name of an error. */
    private static final class ScriptStore extends SqliteStore {
        ScriptStore(Path directory) throws SQLException {
            super(directory);
        }

        @Override
        byte[] execute(Connection transaction, Command command) throws SQLException {
            String script = new String(command.bytes(), UTF_8);
            try (Statement statement = transaction.createStatement()) {
                switch (script) {
                    case "FULL" ->
                        statement.executeUpdate(
                                "PRAGMA max_page_count = 1; INSERT INTO prices VALUES ('large', zeroblob(100000))");
                    case "INTERRUPT" -> {
                        ProgressHandler.setHandler(transaction, 1, new ProgressHandler() {
                            @Override
                            protected int progress() {
                                return 1;
                            }
                        });
                        statement.executeUpdate(INCREMENT);
                    }
                    case "IOERR", "NOMEM", "BUSY" -> {
                        // Simulated, since a test can't cause them within one connection's transaction.
                        statement.executeUpdate("ROLLBACK");
                        throw new SQLException(script, null, SQLiteErrorCode.valueOf("SQLITE_" + script).code);
                    }
                    default -> statement.executeUpdate(script);
                }
            }
            return priceOf("tea").getBytes(UTF_8);
        }
    }

    @TempDir
    Path data;

    private static List<String> applyBatch(SqliteStore store, List<String> scripts) throws SQLException {
        List<Command> commands = scripts.stream()
                .map(script -> new Command(1, 1, 0, script.getBytes(UTF_8)))
                .toList();
        return store.apply(commands, "after".getBytes(UTF_8)).stream()
                .map(result -> new String(result, UTF_8))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO t VALUES ('rollback')",
                "INSERT INTO t VALUES ('fail')",
                "INSERT INTO t VALUES ('abort')",
                "INSERT INTO t VALUES (NULL)",
                "INSERT INTO t VALUES (1), (1)",
                "INSERT OR ROLLBACK INTO t VALUES ('check')",
                "UPDATE OR ROLLBACK prices SET price = NULL",
                "INSERT OR FAIL INTO prices VALUES ('milk', 1), ('tea', 1)"
            })
    void aViolationUndoesExactlyItsCommandInAnyBatch(String violation) throws Exception {
        List<String> scripts = new ArrayList<>(Collections.nCopies(15, INCREMENT));
        List.of(0, 11, 12, 14).forEach(i -> scripts.set(i, INCREMENT + ";" + violation));
        for (int size : List.of(15, 3, 1)) {
            SqliteStore store = new ScriptStore(Files.createDirectory(data.resolve("batches of " + size)));
            apply(store, SCHEMA);
            List<String> results = new ArrayList<>();
            for (int i = 0; i < scripts.size(); i += size) {
                results.addAll(applyBatch(store, scripts.subList(i, i + size)));
            }
            assertThat(String.join(" ", results))
                    .isEqualTo("rejected 1 2 3 4 5 6 7 8 9 10 rejected rejected 11 rejected");
            assertThat(digest(store, () -> {})).containsExactly("tea=11");
            assertThat(store.position()).asString(UTF_8).isEqualTo("after");
            store.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "FULL,FULL",
        "INTERRUPT,INTERRUPT",
        "IOERR,IOERR",
        "NOMEM,NOMEM",
        "BUSY,BUSY",
        "ROLLBACK,no such savepoint"
    })
    void anyOtherRollbackThrowsAndKeepsThePosition(String script, String error) throws Exception {
        SqliteStore store = new ScriptStore(data);
        apply(store, SCHEMA);
        assertThatThrownBy(() -> applyBatch(store, List.of(INCREMENT, script, INCREMENT)))
                .hasMessageContaining(error);
        store.close();

        SqliteStore restarted = new SqliteStore(data);
        assertThat(restarted.position()).asString(UTF_8).isEqualTo(SCHEMA);
        assertThat(restarted.priceOf("tea")).isEqualTo("0");
        restarted.close();
    }
}
