package io.balsa.spring;

import io.balsa.raft.logging.Log;
import io.balsa.spring.BulkUpdates.Run;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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

    /** The caller is this thread, and the one that has read the entity. */
    static OwnUpdates since(long readTime, SessionStatements reader) {
        return new OwnUpdates(
                Stream.of(reader.bulkUpdates(), BulkUpdates.ofThread())
                        .distinct()
                        .flatMap(updates -> updates.since(readTime).stream())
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
     * @param isMirrored whether the caller has given the entity the stored value
     * @param isUncommitted whether the committed row still has the loaded value, if that can be read
     */
    boolean explain(
            EntityPersister type,
            int attribute,
            Object loaded,
            Object stored,
            boolean isMirrored,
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
        boolean isExplained = isMirrored
                || !isPlain
                || relevant.stream()
                        .flatMap(run -> assignments(run, type, attribute))
                        .anyMatch(value -> mayYield(value, loaded, stored));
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

    /** @param expression from {@link SqlText#assignedTo} */
    private static boolean mayYield(String expression, Object loaded, Object stored) {
        BigDecimal before = decimal(loaded);
        BigDecimal after = decimal(stored);
        if (before != null && after != null && expression.contains("@")) {
            // An unknown increment would explain any value, and so hide each deposit of another holder.
            return expression.matches("@" + NUMBER)
                    && before.add(new BigDecimal(expression.substring(1))).compareTo(after) == 0;
        }
        if (after != null && expression.matches(NUMBER)) {
            return new BigDecimal(expression).compareTo(after) == 0;
        }
        Object value = stored instanceof Enum<?> constant ? constant.name() : stored;
        if (value instanceof String text && expression.matches("'\\w*'")) {
            return expression.equals("'" + text.strip() + "'");
        }
        return stored == null || !expression.equalsIgnoreCase("null");
    }

    private static BigDecimal decimal(Object value) {
        return value instanceof Number && value.toString().matches(NUMBER + "(E.*)?")
                ? new BigDecimal(value.toString())
                : null;
    }
}
