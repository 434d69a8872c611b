package io.balsa.lock.fencing;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Overrides a setting of PostgreSQL for a few statements, behind a savepoint, so that their failure does not abort the transaction.
 *
 * <p>With {@code autosave=always&cleanupSavepoints=true}, the driver wraps each statement in a savepoint, and releases that afterwards. Recent
 * drivers exempt savepoint commands, if they are spelled in full. Older ones release our savepoint with theirs. They also roll back each
 * statement that fails, so only the setting is left to restore.
 */
final class PostgresSetting {
    private static final String NO_SUCH_SAVEPOINT = "3B001";

    private final Connection connection;
    private final String name;
    private final String previous;

    private PostgresSetting(Connection connection, String name) throws SQLException {
        this.connection = connection;
        this.name = name;
        previous = PostgresHolders.query(connection, "SELECT current_setting(?)", result -> result.getString(1), name)
                .get(0);
    }

    static PostgresSetting override(Connection connection, String name, String value) throws SQLException {
        PostgresSetting setting = new PostgresSetting(connection, name);
        setting.execute("SAVEPOINT");
        setting.set(value);
        return setting;
    }

    /** Restores the setting, and keeps the effects of the statements. */
    void restore() throws SQLException {
        set(previous);
        execute("RELEASE SAVEPOINT");
    }

    /** Restores the setting after statements that have failed or written nothing. */
    void rollBack() throws SQLException {
        if (execute("ROLLBACK TO SAVEPOINT")) {
            execute("RELEASE SAVEPOINT");
        } else {
            set(previous);
        }
    }

    private void set(String value) throws SQLException {
        PostgresHolders.hasRows(connection, "SELECT set_config(?, ?, true)", name, value);
    }

    /** Uses SQL, since the driver rejects JDBC's savepoints in an XA transaction. Returns false if the savepoint is gone. */
    private boolean execute(String command) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(command + " balsa_guard");
            return true;
        } catch (SQLException e) {
            throwUnlessReleasedByDriver(connection, e);
            return false;
        }
    }

    /** If a savepoint is gone for another reason, PostgreSQL has aborted the transaction, and rejects the guard's next statement. */
    static void throwUnlessReleasedByDriver(Connection connection, SQLException failure) throws SQLException {
        if (!NO_SUCH_SAVEPOINT.equals(failure.getSQLState())
                || !"PostgreSQL".equals(connection.getMetaData().getDatabaseProductName())) {
            throw failure;
        }
    }
}
