package io.balsa.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.port.DiskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

/** Appends words to a list. It reaches its file only by {@link #sync}, so closing it is a power cut. {@code fail} throws an exception. */
class WordStore implements DiskState {
    final Path directory;
    final List<String> words = new CopyOnWriteArrayList<>();
    final List<Integer> batchSizes = new CopyOnWriteArrayList<>();
    volatile CountDownLatch gate = new CountDownLatch(0);
    volatile boolean isClosed;
    private byte[] position;

    WordStore(Path directory) throws IOException {
        this.directory = directory;
        if (Files.exists(directory.resolve("words"))) {
            List<String> lines = Files.readAllLines(directory.resolve("words"));
            position = HexFormat.of().parseHex(lines.get(0));
            words.addAll(lines.subList(1, lines.size()));
        }
    }

    @Override
    public synchronized byte[] position() {
        return position;
    }

    @Override
    public List<byte[]> apply(List<Command> commands, byte[] newPosition) throws Exception {
        batchSizes.add(commands.size());
        gate.await();
        List<String> added = commands.stream()
                .map(command -> new String(command.bytes(), UTF_8))
                .toList();
        if (added.contains("fail")) {
            throw new IOException("No space left on device");
        }
        synchronized (this) {
            words.addAll(added);
            position = newPosition;
        }
        return commands.stream().map(Command::bytes).toList();
    }

    @Override
    public void sync() throws IOException {
        writeTo(directory);
    }

    @Override
    public void checkpoint(Path target) throws IOException {
        Files.createDirectories(target);
        writeTo(target);
    }

    private synchronized void writeTo(Path target) throws IOException {
        Files.writeString(
                target.resolve("words"), HexFormat.of().formatHex(position) + "\n" + String.join("\n", words));
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
