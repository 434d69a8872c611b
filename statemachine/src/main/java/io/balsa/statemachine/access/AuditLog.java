package io.balsa.statemachine.access;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.port.SystemClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes the requests of clients as lines of JSON. A thread of its own writes them, so a slow disk never delays the node. Events that
 * find no room are left out, and a line says how many. It never has values. Pass it to {@code CoordinationNode.Builder.accessObserver}, and
 * close it after the node.
 *
 * <p>Thread-safe.
 */
public final class AuditLog implements AccessObserver, AutoCloseable {
    private static final Log LOG = Log.of(AuditLog.class);

    /** The smallest size at which the file may be rotated. */
    public static final long MIN_FILE_BYTES = 1 << 20;
    /** The largest number of rotated files that may be kept. */
    public static final int MAX_KEPT_FILES = 1_000;

    private static final int MAX_WAITING = 8_192;
    /** Of the names in the waiting events: 2 to 4 MiB. */
    static final long MAX_WAITING_CHARS = 2 << 20;

    private static final int MAX_BATCH = 128;
    /** Longer names are cut, so that waiting events take little memory. */
    private static final int MAX_NAME_LENGTH = 1_024;

    private static final long RETRY_MILLIS = 1_000;
    private static final long CLOSE_MILLIS = 5_000;

    /** A holder repeats it every few seconds, and it changes nothing that the acquisition did not say. */
    private static final String REPEATED = "lock renew";

    private static final String NOT_LEADER = "not_leader";

    private static final Entry END = new Entry(Instant.EPOCH, "", "", "", "", "");

    private final boolean hearsReads;
    private final Optional<AuditStore> store;
    private final BlockingQueue<Entry> waiting;
    private final AtomicLong leftOut = new AtomicLong();
    private final AtomicLong waitingChars = new AtomicLong();
    private final Thread writer = new Thread(this::write, "balsa-audit");
    private volatile boolean isClosing;

    private volatile Optional<String> lastFailure = Optional.empty();

    private record Entry(Instant time, String user, String host, String operation, String name, String result) {
        int chars() {
            return user.length() + name.length();
        }
    }

    AuditLog(Optional<AuditStore> store, boolean hearsReads, int maxWaiting) {
        this.store = store;
        this.hearsReads = hearsReads;
        this.waiting = new ArrayBlockingQueue<>(maxWaiting);
        writer.setDaemon(true);
        if (store.isPresent()) {
            writer.start();
        }
    }

