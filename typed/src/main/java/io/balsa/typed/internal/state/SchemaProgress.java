package io.balsa.typed.internal.state;

import java.util.List;
import java.util.Map;

/**
 * What a member's state says about its schema.
 *
 * @param defaults the initial values that adoptions have recorded for the added fields of classes which calls carry, by
 *     their lines. A call whose sender lacks such a field gets that value. Nothing changes the map
 * @param migrated the sorted names of all migrations that count as done. They outlast their lines, so that none runs
 *     again after a rollback
 * @param adoptedIndex the last adoption that this process has applied, or 0. A snapshot must follow it, so that an
 *     incompatible build fails at its start, and not in the replay
 * @param droppedIndex the last adoption that dropped lines or ran migrations, or 0. The log must be deleted up to it,
 *     since a member that joins may lack those lines or that code, and would replay the log from its first entry
 */
public record SchemaProgress(
        GroupSchema schema, Map<String, byte[]> defaults, List<String> migrated, long adoptedIndex, long droppedIndex) {
    public static final SchemaProgress NONE = new SchemaProgress(GroupSchema.EMPTY, Map.of(), List.of(), 0, 0);

    public SchemaProgress {
        migrated = migrated.stream().distinct().sorted().toList();
    }

    /** The progress of a state from a snapshot, whose group is known to have reached an index. */
    SchemaProgress restoredAt(long index) {
        return new SchemaProgress(schema, defaults, migrated, 0, Math.min(droppedIndex, index));
    }
}
