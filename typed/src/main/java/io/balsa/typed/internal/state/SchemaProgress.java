package io.balsa.typed.internal.state;

/**
 * What a member's state says about its schema.
 *
 * @param adoptedIndex the last adoption that this process has applied, or 0. A snapshot must follow it, so that an
 *     incompatible build fails at its start, and not in the replay
 * @param droppedIndex the last adoption that dropped lines, or 0. The log must be deleted up to it, since a member that
 *     joins may lack those lines, and would replay the log from its first entry
 */
public record SchemaProgress(GroupSchema schema, long adoptedIndex, long droppedIndex) {
    public static final SchemaProgress NONE = new SchemaProgress(GroupSchema.EMPTY, 0, 0);
}
