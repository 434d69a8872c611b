package io.balsa.discovery;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.balsa.discovery.backend.InstanceJson;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.statemachine.session.ServiceInstance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Saves the last known instances in a file, for the next start of the application. The file is replaced as a whole, a second
 * after a change. Lists that were not used for 30 days are dropped.
 */
final class SavedLists {
    private static final Log LOG = Log.of(SavedLists.class);
    private static final int VERSION = 1;
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MOST_WAIT_SECONDS = 2;
    private static final long REFRESHED_AFTER_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final Duration OLDEST = Duration.ofDays(30);
    private static final JsonFactory JSON = new JsonFactory();

    private record Saved(InstanceList list, long writtenMillis) {}

    /** The file; null if nothing is saved. */
    private final Path file;

    private final ThreadTimer timer;
    /**
     * The executor that writes the file. The timer's thread must not, because it sends heartbeats and a slow disk would delay
     * them.
     */
    private final Executor threads;

    private final ReentrantLock writing = new ReentrantLock();
    // Guarded by this.
    private final Map<ServiceSelection, Saved> earlier;
    private final Map<ServiceSelection, ServiceCopy> copies = new HashMap<>();
    private boolean isWaiting;

    private SavedLists(Path file, ThreadTimer timer, Executor threads, Map<ServiceSelection, Saved> earlier) {
        this.file = file;
        this.timer = timer;
        this.threads = threads;
        this.earlier = earlier;
    }

    /** @param file empty to save nothing; a damaged file is reported and replaced */
    static SavedLists open(Optional<Path> file, ThreadTimer timer, Executor threads) {
        Map<ServiceSelection, Saved> earlier = new HashMap<>();
        if (file.isPresent() && Files.exists(file.get())) {
            try (JsonParser json = JSON.createParser(file.get().toFile())) {
                read(json, earlier);
            } catch (IOException | IllegalArgumentException e) {
                earlier.clear();
                LOG.warn(
                        "the saved service lists in {} can't be read, and will be replaced: {}",
                        file.get(),
                        e.getMessage());
            }
        }
        return new SavedLists(file.orElse(null), timer, threads, earlier);
    }

    private static void read(JsonParser json, Map<ServiceSelection, Saved> lists) throws IOException {
        require(json.nextToken() == JsonToken.START_OBJECT, "it is no JSON object");
        while (json.nextToken() != JsonToken.END_OBJECT) {
            String field = json.currentName();
            json.nextToken();
            if (field.equals("version")) {
                require(json.getValueAsInt() == VERSION, "it has version " + json.getText() + ", not " + VERSION);
            } else if (field.equals("lists")) {
                require(json.currentToken() == JsonToken.START_ARRAY, "'lists' is no array");
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    readList(json, lists);
                }
            } else {
                json.skipChildren();
            }
        }
    }

    private static void readList(JsonParser json, Map<ServiceSelection, Saved> lists) throws IOException {
        require(json.currentToken() == JsonToken.START_OBJECT, "a list is no JSON object");
        ServiceSelection selection = ServiceSelection.all();
        long index = 0;
        long writtenMillis = 0;
        List<ServiceInstance> instances = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_OBJECT) {
            String field = json.currentName();
            json.nextToken();
            switch (field) {
                case "service" -> selection = ServiceSelection.service(json.getText());
                case "prefix" -> selection = ServiceSelection.prefix(json.getText());
                case "index" -> index = json.getValueAsLong();
                case "confirmed_millis" -> writtenMillis = json.getValueAsLong();
                case "instances" -> {
                    require(json.currentToken() == JsonToken.START_ARRAY, "'instances' is no array");
                    while (json.nextToken() != JsonToken.END_ARRAY) {
                        instances.add(InstanceJson.read(json));
                    }
                }
                default -> json.skipChildren();
            }
        }
        long ageMillis = Math.max(0, System.currentTimeMillis() - writtenMillis);
        if (ageMillis < OLDEST.toMillis()) {
            long nanos = SystemClock.INSTANCE.nanoTime() - TimeUnit.MILLISECONDS.toNanos(ageMillis);
            lists.put(selection, new Saved(new InstanceList(List.copyOf(instances), index, nanos), writtenMillis));
        }
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** The list that an earlier run saved. */
    synchronized Optional<InstanceList> find(ServiceSelection selection) {
        return Optional.ofNullable(earlier.get(selection)).map(Saved::list);
    }

    /** Notes that a copy has changed, so that it is saved soon. */
    synchronized void changed(ServiceCopy copy) {
        if (file == null) {
            return;
        }
        copies.put(copy.selection(), copy);
        if (!isWaiting) {
            isWaiting = true;
            timer.schedule(PAUSE_NANOS, () -> threads.execute(this::write));
        }
    }

    /** Notes that a copy is in use, so that its list does not become outdated while nothing changes. */
    synchronized void used(ServiceCopy copy) {
        Saved known = earlier.get(copy.selection());
        if (known != null && System.currentTimeMillis() - known.writtenMillis() > REFRESHED_AFTER_MILLIS) {
            changed(copy);
        }
    }

    /** Writes all unsaved changes. */
    void write() {
        List<ServiceCopy> changed;
        synchronized (this) {
            isWaiting = false;
            changed = List.copyOf(copies.values());
            copies.clear();
        }
        if (changed.isEmpty()) {
            return;
        }
        try {
            if (!writing.tryLock(MOST_WAIT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("the service lists can't be saved in {}: an earlier write hangs", file);
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        try {
            writeNow(changed);
        } finally {
            writing.unlock();
        }
    }

    private void writeNow(List<ServiceCopy> changed) {
        // Not synchronized here, because copies call this class with their own lock.
        Map<ServiceSelection, InstanceList> newest = new HashMap<>();
        changed.forEach(copy -> newest.put(copy.selection(), copy.peek()));
        try {
            write(merged(newest));
        } catch (IOException e) {
            LOG.warn("the service lists can't be saved in {}: {}", file, e.toString());
        }
    }

    private synchronized Map<ServiceSelection, Saved> merged(Map<ServiceSelection, InstanceList> newest) {
        long now = System.currentTimeMillis();
        newest.forEach((selection, list) ->
                earlier.put(selection, new Saved(list, now - list.age().toMillis())));
        return Map.copyOf(earlier);
    }

    private void write(Map<ServiceSelection, Saved> lists) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        Files.createDirectories(directory);
        Path next = directory.resolve(file.getFileName() + ".next");
        try (JsonGenerator json = JSON.createGenerator(Files.newOutputStream(next))) {
            json.writeStartObject();
            json.writeNumberField("version", VERSION);
            json.writeArrayFieldStart("lists");
            for (Map.Entry<ServiceSelection, Saved> entry : lists.entrySet()) {
                write(entry.getKey(), entry.getValue(), json);
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        PlatformFiles.rename(next, file);
    }

    private static void write(ServiceSelection selection, Saved saved, JsonGenerator json) throws IOException {
        json.writeStartObject();
        switch (selection.kind()) {
            case SERVICE -> json.writeStringField("service", selection.text());
            case PREFIX -> json.writeStringField("prefix", selection.text());
            case ALL -> {}
        }
        json.writeNumberField("index", saved.list().index());
        json.writeNumberField("confirmed_millis", saved.writtenMillis());
        json.writeArrayFieldStart("instances");
        for (ServiceInstance instance : saved.list().instances()) {
            InstanceJson.write(instance, json);
        }
        json.writeEndArray();
        json.writeEndObject();
    }
}
