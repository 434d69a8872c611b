package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.DataDirectoryException.Reason;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.peers.Lineage;
import io.balsa.raft.internal.port.storage.NewerDataException;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.encryption.KeyUses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The file {@code node.properties} of a data directory: which node owns the directory, its store id and marks, and where its log is.
 * Thread-safe.
 */
final class DirectoryIdentity {
    private static final String FILE = "node.properties";
    private static final int FORMAT_VERSION = 1;

    /** Versions of Balsa without shared logs refuse a directory with this version. */
    private static final int FORMAT_VERSION_WITH_SHARED_LOG = 2;

    /** Versions of Balsa without encryption refuse a directory with this version. */
    private static final int FORMAT_VERSION_WITH_ENCRYPTION = 3;

    private static final Set<String> KNOWN_FORMATS = Set.of("1", "2", "3");

    static final int STORE_ID_BYTES = 16;

    private static final String FORMAT_KEY = "format";
    private static final String CLUSTER_KEY = "cluster-id";
    private static final String NODE_KEY = "node-id";
    private static final String STORE_KEY = "store-id";
    private static final String LOG_KEY = "log";
    private static final String LOG_OF_GROUPS = "of-groups";
    private static final String LOG_SHARED = "shared";
    private static final String SHARED_STORE_KEY = "shared-log-store-id";
    private static final String GROUP_KEY = "group";
    private static final String ENCRYPTION_KEY = "encryption";

    /** Versions of Balsa without marks keep this line unchanged. */
    private static final String LINEAGE_KEY = "lineage";

    /** See {@link MarkHistory#starts}. Older versions keep this line unchanged. */
    private static final String STARTS_KEY = "marked-starts";

    private final Path directory;
    private final BooleanSupplier isLogDeleted;

    /** The content of the file. */
    private volatile Map<String, String> content;

    private DirectoryIdentity(Path directory, BooleanSupplier isLogDeleted, Map<String, String> content) {
        this.directory = directory;
        this.isLogDeleted = isLogDeleted;
        this.content = content;
    }

    /**
     * The place of a log that is in a shared log.
     *
     * @param storeId of the directory that holds the shared log
     * @param group the name of the log there
     */
    record SharedLog(String storeId, String group) {}

    static Path fileIn(Path directory) {
        return directory.resolve(FILE);
    }

    /** Writes the file of a new directory, with a new store id. Write it last: with it, a directory counts as complete. */
    static void create(Path directory, String clusterId, NodeId nodeId) throws IOException {
        create(directory, clusterId, nodeId, KeyUses.PLAIN, DataEncryption.random(STORE_ID_BYTES));
    }

    /** @param uses the keys that the files need */
    static void create(Path directory, String clusterId, NodeId nodeId, KeyUses uses, byte[] storeId)
            throws IOException {
        Map<String, String> formatted = new LinkedHashMap<>();
        formatted.put(FORMAT_KEY, Integer.toString(FORMAT_VERSION));
        formatted.put(CLUSTER_KEY, clusterId);
        formatted.put(NODE_KEY, nodeId.value());
        formatted.put(STORE_KEY, HexFormat.of().formatHex(storeId));
        if (!uses.equals(KeyUses.PLAIN)) {
            formatted.put(ENCRYPTION_KEY, uses.encode());
            formatted.put(FORMAT_KEY, Integer.toString(formatOf(formatted)));
        }
        IdentityFile.write(fileIn(directory), formatted);
    }

    /**
     * Reads the file of a directory and checks that this node owns it.
     *
     * @param byName whether the owner may have come back under this name; its id is {@link #nodeId()} then
     * @throws DataDirectoryException if the file is damaged, or another node owns the directory
     */
    static DirectoryIdentity open(
            Path directory, String clusterId, NodeId nodeId, boolean byName, BooleanSupplier isLogDeleted) {
        DirectoryIdentity identity = new DirectoryIdentity(directory, isLogDeleted, read(directory));
        identity.checkIsWhole();
        identity.checkOwner(clusterId, nodeId, byName);
        return identity;
    }

    private static Map<String, String> read(Path directory) {
        Path file = fileIn(directory);
        try {
            return IdentityFile.read(file);
        } catch (IllegalArgumentException e) {
            throw DirectoryFailures.damaged(directory, file + " " + e.getMessage(), e);
        } catch (IOException e) {
            throw DirectoryFailures.damaged(directory, "cannot read " + file + ": " + e, e);
        }
    }

