package io.balsa.raft.internal.storage.backup;

import java.util.Map;
import java.util.TreeMap;

/**
 * What the member of an application's group says about a backup that it sends. It travels, and is stored, as lines of
 * the {@link BackupFile.Origin}.
 *
 * @param stores the store ID of each member's data directory by the member's ID, as far as the sender knows them
 * @param incarnation on a host of many groups, how many groups had this name before; empty otherwise
 * @param warning why the state may be unable to read this backup; empty if there is no such suspicion
 */
public record MemberNotes(Map<String, String> stores, String incarnation, String warning) {
    /** Those of a coordination node, and of a backup that an earlier version has saved. */
    public static final MemberNotes NONE = new MemberNotes(Map.of(), "", "");

    private static final String STORE = "store.";

    public MemberNotes {
        stores = Map.copyOf(stores);
    }

    public static MemberNotes decode(byte[] bytes) {
        return of(BackupFile.decodeLines(bytes));
    }

    public byte[] encode() {
        return BackupFile.encodeLines(values());
    }

    static MemberNotes of(Map<String, String> values) {
        Map<String, String> stores = new TreeMap<>();
        values.forEach((key, value) -> {
            if (key.startsWith(STORE)) {
                stores.put(key.substring(STORE.length()), value);
            }
        });
        return new MemberNotes(stores, values.getOrDefault("incarnation", ""), values.getOrDefault("warning", ""));
    }

    Map<String, String> values() {
        Map<String, String> values = new TreeMap<>(Map.of("incarnation", incarnation, "warning", warning));
        stores.forEach((member, store) -> values.put(STORE + member, store));
        return values;
    }

    /**
     * Whether these notes prove that two backups of one name come from different groups. A member has one data
     * directory for life, since a node that has lost its directory rejoins under another ID. A host of many groups
     * keeps its ID then, so one directory that is still the same outweighs those that are not.
     */
    boolean isOfOtherGroupThan(MemberNotes other) {
        if (!incarnation.isEmpty() && !other.incarnation.isEmpty() && !incarnation.equals(other.incarnation)) {
            return true;
        }
        return stores.keySet().stream().anyMatch(other.stores::containsKey)
                && stores.entrySet().stream().noneMatch(other.stores.entrySet()::contains);
    }
}
