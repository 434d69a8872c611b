package io.balsa.lock.internal.partition;

import io.balsa.lock.Partitions;
import io.balsa.statemachine.session.UnicodeText;
import java.util.Objects;

/** The keys of a group. Instances watch those under {@link #watched()}, so checkpoints and failures are outside it. */
public record GroupKeys(String name) {
    public static final String ROOT = "partition/";

    static final int MAX_NAME_BYTES = 128;

    /** @throws IllegalArgumentException if the name is invalid */
    public GroupKeys {
        requireText("the name of a partition group", name);
        if (name.contains("/")) {
            throw new IllegalArgumentException(
                    "the name of a partition group can't have a slash, as '" + name + "' has; use '-' or '.'");
        }
    }

    /** Rejects a name or an id that can't be part of a key and of a line. */
    public static void requireText(String what, String text) {
        UnicodeText.require(what, Objects.requireNonNull(text, what));
        long bytes = UnicodeText.bytes(text);
        if (bytes < 1 || bytes > MAX_NAME_BYTES) {
            throw new IllegalArgumentException(
                    what + " must have 1 to " + MAX_NAME_BYTES + " bytes in UTF-8, not " + bytes);
        }
        if (text.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(what + " can't have control characters, such as a line break");
        }
    }

    /** Returns the number of partitions if it is valid. */
    public int requireCount(long count) {
        if (!isCount(count)) {
            throw new IllegalArgumentException("the number of partitions of '" + name + "' must be from 1 to "
                    + Partitions.MAX_COUNT + ", not " + count);
        }
        return (int) count;
    }

    static boolean isCount(long count) {
        return count >= 1 && count <= Partitions.MAX_COUNT;
    }

    /** The prefix of all keys of the group. */
    public String all() {
        return ROOT + name + "/";
    }

    String watched() {
        return all() + "group/";
    }

    /** Exists once an instance has joined. */
    public String plan() {
        return watched() + "plan";
    }

    /** Holds a requested number of partitions, until a plan has it. */
    public String resize() {
        return watched() + "resize";
    }

    /** An ephemeral key per instance and session. */
    String members() {
        return watched() + "member/";
    }

    /** A key per stable id whose partitions wait for it. The wait is the key's TTL, so it is measured by the cluster's clock. */
    String away() {
        return watched() + "away/";
    }

    /** A key per id that an operator has evicted, with a TTL. */
    String evicted() {
        return watched() + "evicted/";
    }

    /** A key per member whose work keeps failing, with a TTL. */
    String suspended() {
        return watched() + "suspended/";
    }

    String vote() {
        return watched() + "vote";
    }

    String owners() {
        return watched() + "owner/";
    }

    String checkpoints() {
        return all() + "checkpoint/";
    }

    /** The last failure of each partition, with a TTL. */
    String failures() {
        return all() + "failure/";
    }
}
