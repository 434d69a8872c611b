package io.balsa.lock.internal.partition;

/**
 * The content of an owner key. No two claims of a partition are equal, even in another generation of the cluster, where revisions repeat.
 *
 * @param member the name of the owner's member key, or {@link #RELEASED}
 * @param serial counts the transactions of the owner
 * @param count the number of partitions under which it was claimed
 * @param moves how often the partition has gone to another id
 */
record Claim(String member, long serial, int count, long moves, String id) {
    private static final String RELEASED = "released";

    /** @throws IllegalArgumentException if the text is malformed */
    static Claim parse(String text) {
        String[] fields = GroupState.fields(text, 5);
        return new Claim(
                fields[0],
                Long.parseLong(fields[1]),
                Integer.parseInt(fields[2]),
                Long.parseLong(fields[3]),
                fields[4]);
    }

    Claim released() {
        return new Claim(RELEASED, serial, count, moves, id);
    }

    boolean isReleased() {
        return member.equals(RELEASED);
    }

    String text() {
        return member + " " + serial + " " + count + " " + moves + " " + id;
    }
}
