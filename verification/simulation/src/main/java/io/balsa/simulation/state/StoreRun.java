package io.balsa.simulation.state;

import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.port.DiskState;
import io.balsa.simulation.internal.state.CrashPoints;
import io.balsa.simulation.internal.state.NotInstrumentedException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** One seed of a {@link DiskStateCheck}. A position is the number of entries that the store has. */
final class StoreRun<S extends DiskState> implements AutoCloseable {
    private static final int ENTRIES = 100;
    private static final int MAX_BATCH = 8;
    private static final int MAX_COPY_ATTEMPTS = 100;
    private static final int SHOWN_STEPS = 8;

    /**
     * An entry of the log, and what the store that got all entries one by one has shown after it.
     *
     * @param commands none for an entry that only advances the position
     */
    private record Entry(List<DiskState.Command> commands, List<String> results, Map<String, String> reads) {}

    private final long seed;
    private final SplittableRandom random;
    private final DiskState.Opener<S> opener;
    private final Map<String, Function<? super S, ?>> reads;
    private final boolean instruments;
    private final Path root = Files.createTempDirectory("balsa-store-check");
    private final List<Entry> log = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private int directories;
    private Path directory;
    private S store;
    private int position;
    private int synced;

    StoreRun(long seed, DiskState.Opener<S> opener, Map<String, Function<? super S, ?>> reads, boolean instruments)
            throws IOException {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.opener = opener;
        this.reads = reads;
        this.instruments = instruments;
    }

    void check(Map<String, Function<RandomGenerator, byte[]>> commands) {
        try {
            record(commands);
            if (instruments) {
                CrashPoints.addTo(store.getClass());
            }
            steps.clear();
            open(Files.createDirectory(newPath()), "open an empty store");
            applyBatch(true);
            while (position < ENTRIES) {
                applyBatch(false);
                disturb();
            }
        } catch (NotInstrumentedException notTheStoresFault) {
            throw notTheStoresFault;
        } catch (Exception e) {
            SimulationFailure failure = failure("the store throws " + e);
            failure.initCause(e);
            throw failure;
        }
    }

    private void record(Map<String, Function<RandomGenerator, byte[]>> commands) throws Exception {
        List<String> names = List.copyOf(commands.keySet());
        store = opener.open(Files.createDirectory(newPath()));
        log.add(new Entry(List.of(), List.of(), readAll()));
        long timeMillis = 0;
        for (int index = 1; index <= ENTRIES; index++) {
            timeMillis += random.nextInt(1_000);
            String name = names.get(random.nextInt(names.size()));
            List<DiskState.Command> one = random.nextInt(5) == 0
                    ? List.of()
                    : List.of(new DiskState.Command(
                            index, 1, timeMillis, commands.get(name).apply(random)));
            steps.add("apply entry " + index + (one.isEmpty() ? ", without a command" : ": " + name));
            List<String> results =
                    textsOf(store.apply(one.stream().map(StoreRun::copyOf).toList(), positionOf(index)));
            log.add(new Entry(one, results, readAll()));
        }
    }

    private void disturb() throws Exception {
        switch (random.nextInt(10)) {
            case 0, 1 -> sync();
            case 2 -> open(directory, "close and reopen");
            case 3 -> crash();
            case 4 -> installCheckpoint();
            case 5 -> applyBatch(true);
            default -> {
                // The next batch follows at once.
            }
        }
    }

    private void sync() throws Exception {
        steps.add("sync at entry " + position);
        store.sync();
        synced = position;
    }

    private void crash() throws Exception {
        open(copyOf(directory), "crash at entry " + position + ", and restart");
    }

    /** @param crashes whether to restart from each state that the files go through meanwhile */
    private void applyBatch(boolean crashes) throws Exception {
        int end = Math.min(ENTRIES, position + 1 + random.nextInt(MAX_BATCH));
        if (end == position) {
            return;
        }
        List<Entry> entries = log.subList(position + 1, end + 1);
        List<DiskState.Command> commands = entries.stream()
                .flatMap(entry -> entry.commands().stream())
                .map(StoreRun::copyOf)
                .toList();
        steps.add("apply entries " + (position + 1) + " to " + end + ": "
                + commands.stream()
                        .map(command -> BytesText.of(command.bytes()))
                        .toList());
        Map<Map<Path, String>, Path> copies = new LinkedHashMap<>();
        Runnable crashPoint = () -> {
            if (crashes) {
                copyIfChanged(copies);
            }
        };
        List<DiskState.Command> watched = new AbstractList<>() {
            @Override
            public DiskState.Command get(int number) {
                crashPoint.run();
                return commands.get(number);
            }

            @Override
            public int size() {
                return commands.size();
            }
        };
        Callable<List<byte[]>> apply = () -> store.apply(watched, positionOf(end));
        // Another check may have instrumented the store's classes, which must not change the course of this seed.
        List<String> results = textsOf(instruments ? CrashPoints.during(apply, crashPoint) : apply.call());
        List<String> expected =
                entries.stream().flatMap(entry -> entry.results().stream()).toList();
        require(
                results.size() == commands.size(),
                "apply returns " + results.size() + " results for " + commands.size() + " commands");
        require(
                results.equals(expected),
                "the results are " + results + ", but " + expected + " for one command at a time");
        position = end;
        require(storedPosition() == end, "position() does not return what the last apply() was given");
        compareReads();
        // The run continues from the last one.
        List<Path> states = new ArrayList<>(copies.values());
        Collections.rotate(states, random.nextInt(MAX_BATCH));
        for (Path copy : states) {
            position = end;
            open(copy, "crash during that batch, and restart");
        }
    }

