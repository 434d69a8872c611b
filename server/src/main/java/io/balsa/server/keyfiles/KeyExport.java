package io.balsa.server.keyfiles;

import io.balsa.server.json.JsonWriter;
import io.balsa.server.json.KeyJson;
import io.balsa.statemachine.session.CompactedException;
import io.balsa.statemachine.session.KeyChange;
import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.KeyInfo;
import io.balsa.statemachine.session.KeyPage;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.KeyWatch;
import io.balsa.statemachine.session.UnicodeText;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Reads all keys with a prefix as they were at one revision, however soon the cluster's history forgets it, and then prints their lines.
 *
 * <p>Pages are read at the revision while the cluster has it, and at the current one afterwards. Such a page lacks the keys that have changed
 * meanwhile. A watch from the revision on supplies them, as the previous values of their first changes. The number of keys at the revision tells when
 * all have arrived.
 *
 * <p>Nothing is printed before that. So a slow reader delays no request, and one that writes to the cluster changes nothing that is still to be read.
 */
public final class KeyExport {
    private static final int MAX_ATTEMPTS = 10;

    private final KeyValues values;
    private final Duration timeout;
    private final Spool spool;
    private long revision;
    private long spooledKeys;
    /** Gets a permit for each call of the watch. */
    private final Semaphore progress = new Semaphore(0);

    // Guarded by this.
    /** The revision of each page, by the key after which it begins. */
    private final NavigableMap<String, Long> pageRevisions = new TreeMap<>(UnicodeText::compare);

    private final NavigableMap<String, Overwritten> overwritten = new TreeMap<>(UnicodeText::compare);
    private boolean hasMissedChanges;

    /** The line of a key at the revision, and when it changed. */
    private record Overwritten(String line, long changeRevision) {}

    private KeyExport(KeyValues values, Duration timeout, Spool spool) {
        this.values = values;
        this.timeout = timeout;
        this.spool = spool;
    }

    /**
     * Prints the lines, in the order of their keys.
     *
     * @param revision 0 for the current one
     * @param timeout how long the watch may be silent while changes are missing
     * @param printer gets a line without its end, and returns false if no more are wanted
     * @throws CompactedException if the cluster no longer has the revision, or its keys change faster than the changes can be read
     * @throws IOException if the temporary file can't be written
     */
    public static void print(
            KeyValues values, String prefix, long revision, Duration timeout, Predicate<String> printer)
            throws IOException {
        for (int attempt = 1; ; attempt++) {
            try (Spool spool = new Spool()) {
                KeyExport export = new KeyExport(values, timeout, spool);
                export.read(KeyRange.of(prefix).atRevision(revision).withValues());
                export.printTo(printer);
                return;
            } catch (CompactedException compacted) {
                if (revision != 0) {
                    throw compacted;
                }
                if (attempt == MAX_ATTEMPTS) {
                    throw new CompactedException("keys change faster than the export can follow, in " + attempt
                            + " attempts; retry when fewer are written, or use `backup save`");
                }
            }
        }
    }

    @SuppressWarnings("try") // the watch is only used by being open
    private void read(KeyRange range) throws IOException {
        KeyPage first = values.page(range);
        revision = first.revision();
        if (!first.more()) {
            readFrom(first, range);
            return;
        }
        KeyRange rest = range.after(first);
        try (KeyWatch watch = values.watchFrom(rest.atRevision(0).withPrevious(), revision, this::changed)) {
            long keys = first.keys().size() + values.count(rest);
            readFrom(first, range);
            awaitOverwritten(keys - spooledKeys);
        }
    }

    private void readFrom(KeyPage first, KeyRange range) throws IOException {
        KeyPage page = first;
        long pageRevision = revision;
        spool(page);
        while (page.more()) {
            if (pageRevision != revision && hasMissedChanges()) {
                throw overtaken();
            }
            KeyRange rest = range.after(page);
            try {
                page = values.page(rest.atRevision(pageRevision));
            } catch (CompactedException compacted) {
                pageRevision = 0;
                page = values.page(rest.atRevision(0));
            }
            notePage(rest.afterKey(), page.revision());
            spool(page);
        }
    }

    private void spool(KeyPage page) throws IOException {
        for (KeyInfo key : page.keys()) {
            if (revision == 0 || key.revision() <= revision) {
                spool.add(key.key());
                spool.add(JsonWriter.write(KeyJson.exported(key)));
                spooledKeys++;
            }
        }
    }

    private synchronized void notePage(String afterKey, long pageRevision) {
        pageRevisions.put(afterKey, pageRevision);
    }

    private synchronized void changed(KeyChanges changes) {
        hasMissedChanges |= changes.areAllKeys();
        for (KeyChange change : changes.changes()) {
            change.previous()
                    .filter(previous -> previous.revision() <= revision)
                    .ifPresent(previous -> overwritten.put(
                            change.key(),
                            new Overwritten(JsonWriter.write(KeyJson.exported(previous)), change.revision())));
        }
        progress.release();
    }

    private void awaitOverwritten(long missingKeys) throws InterruptedIOException {
        try {
            while (!keepsOnlyMissing(missingKeys)) {
                if (hasMissedChanges() || !progress.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                    throw overtaken();
                }
                progress.drainPermits();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    private CompactedException overtaken() {
        return new CompactedException("the cluster no longer has revision " + revision
                + ", and its keys have changed faster than the export could follow; export the current state");
    }

    private synchronized boolean hasMissedChanges() {
        return hasMissedChanges;
    }

    /** Drops the keys that their pages had. Returns whether all others have arrived. */
    private synchronized boolean keepsOnlyMissing(long missingKeys) {
        overwritten
                .entrySet()
                .removeIf(key -> key.getValue().changeRevision()
                        > pageRevisions.lowerEntry(key.getKey()).getValue());
        return overwritten.size() == missingKeys;
    }

    private void printTo(Predicate<String> printer) throws IOException {
        NavigableMap<String, Overwritten> missing = missing();
        for (long i = 0; i < spooledKeys; i++) {
            if (!printAll(missing.headMap(spool.next()), printer) || !printer.test(spool.next())) {
                return;
            }
        }
        printAll(missing, printer);
    }

    /** A copy, since the last call of the watch may still be in flight. */
    private synchronized NavigableMap<String, Overwritten> missing() {
        keepsOnlyMissing(0);
        return new TreeMap<>(overwritten);
    }

    private static boolean printAll(Map<String, Overwritten> keys, Predicate<String> printer) {
        boolean isWanted = keys.values().stream().map(Overwritten::line).allMatch(printer);
        keys.clear();
        return isWanted;
    }
}
