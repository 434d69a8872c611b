package io.balsa.lock.internal.partition;

/**
 * The content of a member key: an instance in one session.
 *
 * @param count the number of partitions that it asks for
 * @param waitMillis how long its partitions wait for its id after it has gone
 * @param isLeaving it gets no partitions, but keeps those that it is still revoking
 */
record Member(String id, int count, long waitMillis, boolean isLeaving) {
    private static final long MAX_WAIT_MILLIS = 86_400_000;

    /** @throws IllegalArgumentException if the text is malformed */
    static Member parse(String text) {
        String[] fields = GroupState.fields(text, 4);
        Member member = new Member(
                fields[3], Integer.parseInt(fields[1]), Long.parseLong(fields[2]), !fields[0].equals("live"));
        GroupKeys.requireText("the id", member.id);
        if (!GroupKeys.isCount(member.count) || member.waitMillis < 0 || member.waitMillis > MAX_WAIT_MILLIS) {
            throw new IllegalArgumentException("a number is out of range");
        }
        return member;
    }

    Member leaving() {
        return new Member(id, count, waitMillis, true);
    }

    String text() {
        return (isLeaving ? "gone" : "live") + " " + count + " " + waitMillis + " " + id;
    }
}