    /** @param copies by their content */
    private void copyIfChanged(Map<Map<Path, String>, Path> copies) {
        try {
            copies.computeIfAbsent(contentOf(directory), content -> copyOf(directory));
        } catch (IOException deletedMeanwhile) {
            // By a background thread of the store. The copy waits for it.
            copies.put(Map.of(), copyOf(directory));
        }
    }

    private void installCheckpoint() throws Exception {
        int index = position;
        steps.add("checkpoint at entry " + index);
        Path checkpoint = newPath();
        store.checkpoint(checkpoint);
        Map<Path, String> files = contentOf(checkpoint);
        applyBatch(false);
        sync();
        require(
                files.equals(contentOf(checkpoint)),
                "later writes change the files of a checkpoint; hard-link only immutable files");
        synced = 0;
        open(copyOf(checkpoint), "install that checkpoint");
        require(
                position == index,
                "the checkpoint of entry " + index + " is at entry " + position
                        + "; it must include writes that are not synced");
        synced = index;
        if (random.nextBoolean()) {
            crash();
        }
    }

    private void open(Path next, String step) throws Exception {
        steps.add(step);
        closeStore();
        if (directory != null && !directory.equals(next)) {
            StoreDirectory.delete(directory);
        }
        directory = next;
        store = opener.open(directory);
        int before = position;
        position = storedPosition();
        require(position >= 0 && position <= before, "position() returns something that apply() was never given");
        require(
                position >= synced,
                "the store is at entry " + position + ", but sync() had made entry " + synced + " durable");
        compareReads();
    }

    private void compareReads() {
        readAll().forEach((name, value) -> {
            String expected = log.get(position).reads().get(name);
            require(
                    value.equals(expected),
                    "the position is entry " + position + ", but '" + name + "' is " + value + " instead of " + expected
                            + "; store the data and the position in one atomic write, whatever the batch");
        });
    }

    private Map<String, String> readAll() {
        Map<String, String> values = new LinkedHashMap<>();
        reads.forEach((name, read) -> {
            Object value = read.apply(store);
            values.put(name, value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : String.valueOf(value));
        });
        return values;
    }

    /** As long as a real one, and with bytes that are no text. */
    private static byte[] positionOf(int index) {
        return ByteBuffer.allocate(33).putInt(index).putLong(-1).array();
    }

    /** Negative for bytes that are no position. */
    private int storedPosition() throws Exception {
        byte[] stored = store.position();
        if (stored == null || stored.length == 0) {
            return 0;
        }
        return IntStream.rangeClosed(1, ENTRIES)
                .filter(index -> Arrays.equals(stored, positionOf(index)))
                .findFirst()
                .orElse(-1);
    }

    private static DiskState.Command copyOf(DiskState.Command command) {
        return new DiskState.Command(
                command.index(),
                command.term(),
                command.timeMillis(),
                command.bytes().clone());
    }

    /** Copies a directory at a moment at which no background thread of the store changes it. */
    private Path copyOf(Path source) {
        IOException last = new IOException("its files never stop changing");
        for (int attempt = 0; attempt < MAX_COPY_ATTEMPTS; attempt++) {
            Path target = newPath();
            try {
                for (Path path : StoreDirectory.walk(source)) {
                    Files.copy(path, target.resolve(source.relativize(path)));
                }
                if (contentOf(source).equals(contentOf(target))) {
                    return target;
                }
            } catch (IOException e) {
                last = e;
            }
        }
        throw new UncheckedIOException("can't copy " + source, last);
    }

    /** The size and checksum of each file. */
    private static Map<Path, String> contentOf(Path directory) throws IOException {
        Map<Path, String> files = new TreeMap<>();
        for (Path path : StoreDirectory.walk(directory)) {
            if (Files.isRegularFile(path)) {
                try (CheckedInputStream input = new CheckedInputStream(Files.newInputStream(path), new CRC32C())) {
                    long size = input.transferTo(OutputStream.nullOutputStream());
                    files.put(
                            directory.relativize(path),
                            size + "/" + input.getChecksum().getValue());
                }
            }
        }
        return files;
    }

    private static List<String> textsOf(List<byte[]> results) {
        // The text of long or binary results may be cut, so the hash keeps them apart.
        return results.stream()
                .map(result -> result == null ? Copy.EMPTY : result)
                .map(result -> BytesText.of(result) + "#" + Integer.toHexString(Arrays.hashCode(result)))
                .toList();
    }

    private Path newPath() {
        return root.resolve("store" + directories++);
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            throw failure(otherwise);
        }
    }

    private SimulationFailure failure(String what) {
        List<String> last = steps.subList(Math.max(0, steps.size() - SHOWN_STEPS), steps.size());
        return new SimulationFailure(seed, what + ". The last steps:\n  " + String.join("\n  ", last));
    }

    private void closeStore() throws Exception {
        S open = store;
        store = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            closeStore();
        } catch (Exception e) {
            throw new IOException("the store fails to close", e);
        } finally {
            StoreDirectory.delete(root);
        }
    }
}
