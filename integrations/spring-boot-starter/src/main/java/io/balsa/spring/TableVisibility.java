package io.balsa.spring;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.spi.SessionImplementor;

/**
 * Whether a read sees the rows that the application saw. On PostgreSQL, that may depend on a {@code SET LOCAL} of an earlier transaction. An
 * instance serves one refresh, since policies and the search path change.
 */
final class TableVisibility {
    enum Rows {
        ALL,
        /** Row-level security, or a view: a row that is found is the right one, but a missing or additional one proves nothing. */
        SOME,
        /** The search path is at its default, and another schema has a table of the same name and width. */
        MAYBE_OTHERS
    }

    private static final String QUERY =
            """
            SELECT CASE
                WHEN ? AND current_schema() = 'public' AND EXISTS (SELECT FROM pg_catalog.pg_class o
                    WHERE o.relname = t.relname AND o.oid <> t.oid AND o.relnatts = t.relnatts AND o.relkind = t.relkind) THEN 'MAYBE_OTHERS'
                WHEN t.relrowsecurity OR t.relkind = 'v' THEN 'SOME'
                ELSE 'ALL' END
            FROM pg_catalog.pg_class t WHERE t.oid = to_regclass(?)""";

    private final SessionImplementor session;
    private final Map<String, Rows> known = new HashMap<>();

    TableVisibility(SessionImplementor session) {
        this.session = session;
    }

    /** The least that holds for all of the tables. */
    Rows of(String[] tables) {
        return Stream.of(tables)
                .map(table -> known.computeIfAbsent(table, this::read))
                .max(Comparator.naturalOrder())
                .orElse(Rows.SOME);
    }

    /** On PostgreSQL, where a table may be outside of the current search path. */
    boolean existsInAnySchema(String table) {
        return session.doReturningWork(connection -> {
            try (PreparedStatement query = connection.prepareStatement(
                    "SELECT FROM pg_catalog.pg_class WHERE relname IN (?::name, lower(?)::name)")) {
                String name = table.substring(table.lastIndexOf('.') + 1).replace("\"", "");
                query.setString(1, name);
                query.setString(2, name);
                try (ResultSet row = query.executeQuery()) {
                    return row.next();
                }
            }
        });
    }

    private Rows read(String table) {
        if (table.startsWith("(")) {
            // A subselect.
            return Rows.SOME;
        }
        if (!(session.getJdbcServices().getDialect() instanceof PostgreSQLDialect)) {
            return Rows.ALL;
        }
        return session.doReturningWork(connection -> {
            try (PreparedStatement query = connection.prepareStatement(QUERY)) {
                query.setBoolean(1, !table.contains("."));
                query.setString(2, table);
                try (ResultSet row = query.executeQuery()) {
                    return row.next() ? Rows.valueOf(row.getString(1)) : Rows.SOME;
                }
            }
        });
    }
}
