package io.balsa.spring;

import io.balsa.spring.CallerClaims.Claim;
import io.balsa.spring.CallerClaims.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.springframework.util.ConcurrentLruCache;

/** Notes the bulk updates that may be {@linkplain OwnUpdates claims}, with the id of their transaction. Other statements cost no query. Thread-safe. */
final class ClaimDetector {
    private static final int MAX_LENGTH = 4096;
    /** A row has only the lower 32 bits of the id. */
    private static final String TRANSACTION =
            "SELECT txid_current_if_assigned() IS NULL, (txid_current() % 4294967296)::text WHERE NOT pg_is_in_recovery()";

    private final ConcurrentLruCache<String, List<Target>> targets;
    /** Other databases use PostgreSQL's dialect too. */
    private volatile boolean isSupported;

    private record Target(EntityPersister type, String table, boolean isConditional) {}

    ClaimDetector(SessionFactoryImplementor factory) {
        targets = new ConcurrentLruCache<>(256, sql -> targetsOf(new SqlText(sql), factory));
    }

    private static List<Target> targetsOf(SqlText sql, SessionFactoryImplementor factory) {
        List<Target> found = new ArrayList<>();
        factory.getMappingMetamodel().forEachEntityDescriptor(type -> Stream.of(type.getPropertySpaces())
                .filter(sql::updates)
                .filter(table -> OwnUpdates.claimableColumns(type).stream().anyMatch(sql::replaces))
                .forEach(table -> found.add(new Target(type, table, isConditional(sql, type)))));
        return found;
    }

    private static boolean isConditional(SqlText sql, EntityPersister type) {
        return IntStream.range(0, type.getPropertyTypes().length)
                .mapToObj(i -> SessionStatements.columnsOf(type.getAttributeMapping(i)))
                .flatMap(List::stream)
                .anyMatch(column -> sql.replaces(column) && sql.tests(column));
    }

    void beforeUpdate(String statement, SessionImplementor session) {
        // An expression that is cut off may depend on the old value.
        String sql =
                statement.length() <= MAX_LENGTH ? statement : statement.substring(0, MAX_LENGTH) + SqlText.OLD_VALUE;
        TransactionOutcome transaction = TransactionOutcome.current();
        transaction.addUpdate(sql);
        if (targets.get(sql).stream().noneMatch(target -> mayHaveEntity(target, session))) {
            return;
        }
        Position position = Position.UNKNOWN;
        if (transaction.id == null) {
            List<Object> row = RowWriters.firstRow(session, TRANSACTION, !isSupported);
            if (row.isEmpty()) {
                return;
            }
            isSupported = true;
            transaction.id = (String) row.get(1);
            if (!transaction.mayHaveWritten) {
                position = (Boolean) row.get(0) ? Position.FIRST : Position.LATER;
            }
        }
        CallerClaims caller = CallerClaims.current();
        boolean isConditional = targets.get(sql).stream().anyMatch(Target::isConditional);
        caller.add(new Claim(
                sql, transaction, CurrentLock.innermostLock(), caller.task(session), isConditional, position));
    }

    /** A worker may have got its entity from another thread. */
    private static boolean mayHaveEntity(Target target, SessionImplementor session) {
        return CallerClaims.current().tablesRead.contains(target.table)
                || (!target.type.isVersioned() && (target.isConditional || CurrentLock.innermostLock() != null))
                || EntityRefresh.managed(session, 0).anyMatch(target.type.getMappedClass()::isInstance);
    }
}
