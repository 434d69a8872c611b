package io.balsa.examples.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.Verifiable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;

/** The SQLite recipe of docs/reference/disk-state.md. A command is {@code item=price}. */
class SqliteStore implements DiskState, Verifiable {
    private final Path directory;
    private final Connection db;

    SqliteStore(Path directory) throws SQLException {
        this.directory = directory;
        // NORMAL may lose the last commits, which Balsa applies again. OFF could corrupt the file.
        db = connect(directory, "journal_mode=WAL&synchronous=NORMAL");
        run(db, "CREATE TABLE IF NOT EXISTS balsa (id INTEGER PRIMARY KEY, position BLOB)");
        run(db, "CREATE TABLE IF NOT EXISTS prices (item TEXT PRIMARY KEY, price TEXT NOT NULL)");
    }

    String priceOf(String item) { // group.read(store -> store.priceOf("tea"))
        try {
            return (String) run(db, "SELECT price FROM prices WHERE item = ?", item);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public byte[] position() throws SQLException {
        return (byte[]) run(db, "SELECT position FROM balsa");
    }

    @Override
    public List<byte[]> apply(List<Command> commands, byte[] position) throws SQLException {
        List<byte[]> results = new ArrayList<>();
        BitSet rejected = new BitSet();
        run(db, "BEGIN IMMEDIATE"); // data and position in one transaction
        while (results.size() < commands.size()) {
            int next = results.size();
            run(db, "SAVEPOINT command");
            try {
                results.add(rejected.get(next) ? "rejected".getBytes(UTF_8) : execute(db, commands.get(next)));
                run(db, "RELEASE command");
            } catch (SQLException e) {
                if (e.getErrorCode() != SQLiteErrorCode.SQLITE_CONSTRAINT.code) {
                    throw e; // FULL, IOERR, NOMEM, CORRUPT and BUSY happen on this member only
                }
                rejected.set(next); // the same on all members
                if (!undoCommand()) { // SQLite has rolled back the whole batch, so start over
                    results.clear();
                    run(db, "BEGIN IMMEDIATE");
                }
            }
        }
        run(db, "REPLACE INTO balsa VALUES (?, ?)", 1, position);
        run(db, "COMMIT");
        return results;
    }

    byte[] execute(Connection transaction, Command command) throws SQLException { // your SQL, and its result
        String[] pair = new String(command.bytes(), UTF_8).split("=", 2);
        run(transaction, "REPLACE INTO prices VALUES (?, ?)", pair[0], pair.length == 2 ? pair[1] : null);
        return null;
    }

    private boolean undoCommand() {
        try {
            run(db, "ROLLBACK TO command");
            run(db, "RELEASE command");
            return true;
        } catch (SQLException noSavepoint) {
            return false; // if the transaction is still open, the next BEGIN throws
        }
    }

    @Override
    public void sync() throws SQLException { // one commit that syncs the WAL; an open view would block wal_checkpoint
        run(db, "PRAGMA synchronous = FULL");
        run(db, "PRAGMA user_version = " + run(db, "PRAGMA user_version"));
        run(db, "PRAGMA synchronous = NORMAL");
    }

    @Override
    public void checkpoint(Path target) throws IOException, SQLException { // used only without a view
        run(db, "VACUUM INTO ?", Files.createDirectory(target).resolve("db").toString());
    }

    @Override
    public OptionalLong checkpointBytes() throws SQLException {
        Object bytes = run(db, "SELECT page_count * page_size FROM pragma_page_count, pragma_page_size");
        return OptionalLong.of(((Number) bytes).longValue());
    }

    @Override
    public Optional<View> checkpointView() throws SQLException {
        SQLiteConnection reader = beginRead().unwrap(SQLiteConnection.class);
        return Optional.of(new View() {
            @Override
            public void checkpoint(Path target) throws IOException, SQLException {
                String file = Files.createDirectory(target).resolve("db").toString();
                int code = reader.getDatabase().backup("main", file, null);
                if (code != 0) {
                    throw new SQLException(SQLiteErrorCode.getErrorCode(code).toString());
                }
            }

            @Override
            public void close() throws SQLException {
                reader.close();
            }
        });
    }

    @Override
    public void verifyCheckpoint(Path checkpoint) throws SQLException {
        try (Connection copy = connect(checkpoint, "mode=ro&immutable=1")) {
            Object result = run(copy, "PRAGMA integrity_check");
            if (!"ok".equals(result)) {
                throw new SQLException("integrity_check: " + result);
            }
        }
    }

    @Override
    public void digest(Digest digest) throws SQLException {
        try (Connection reader = beginRead();
                Statement query = reader.createStatement();
                ResultSet rows = query.executeQuery("SELECT item, price FROM prices")) {
            digest.resumeCommands();
            while (rows.next()) {
                digest.add(rows.getString(1), rows.getString(2));
            }
        }
    }

    @Override
    public void close() throws SQLException {
        db.close();
    }

    private Connection beginRead() throws SQLException {
        Connection reader = connect(directory, "mode=ro");
        try {
            run(reader, "BEGIN");
            run(reader, "SELECT position FROM balsa"); // the first read fixes what the transaction sees
            return reader;
        } catch (SQLException e) {
            reader.close();
            throw e;
        }
    }

    private static Connection connect(Path directory, String options) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:sqlite:" + directory.resolve("db").toUri() + "?" + options);
    }

    /** Returns the first value of the first row, or null. */
    private static Object run(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            ResultSet rows = statement.execute() ? statement.getResultSet() : null;
            return rows != null && rows.next() ? rows.getObject(1) : null;
        }
    }
}