    /**
     * Opens an audit log, and continues its file if that exists.
     *
     * @param reads whether it also has the reads and renewals that succeed
     * @param maxFileBytes the file is rotated before it grows beyond this size
     * @param keptFiles how many rotated files are kept
     * @throws IllegalArgumentException if a number is out of its range
     * @throws UncheckedIOException if the file can't be written, or another node writes it
     */
    public static AuditLog open(Path file, boolean reads, long maxFileBytes, int keptFiles) {
        if (maxFileBytes < MIN_FILE_BYTES || keptFiles < 1 || keptFiles > MAX_KEPT_FILES) {
            throw new IllegalArgumentException(
                    "an audit log needs files of at least " + MIN_FILE_BYTES + " bytes, and keeps 1 to "
                            + MAX_KEPT_FILES + " of them; not " + keptFiles + " of " + maxFileBytes + " bytes");
        }
        try {
            return new AuditLog(Optional.of(AuditFile.open(file, maxFileBytes, keptFiles)), reads, MAX_WAITING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An audit log that records nothing. */
    public static AuditLog disabled() {
        return new AuditLog(Optional.empty(), false, 1);
    }

    @Override
    public boolean wants(Demand demand) {
        return store.isPresent()
                && (hearsReads || (demand.isChange() && !demand.operation().equals(REPEATED)));
    }

    @Override
    public void answered(AccessEvent event) {
        // The client sends the request to the leader next, which writes it to its own file.
        if (store.isEmpty() || event.result().equals(NOT_LEADER)) {
            return;
        }
        Entry entry = new Entry(
                SystemClock.INSTANCE.timeOfDay(),
                shorten(event.user()),
                event.host(),
                event.demand().operation(),
                shorten(event.demand().name()),
                event.result());
        if (waitingChars.addAndGet(entry.chars()) > MAX_WAITING_CHARS || isClosing || !waiting.offer(entry)) {
            waitingChars.addAndGet(-entry.chars());
            leftOut.incrementAndGet();
        }
    }

    private static String shorten(String name) {
        return name.length() <= MAX_NAME_LENGTH ? name : name.substring(0, MAX_NAME_LENGTH) + "…";
    }

    private void write() {
        List<Entry> batch = new ArrayList<>();
        boolean isLast = false;
        while (!isLast) {
            try {
                Entry first = waiting.poll(RETRY_MILLIS, TimeUnit.MILLISECONDS);
                if (first != null) {
                    batch.add(first);
                    waiting.drainTo(batch, MAX_BATCH - 1);
                }
            } catch (InterruptedException e) {
                LOG.warn("the thread of the audit log was interrupted, so the log ends");
                return;
            }
            isLast = isClosing && waiting.isEmpty();
            batch.remove(END);
            batch.forEach(entry -> waitingChars.addAndGet(-entry.chars()));
            append(batch);
            batch.clear();
        }
    }

    private void append(List<Entry> batch) {
        long missing = leftOut.getAndSet(0);
        if (missing == 0 && batch.isEmpty()) {
            return;
        }
        StringBuilder lines = new StringBuilder();
        if (missing > 0) {
            lines.append(lineOf(missing));
        }
        batch.forEach(entry -> lines.append(lineOf(entry)));
        try {
            store.orElseThrow().append(ByteBuffer.wrap(lines.toString().getBytes(StandardCharsets.UTF_8)));
            if (lastFailure.isPresent()) {
                lastFailure = Optional.empty();
                LOG.info("the audit log is written again; it says that {} events are missing", missing);
            }
        } catch (IOException | RuntimeException failure) {
            leftOut.addAndGet(missing + batch.size());
            if (lastFailure.isEmpty()) {
                lastFailure =
                        Optional.of("can't write its audit log, and drops events: " + failure + "; check that disk");
                LOG.error(
                        "the audit log can't be written: {}. The node goes on, and the log leaves out events until it can be"
                                + " written. If the disk is full, delete other files on it, or enlarge it",
                        failure.getMessage());
            }
        }
    }

    private static String lineOf(Entry entry) {
        return begin(entry.time()) + field("user", entry.user()) + field("host", entry.host())
                + field("operation", entry.operation()) + field("name", entry.name()) + field("result", entry.result())
                + "}\n";
    }

    private static String lineOf(long missing) {
        return begin(SystemClock.INSTANCE.timeOfDay()) + ",\"missingEvents\":" + missing + "}\n";
    }

    private static String begin(Instant time) {
        return "{\"time\":\"" + time.truncatedTo(ChronoUnit.MILLIS) + "\"";
    }

    private static String field(String name, String value) {
        StringBuilder json = new StringBuilder(",\"").append(name).append("\":\"");
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            switch (c) {
                case '"', '\\' -> json.append('\\').append(c);
                case '\n' -> json.append("\\n");
                case '\r' -> json.append("\\r");
                case '\t' -> json.append("\\t");
                default -> {
                    if (isInvisible(c)) {
                        json.append("\\u").append(HexFormat.of().toHexDigits(c));
                    } else {
                        json.append(c);
                    }
                }
            }
        }
        return json.append('"').toString();
    }

    /** A client must not be able to begin a line, or to change how a terminal shows the rest of one. */
    private static boolean isInvisible(char c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.SURROGATE,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> true;
            default -> c >= '\uFFFE';
        };
    }

    /** How many events were left out since the last line that says so. */
    long missingEvents() {
        return leftOut.get();
    }

    /** Why the log can't be written, for the node's warning. Never blocks. */
    public Optional<String> failure() {
        return lastFailure;
    }

    /** Writes the waiting events, for a limited time, and closes the file. */
    @Override
    public void close() {
        if (store.isEmpty() || isClosing) {
            return;
        }
        isClosing = true;
        // Wakes the writer. If there is no room, it is awake.
        boolean unused = waiting.offer(END);
        try {
            writer.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (writer.isAlive()) {
            LOG.warn("the disk of the audit log does not answer, so its last events may be missing");
        } else {
            store.orElseThrow().close();
        }
    }
}