    /** Throws {@link NewerDataException} if a newer version has written the directory. Reports no other fault. */
    static void requireNotNewer(Path directory) {
        Map<String, String> content = peek(directory);
        String format = content.getOrDefault(FORMAT_KEY, "");
        if (format.matches("[0-9]{1,9}") && IdentityFile.isWhole(content)) {
            NewerDataException.check(
                    "data directory " + directory, Integer.parseInt(format), FORMAT_VERSION_WITH_ENCRYPTION);
        }
    }

    private void checkIsWhole() {
        Path file = fileIn(directory);
        String format = content.get(FORMAT_KEY);
        if (format == null || !KNOWN_FORMATS.contains(format)) {
            requireNotNewer(directory);
            throw DirectoryFailures.damaged(
                    directory,
                    file + " has format version " + format + ", but this version of Balsa reads only up to "
                            + FORMAT_VERSION_WITH_ENCRYPTION,
                    null);
        }
        if (content.get(CLUSTER_KEY) == null
                || content.get(NODE_KEY) == null
                || content.get(STORE_KEY) == null
                || !IdentityFile.isWhole(content)) {
            throw DirectoryFailures.damaged(directory, "the checksum of " + file + " does not match its content", null);
        }
        boolean namesLog =
                Integer.toString(FORMAT_VERSION_WITH_SHARED_LOG).equals(format) || content.containsKey(LOG_KEY);
        if (namesLog && sharedLog().isEmpty() && !isOfGroups()) {
            throw DirectoryFailures.damaged(
                    directory,
                    file + " has the line 'log=" + content.get(LOG_KEY)
                            + "', which this version of Balsa does not know",
                    null);
        }
    }

    private void checkOwner(String clusterId, NodeId nodeId, boolean byName) {
        if (!content.get(CLUSTER_KEY).equals(clusterId)) {
            throw new DataDirectoryException(
                    Reason.OTHER_CLUSTER,
                    "data directory " + directory + " belongs to cluster '" + content.get(CLUSTER_KEY) + "', not to '"
                            + clusterId + "'");
        }
        String owner = byName ? nodeId().name() : content.get(NODE_KEY);
        if (!owner.equals(nodeId.value()) && !content.get(NODE_KEY).equals(nodeId.value())) {
            throw new DataDirectoryException(
                    Reason.OTHER_NODE,
                    "data directory " + directory + " belongs to node '" + content.get(NODE_KEY) + "', not to '"
                            + nodeId + "'");
        }
    }

    /** The owner that the file names. Empty if there is no readable file. Checks nothing. */
    static Optional<DataDirectory.Identity> peekOwner(Path directory) {
        Map<String, String> content = peek(directory);
        return content.containsKey(CLUSTER_KEY) && content.containsKey(NODE_KEY)
                ? Optional.of(new DataDirectory.Identity(content.get(CLUSTER_KEY), content.get(NODE_KEY)))
                : Optional.empty();
    }

    /** The shared log that the file names. Empty if the directory has its own log. Checks nothing. */
    static Optional<SharedLog> peekSharedLog(Path directory) {
        return sharedLogOf(peek(directory));
    }

    /** Whether the file says that the directory holds a shared log. Checks nothing. */
    static boolean peekIsOfGroups(Path directory) {
        return LOG_OF_GROUPS.equals(peek(directory).get(LOG_KEY));
    }

    /** Whether the file is missing, or has marks. Earlier versions put it back into a deleted directory with a mark. */
    static boolean isMissingOrMarked(Path directory) {
        return Files.notExists(fileIn(directory)) || peek(directory).containsKey(STARTS_KEY);
    }

    private static Map<String, String> peek(Path directory) {
        try {
            return IdentityFile.read(fileIn(directory));
        } catch (IOException | IllegalArgumentException e) {
            return Map.of();
        }
    }

    private static Optional<SharedLog> sharedLogOf(Map<String, String> content) {
        return LOG_SHARED.equals(content.get(LOG_KEY))
                ? Optional.of(new SharedLog(content.get(SHARED_STORE_KEY), content.get(GROUP_KEY)))
                : Optional.empty();
    }

    String clusterId() {
        return content.get(CLUSTER_KEY);
    }

    String storeId() {
        return content.get(STORE_KEY);
    }

    /** The id of the server on this directory. It has the name of the owner. */
    NodeId nodeId() {
        return NodeId.of(content.get(NODE_KEY));
    }

