package io.balsa.typed.internal.codec;

/**
 * One fact of a schema, such as {@code Bank.fees: long}. Builds compare their schemas by these texts.
 *
 * @param id its number within this build's schema, or {@link #NO_ID}
 */
public record SchemaLine(int id, String text) {
    /** The ID of a line that only another build has, and that this one accepts; see {@link OrderLines}. */
    public static final int NO_ID = -1;

    /**
     * The version of a group's snapshots and commands is a line like any other. So the group adopts it only once all
     * members know it. A group without it has format 1.
     */
    public static final SchemaLine FORMAT_2 = new SchemaLine(0, "format 2 of typed states");
}
