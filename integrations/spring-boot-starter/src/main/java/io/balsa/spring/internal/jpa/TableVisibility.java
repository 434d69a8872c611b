package io.balsa.spring.internal.jpa;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;

/**
 * Whether a read sees the rows that the application saw. On PostgreSQL, that may depend on a {@code SET LOCAL} of an earlier transaction. An
 * instance serves one refresh, since policies and the search path change.
 */
final class TableVisibility {
    enum Rows {
        ALL,
        /** The same in each transaction, but an update may remove a row from it. */
        VIEW,
        /** They depend on settings: a row that is found is the right one, but a missing or additional one proves nothing. */
        SOME
    }

    private static final int MAX_TWINS = 8;
    /** Follows views to their tables and functions. A policy also counts if it applies after {@code SET ROLE} to a granted role, or to one that only a superuser can use. */
    private static final String ROWS =
            """
            WITH RECURSIVE used(id) AS (
                SELECT to_regclass(?)::oid
                UNION SELECT refobjid FROM used JOIN pg_rewrite r ON ev_class = id
                    JOIN pg_depend ON classid = 'pg_rewrite'::regclass AND objid = r.oid)
            SELECT CASE WHEN bool_or(id IS NULL OR provolatile <> 'i' OR row_security_active(t.oid)
                    OR relkind = 'v' AND pg_get_viewdef(t.oid) ~* 'current_(setting|user|role|schema)'
                    OR relrowsecurity AND EXISTS (SELECT FROM pg_roles r LEFT JOIN pg_auth_members ON r.oid = roleid
                        WHERE coalesce(pg_get_userbyid(member) = session_user, NOT rolcanlogin AND pg_has_role(session_user, r.oid, 'member'))
                            AND rolname !~ '^pg_' AND NOT rolbypassrls
                            AND NOT pg_has_role(r.oid, relowner, 'usage') AND has_table_privilege(r.oid, t.oid, 'select'))) THEN 'SOME'
                WHEN bool_or(relkind = 'v') THEN 'VIEW' ELSE 'ALL' END
            FROM used LEFT JOIN pg_class t ON t.oid = id LEFT JOIN pg_proc p ON p.oid = id""";

    private static final String TWINS =
            """
            SELECT string_agg(o.oid::regclass::text, chr(10)), bool_or(row_security_active(o.oid))
            FROM pg_class t JOIN pg_class o USING (relname, relnatts, relkind)
            WHERE t.oid = to_regclass(?) AND o.oid <> t.oid AND current_schema() = 'public' AND EXISTS (
                SELECT FROM pg_roles r WHERE pg_has_role(session_user, r.oid, 'member') AND has_table_privilege(r.oid, o.oid, 'select'))
            HAVING count(*) > 0""";

    private final SessionImplementor session;
    private final Map<List<String>, List<Object>> known = new HashMap<>();

    TableVisibility(SessionImplementor session) {
        this.session = session;
    }

    /** The least that holds for all of the tables. */
    Rows of(String[] tables) {
        return Stream.of(tables)
                .map(this::rowsOf)
                .max(Comparator.naturalOrder())
                .orElse(Rows.SOME);
    }

    private Rows rowsOf(String table) {
        boolean isSubselect = table.startsWith("(");
        if (!RowWriters.areKnown(session)) {
            return isSubselect ? Rows.VIEW : Rows.ALL;
        }
        List<Object> row = isSubselect ? List.of() : query(ROWS, table);
        return row.isEmpty() ? Rows.SOME : Rows.valueOf((String) row.get(0));
    }

    /** Whether the search path is at its default, and a table of the same name and width in another schema may have rows with this key. */
    boolean mayBeInTwin(String table, List<String> key, EntityPersister owner, Object id) {
        List<Object> row = !RowWriters.areKnown(session)
                        || table.contains(".")
                        || table.startsWith("(")
                        || SessionStatements.of(session).usesOnlyDefaultSchema(table)
                ? List.of()
                : query(TWINS, table);
        List<String> twins =
                row.isEmpty() ? List.of() : ((String) row.get(0)).lines().toList();
        boolean mayBe = row.contains(true)
                || twins.size() > MAX_TWINS
                || twins.stream().anyMatch(twin -> RowWriters.mayExist(session, owner, twin, key, id));
        if (mayBe) {
            SessionStatements.watchSchemaOf(table, session.getFactory());
        }
        return mayBe;
    }

    /** On PostgreSQL, where a table may be outside of the current search path. */
    boolean existsInAnySchema(String table) {
        String name = table.substring(table.lastIndexOf('.') + 1).replace("\"", "");
        return !RowWriters.firstRow(
                        session, "SELECT 1 FROM pg_class WHERE relname IN (?::name, lower(?)::name)", false, name, name)
                .isEmpty();
    }

    private List<Object> query(String sql, String table) {
        // JTA permits no savepoint.
        return known.computeIfAbsent(
                List.of(sql, table),
                absent -> RowWriters.firstRow(session, sql, !PersistenceContexts.isJta(session), table));
    }
}
