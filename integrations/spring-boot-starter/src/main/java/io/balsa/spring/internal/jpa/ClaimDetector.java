package io.balsa.spring.internal.jpa;

import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.HeldByThread;
import io.balsa.spring.internal.jpa.CallerClaims.Claim;
import io.balsa.spring.internal.jpa.CallerClaims.Task;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.springframework.util.ConcurrentLruCache;

/** Notes the bulk updates that may be {@linkplain OwnUpdates claims}. Other statements cost no query. Thread-safe. */
final class ClaimDetector {
    private static final int MAX_LENGTH = 4096;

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
        CallerClaims caller = CallerClaims.current();
        Held lock = HeldByThread.innermostLock();
        Set<String> noted = new HashSet<>();
        for (Target target : targets.get(sql)) {
            Claim claim = new Claim(sql, transaction, lock, caller.task(session), target.isConditional);
            if (!mayHaveEntity(caller, claim, target, session) || !noted.add(target.table)) {
                continue;
            }
            ClaimedTable table = transaction.claimed.computeIfAbsent(
                    target.table, name -> ClaimedTable.begin(name, sql, !isSupported, session));
            if (table != null) {
                isSupported = true;
                table.beforeClaim(sql);
                caller.add(claim);
            }
        }
    }

    /** A worker may have got its entity from another thread. */
    private static boolean mayHaveEntity(CallerClaims caller, Claim claim, Target target, SessionImplementor session) {
        Task reader = caller.lastReaders.get(target.table);
        return (reader != null && caller.isOfReader(claim, reader))
                || (!target.type.isVersioned() && (claim.lock() != null || target.isConditional))
                || EntityRefresh.managed(session, 0).anyMatch(target.type.getMappedClass()::isInstance);
    }
}
