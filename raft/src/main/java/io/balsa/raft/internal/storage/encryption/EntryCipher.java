package io.balsa.raft.internal.storage.encryption;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.EntryBytes;
import io.balsa.raft.port.StorageException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts the commands of entries, and decrypts them. The commands of one batch are encrypted together, since the start of an encryption
 * takes as long as a thousand bytes. The first of these entries has them all, and the others refer to it. Both are stored as entries of the
 * type {@link EntryType#NO_OP} with a payload, which no other entry is:
 *
 * <pre>
 * first   key id 4 | run 12 | number 8 | ciphertext of the entries as {@link EntryBytes} | tag 16
 * others  distance to the first 4 | number 8
 * </pre>
 *
 * <p>The tag also covers index, term and time of the first entry, and those of the others are in the ciphertext. So an encrypted command can't
 * be moved to another entry, and the checksum that the leader computed stays with the entry.
 *
 * <p>A batch must be stored as one record. A log loses only whole records at its beginning, and entries from an index on at its end. So the
 * first entry is there while one of the others is.
 *
 * <p>Each run has a random name, and a key that is derived from it. Within a run, the batches are numbered. So no nonce is used twice for one
 * key, also if an entry is written again after a truncation, or if a copy of the directory goes on.
 *
 * <p>Members and empty entries are not encrypted. Decrypting is thread-safe; one thread encrypts.
 */
public final class EntryCipher {
    private static final String PURPOSE = "balsa log 1";
    private static final int RUN_BYTES = 12;
    private static final int NAME_BYTES = DataEncryption.KEY_ID_BYTES + RUN_BYTES;
    private static final int HEADER_BYTES = NAME_BYTES + Long.BYTES;
    private static final int REFERENCE_BYTES = Integer.BYTES + Long.BYTES;
    /** Where {@link EntryBytes} have the index. */
    private static final int INDEX_OFFSET = 12;

    /** How much larger the payload of an entry is when it is encrypted alone. */
    public static final int OVERHEAD_BYTES = HEADER_BYTES + EntryBytes.OVERHEAD_BYTES + DataEncryption.TAG_BYTES;

    /** How much more room an entry takes at most, when it is encrypted with others. */
    public static final int OVERHEAD_IN_BATCH_BYTES = EntryBytes.OVERHEAD_BYTES + REFERENCE_BYTES;

    private static final int INITIAL_BUFFER_BYTES = 64 << 10;

    /**
     * The cipher gets a batch in pieces of this size. The JVM uses the processor's fastest instructions for AES only after some thousand calls,
     * however many bytes these had. The ciphertext is the same.
     */
    private static final int PIECE_BYTES = 1 << 10;

    private final DataEncryption encryption;
    /** The keys of runs, by their names. */
    private final Map<ByteBuffer, SecretKeySpec> runs = new ConcurrentHashMap<>();

    /** A cipher is not thread-safe, and creating one takes longer than decrypting an entry. */
    private final ThreadLocal<Cipher> decryptions = ThreadLocal.withInitial(DataEncryption::newCipher);

    // Only for encrypting. Null if new entries are not encrypted.
    private final byte[] name;
    private final SecretKeySpec key;
    private final Cipher cipher;
    private ByteBuffer plain = ByteBuffer.allocate(INITIAL_BUFFER_BYTES);
    private long number;

    /** Begins a run. */
    public EntryCipher(DataEncryption encryption) {
        this.encryption = encryption;
        if (encryption.encrypts()) {
            String id = encryption.current().orElseThrow().id();
            name = ByteBuffer.allocate(NAME_BYTES)
                    .put(HexFormat.of().parseHex(id))
                    .put(DataEncryption.random(RUN_BYTES))
                    .array();
            key = encryption.derive(id, PURPOSE, name);
            cipher = DataEncryption.newCipher();
        } else {
            name = null;
            key = null;
            cipher = null;
        }
    }

    public static boolean isEncrypted(LogEntry entry) {
        return entry.type() == EntryType.NO_OP && entry.payload().length > 0;
    }

    /**
     * Encrypts entries together.
     *
     * @return the entries as they are stored
     */
    public List<LogEntry> encrypt(List<LogEntry> batch) {
        Entries entries = Entries.copyOf(batch);
        Entries secret = key == null ? Entries.copyOf(List.of()) : secretOf(entries);
        if (secret.isEmpty()) {
            return entries;
        }
        number++;
        return stored(entries, secret.get(0).index(), seal(secret));
    }

    private static Entries secretOf(Entries entries) {
        for (int i = 0; i < entries.size(); i++) {
            if (!isSecret(entries.get(i))) {
                return Entries.copyOf(
                        entries.stream().filter(EntryCipher::isSecret).toList());
            }
        }
        return entries;
    }

    /** @param sealed the ciphertext of all secret entries, which the first of them gets */
    private List<LogEntry> stored(Entries entries, long firstIndex, byte[] sealed) {
        List<LogEntry> stored = new ArrayList<>(entries.size());
        for (int i = 0; i < entries.size(); i++) {
            LogEntry entry = entries.get(i);
            int distance = (int) (entry.index() - firstIndex);
            stored.add(isSecret(entry) ? stored(entry, distance == 0 ? sealed : reference(distance)) : entry);
        }
        return stored;
    }

    private byte[] reference(int distance) {
        return ByteBuffer.allocate(REFERENCE_BYTES)
                .putInt(distance)
                .putLong(number)
                .array();
    }

    private static boolean isSecret(LogEntry entry) {
        return entry.payload().length > 0 && entry.type() != EntryType.CONFIGURATION;
    }

    private static LogEntry stored(LogEntry entry, byte[] payload) {
        return new LogEntry(entry.index(), entry.term(), EntryType.NO_OP, entry.timeMillis(), payload);
    }

    private byte[] seal(Entries secret) {
        int length = Math.toIntExact(EntryBytes.lengthOf(secret));
        if (plain.capacity() < length) {
            plain = ByteBuffer.allocate(Math.max(length, 2 * plain.capacity()));
        }
        EntryBytes.write(secret, plain.clear());
        byte[] sealed = new byte[HEADER_BYTES + length + DataEncryption.TAG_BYTES];
        ByteBuffer.wrap(sealed).put(name).putLong(number);
        try {
            DataEncryption.begin(cipher, Cipher.ENCRYPT_MODE, key, nonce(number));
            cipher.updateAAD(placeOf(secret.get(0)));
            int read = 0;
            int written = HEADER_BYTES;
            for (; length - read > PIECE_BYTES; read += PIECE_BYTES) {
                written += cipher.update(plain.array(), read, PIECE_BYTES, sealed, written);
            }
            cipher.doFinal(plain.array(), read, length - read, sealed, written);
            return sealed;
        } catch (GeneralSecurityException e) {
            throw new StorageException("entry " + secret.get(0).index() + " can't be encrypted: " + e, e);
        }
    }

    private static byte[] placeOf(LogEntry entry) {
        return ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(entry.index())
                .putLong(entry.term())
                .putLong(entry.timeMillis())
                .array();
    }

    private static byte[] nonce(long number) {
        return ByteBuffer.allocate(DataEncryption.NONCE_BYTES)
                .putInt(0)
                .putLong(number)
                .array();
    }

    /**
     * The entries as they were before they were stored.
     *
     * @param stored consecutive entries
     * @param log returns another entry as it is stored
     * @throws StorageException if a key is missing, or an entry does not belong here
     */
    public List<LogEntry> decrypt(List<LogEntry> stored, LongFunction<LogEntry> log) {
        List<LogEntry> entries = new ArrayList<>(stored.size());
        Batch batch = null;
        for (LogEntry entry : stored) {
            if (!isEncrypted(entry)) {
                entries.add(entry);
                continue;
            }
            if (entry.payload().length != REFERENCE_BYTES) {
                batch = open(entry);
            } else if (batch == null || !batch.isOf(entry)) {
                batch = open(log.apply(
                        entry.index() - ByteBuffer.wrap(entry.payload()).getInt()));
            }
            entries.add(batch.find(entry).orElseThrow(() -> foreign(entry, null)));
        }
        return List.copyOf(entries);
    }

    /** The entries that were encrypted together. */
    private record Batch(long number, List<LogEntry> entries) {
        boolean isOf(LogEntry reference) {
            ByteBuffer payload = ByteBuffer.wrap(reference.payload());
            return reference.index() - payload.getInt() == entries.get(0).index() && payload.getLong() == number;
        }

        /** The entry at the place of a stored one. */
        Optional<LogEntry> find(LogEntry stored) {
            // Entries that are not encrypted may lie between these.
            int at = (int) Math.min(stored.index() - entries.get(0).index(), entries.size() - 1L);
            while (at > 0 && entries.get(at).index() > stored.index()) {
                at--;
            }
            return at < 0
                    ? Optional.empty()
                    : Optional.of(entries.get(at))
                            .filter(entry -> entry.index() == stored.index()
                                    && entry.term() == stored.term()
                                    && entry.timeMillis() == stored.timeMillis());
        }
    }

    private Batch open(LogEntry first) {
        byte[] sealed = first.payload();
        if (!isEncrypted(first) || sealed.length <= OVERHEAD_BYTES) {
            throw foreign(first, null);
        }
        Cipher decryption = decryptions.get();
        try {
            long sealedNumber = ByteBuffer.wrap(sealed).getLong(NAME_BYTES);
            DataEncryption.begin(decryption, Cipher.DECRYPT_MODE, keyOf(sealed), nonce(sealedNumber));
            decryption.updateAAD(placeOf(first));
            ByteBuffer opened = ByteBuffer.wrap(decryption.doFinal(sealed, HEADER_BYTES, sealed.length - HEADER_BYTES));
            List<LogEntry> entries = new ArrayList<>();
            while (opened.hasRemaining()) {
                entries.add(EntryBytes.read(opened, opened.getLong(opened.position() + INDEX_OFFSET)));
            }
            return new Batch(sealedNumber, entries);
        } catch (GeneralSecurityException | DamagedRecordException e) {
            throw foreign(first, e);
        }
    }

    private SecretKeySpec keyOf(byte[] sealed) {
        SecretKeySpec known = runs.get(ByteBuffer.wrap(sealed, 0, NAME_BYTES));
        if (known != null) {
            return known;
        }
        byte[] run = Arrays.copyOf(sealed, NAME_BYTES);
        SecretKeySpec derived = encryption.derive(DataEncryption.idOf(run, 0), PURPOSE, run);
        runs.put(ByteBuffer.wrap(run), derived);
        return derived;
    }

    /** The checksums of the log match, so this is no damage of the disk. */
    private StorageException foreign(LogEntry stored, Exception cause) {
        return new StorageException(
                "damaged log in " + encryption.place() + ": entry " + stored.index()
                        + " was changed after it had been encrypted, or comes from another log",
                cause);
    }
}
