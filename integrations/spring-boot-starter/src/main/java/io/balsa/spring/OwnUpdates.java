package io.balsa.spring;

import io.balsa.lock.LockLease;
import io.balsa.raft.logging.Log;
import io.balsa.spring.BulkUpdates.Run;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;

/**
 * The caller's bulk updates since it has read an entity. A difference that they explain is no evidence of another writer. Their parameters, and
 * thus their rows, are unknown.
 */
record OwnUpdates(List<Run> runs, long readTime) {
    private static final Log LOG = Log.of(OwnUpdates.class);
    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();
    private static final String NUMBER = "[+-]?\\d+(\\.\\d+)?";

    /**
     * The caller is this thread, and the one that has read the entity. Pooled threads also serve other holders, and a loop locks other rows, so an
     * update under a lock needs a further link to the caller.
     *
     * @param readUnder the lock under which the entity was read, or null
     * @param key of the lock under which the entity is used
     */
    static OwnUpdates since(long readTime, SessionStatements reader, Held readUnder, String key) {
        BulkUpdates here = BulkUpdates.ofThread();
        BiPredicate<BulkUpdates, LockLease> isOwn = (thread, lock) -> lock == null
                || (readUnder != null && lock == readUnder.lease())
                || (thread == here && lock.isValid())
                || (lock.key().equals(key) && (lock.isValid() || reader.bulkUpdates() == here));
        return new OwnUpdates(
                Stream.of(reader.bulkUpdates(), here)
                        .distinct()
                        .flatMap(
                                thread -> thread.since(readTime).stream().filter(run -> isOwn.test(thread, run.lock())))
                        .toList(),
                readTime);
    }

    /** In a loop that locks and updates one row at a time, each update would hide what another holder has done to the next row. */
    OwnUpdates exceptUnderReleasedLocks() {
        return new OwnUpdates(
                runs.stream()
                        .filter(run -> run.lock() == null || run.lock().isValid())
                        .toList(),
                readTime);
    }

    boolean any(Predicate<SqlText> test) {
        return runs.stream().anyMatch(run -> test.test(new SqlText(run.sql())));
    }

    /**
     * Whether they may have changed an attribute from the loaded to the stored value.
     *
     * @param isUncommitted whether the committed row still has the loaded value, if that can be read
     */
    boolean explain(
            EntityPersister type,
            int attribute,
            Object loaded,
            Object stored,
            Supplier<Optional<Boolean>> isUncommitted) {
        List<Run> relevant = runs.stream()
                .filter(run -> assignments(run, type, attribute).findAny().isPresent())
                .toList();
        if (relevant.isEmpty()) {
            return false;
        }
        Optional<Boolean> proof = relevant.stream().allMatch(run -> run.lastCommit() <= readTime)
                ? isUncommitted.get()
                : Optional.empty();
        if (proof.isPresent()) {
            return proof.get();
        }
        boolean isPlain =
                type.getPropertyTypes()[attribute] instanceof BasicType<?> basic && basic.getValueConverter() == null;
        boolean isExplained = relevant.stream()
                .flatMap(run -> assignments(run, type, attribute))
                .anyMatch(value -> mayYield(value, loaded, stored, isPlain));
        String name = type.getEntityName() + "." + type.getPropertyNames()[attribute];
        if (isExplained && WARNED.add(name)) {
            LOG.warn(
                    "{} has changed since it was read, probably by the caller's own bulk update, so @BalsaLock neither refreshes nor checks it;"
                            + " read the entity again after the update, or give it a @Version",
                    name);
        }
        return isExplained;
    }

    private static Stream<String> assignments(Run run, EntityPersister type, int attribute) {
        SqlText sql = new SqlText(run.sql());
        return Stream.of(type.getPropertySpaces()).anyMatch(sql::updates)
                ? SessionStatements.columnsOf(type.getAttributeMapping(attribute)).stream()
                        .flatMap(sql::assignedTo)
                : Stream.empty();
    }

    /**
     * @param expression from {@link SqlText#assignedTo}
     * @param isPlain whether the values are those of the column, and not converted or embedded
     */
    private static boolean mayYield(String expression, Object loaded, Object stored, boolean isPlain) {
        BigDecimal before = decimal(loaded);
        BigDecimal after = decimal(stored);
        if ((after != null || !isPlain) && expression.contains("@")) {
            // An unknown increment would explain any value, and so hide each deposit of another holder.
            return before != null
                    && after != null
                    && expression.matches("@" + NUMBER)
                    && before.add(new BigDecimal(expression.substring(1))).compareTo(after) == 0;
        }
        if (!isPlain) {
            return true;
        }
        if (after != null && expression.matches(NUMBER)) {
            return new BigDecimal(expression).compareTo(after) == 0;
        }
        Object value = stored instanceof Enum<?> constant ? constant.name() : stored;
        if (value instanceof String text && expression.matches("'\\w*'")) {
            return expression.equals("'" + text.strip() + "'");
        }
        if (value instanceof Fingerprint text && expression.matches("'\\w*'")) {
            return Fingerprint.of(expression.replace("'", "")).hash() == text.hash();
        }
        return stored == null || !expression.equalsIgnoreCase("null");
    }

    private static BigDecimal decimal(Object value) {
        return value instanceof Number && value.toString().matches(NUMBER + "(E.*)?")
                ? new BigDecimal(value.toString())
                : null;
    }
}