    /**
     * Makes this the new disk of its owner, durably: it gets a new store id, and its server another id from the next start on.
     * Earlier versions of Balsa refuse the directory then, because it belongs to another node.
     */
    synchronized void becomeNewDisk() {
        byte[] random = new byte[STORE_ID_BYTES];
        new SecureRandom().nextBytes(random);
        String storeId = HexFormat.of().formatHex(random);
        Map<String, String> changed = new LinkedHashMap<>(content);
        changed.put(STORE_KEY, storeId);
        changed.put(NODE_KEY, nodeId().onNewDisk(storeId).orElseThrow().value());
        changed.remove(LINEAGE_KEY);
        changed.remove(STARTS_KEY);
        replace(changed);
    }

    /** The shared log that holds this directory's log. Empty if the directory has its own log. */
    Optional<SharedLog> sharedLog() {
        return sharedLogOf(content);
    }

    /** Whether this directory holds a shared log. */
    boolean isOfGroups() {
        return LOG_OF_GROUPS.equals(content.get(LOG_KEY));
    }

    /** Records durably that the log of this directory is in a shared log. */
    void setSharedLog(SharedLog log) {
        setLog(Map.of(LOG_KEY, LOG_SHARED, SHARED_STORE_KEY, log.storeId(), GROUP_KEY, log.group()));
    }

    /** Records durably that this directory holds a shared log. */
    void setOfGroups() {
        setLog(Map.of(LOG_KEY, LOG_OF_GROUPS));
    }

    private synchronized void setLog(Map<String, String> log) {
        Map<String, String> changed = new LinkedHashMap<>(content);
        new TreeMap<>(log).forEach(changed::put);
        replace(changed);
    }

    /** The keys that the files of this directory may need. */
    KeyUses keyUses() {
        return keyUsesOf(content);
    }

    /** The keys that the files of a directory may need. Checks nothing else. */
    static KeyUses peekKeyUses(Path directory) {
        return keyUsesOf(peek(directory));
    }

    private static KeyUses keyUsesOf(Map<String, String> content) {
        String uses = content.get(ENCRYPTION_KEY);
        return uses == null ? KeyUses.PLAIN : KeyUses.decode(uses);
    }

    /** Records durably which keys the files may need. */
    synchronized void setKeyUses(KeyUses uses) {
        Map<String, String> changed = new LinkedHashMap<>(content);
        if (uses.equals(KeyUses.PLAIN)) {
            changed.remove(ENCRYPTION_KEY);
        } else {
            changed.put(ENCRYPTION_KEY, uses.encode());
        }
        replace(changed);
    }

    /** The oldest format that has all that is in the file, so that older versions of Balsa read what they can. */
    private static int formatOf(Map<String, String> content) {
        if (content.containsKey(ENCRYPTION_KEY)) {
            return FORMAT_VERSION_WITH_ENCRYPTION;
        }
        return content.containsKey(LOG_KEY) ? FORMAT_VERSION_WITH_SHARED_LOG : FORMAT_VERSION;
    }

    /** Adds a random mark for a grown log, durably. */
    synchronized Lineage addMark() {
        return save(marks().afterGrowth(new SecureRandom().nextLong()));
    }

    /** Adds a random mark for a start, durably, unless {@link MarkHistory} withholds it. */
    synchronized Lineage markStart() {
        return save(marks().afterStart(new SecureRandom().nextLong()));
    }

    private MarkHistory marks() {
        return new MarkHistory(
                parse(LINEAGE_KEY, Lineage::decode, Lineage.NONE), parse(STARTS_KEY, Integer::valueOf, 0));
    }

    private <T> T parse(String key, Function<String, T> parser, T absent) {
        try {
            return content.containsKey(key) ? parser.apply(content.get(key)) : absent;
        } catch (IllegalArgumentException e) {
            throw DirectoryFailures.damaged(
                    directory, fileIn(directory) + " has the invalid line '" + key + "=" + content.get(key) + "'", e);
        }
    }

    private Lineage save(MarkHistory marks) {
        Map<String, String> changed = new LinkedHashMap<>(content);
        changed.put(LINEAGE_KEY, marks.lineage().encode());
        changed.put(STARTS_KEY, Integer.toString(marks.starts()));
        replace(changed);
        return marks.lineage();
    }

    private void replace(Map<String, String> changed) {
        changed.put(FORMAT_KEY, Integer.toString(formatOf(changed)));
        try {
            // If a second process has formatted the deleted directory, the old identity must not vouch for its log.
            if (!isLogDeleted.getAsBoolean()) {
                IdentityFile.write(fileIn(directory), changed);
            }
        } catch (IOException e) {
            throw DirectoryFailures.notWritable(directory, e);
        }
        content = changed;
    }
}
