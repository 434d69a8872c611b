package io.balsa.server.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import java.io.File;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.assertj.core.api.SoftAssertions;

/** Measures the resources of the nodes, and judges whether they stay flat. */
final class Samples {
    private static final double MIB = 1 << 20;

    /** From docs/operations/operations.md: 9 S + 680 MiB, for a state of at most 16 MiB. */
    private static final double MAX_DISK_MIB = 9 * 16 + 680;

    private enum Resource {
        HEAP("HEAP MiB", 8),
        /** Pools grow by chunks of 4 MiB. */
        DIRECT("DIRECT MiB", 12),
        THREADS("THREADS", 5),
        /** The stalled clients have 12 connections, to any node. */
        FILES("FILES", 20),
        /** One segment of the log, and a snapshot that a backup holds. */
        DISK("DISK MiB", 80);

        private final String title;
        private final double tolerance;

        Resource(String title, double tolerance) {
            this.title = title;
            this.tolerance = tolerance;
        }
    }

    private record Sample(Duration time, Map<Resource, Double> values) {}

    private final Map<String, List<Sample>> byNode = new TreeMap<>();
    private final HttpClient http = HttpClient.newHttpClient();

    /** Samples each node that runs. */
    void take(JarCluster cluster, Duration time) throws IOException, InterruptedException {
        for (String id : cluster.ids()) {
            if (!cluster.isRunning(id)) {
                continue;
            }
            HttpApiClient node = new HttpApiClient(http, "http://" + cluster.httpAddress(id));
            String metrics = node.exchange(node.request("GET", "/metrics", ""), HttpResponse.BodyHandlers.ofString())
                    .body();
            Map<Resource, Double> values = new EnumMap<>(Resource.class);
            values.put(Resource.HEAP, liveHeapBytes(cluster.node(id)) / MIB);
            values.put(Resource.DIRECT, metric(metrics, "jvm_buffer_memory_used_bytes", "id=\"direct\"") / MIB);
            values.put(Resource.THREADS, metric(metrics, "jvm_threads_live_threads", ""));
            values.put(Resource.FILES, metric(metrics, "process_files_open_files", ""));
            values.put(Resource.DISK, sizeOf(cluster.dataDirectory(id).toFile()) / MIB);
            byNode.computeIfAbsent(id, unused -> new ArrayList<>()).add(new Sample(time, values));
        }
    }

    /** The histogram begins with a full collection, and its last line has the total. */
    private static long liveHeapBytes(JarProcess node) throws IOException, InterruptedException {
        String jcmd = Path.of(JarProcess.java()).resolveSibling("jcmd").toString();
        Process process = new ProcessBuilder(jcmd, Long.toString(node.pid()), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("jcmd: %s", output).isZero();
        String total = output.strip();
        return Long.parseLong(total.substring(total.lastIndexOf(' ') + 1));
    }

    private static double metric(String metrics, String name, String label) {
        return metrics.lines()
                .filter(line -> line.startsWith(name) && line.contains(label))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("there is no metric " + name + " in: " + metrics));
    }

    /** A file that is deleted meanwhile counts as empty. */
    private static long sizeOf(File file) {
        File[] children = file.listFiles();
        long bytes = children == null ? file.length() : 0;
        for (int i = 0; children != null && i < children.length; i++) {
            bytes += sizeOf(children[i]);
        }
        return bytes;
    }

    /**
     * The first third of the run is for warming up. The last third must not need more than the second one. The lowest samples are
     * compared, since a leak raises them too, but not whatever the clients had in flight.
     */
    void assertFlat(String id) {
        List<Sample> all = byNode.get(id);
        int third = all.size() / 3;
        SoftAssertions softly = new SoftAssertions();
        for (Resource resource : Resource.values()) {
            double before = floor(all.subList(third, 2 * third), resource);
            softly.assertThat(floor(all.subList(2 * third, all.size()), resource))
                    .as("%s of %s in the last third, after %.1f in the second", resource.title, id, before)
                    .isPositive()
                    .isLessThanOrEqualTo(before + resource.tolerance);
        }
        softly.assertAll();
    }

    /** On every node, at every sample. */
    void assertDiskIsBounded() {
        byNode.forEach((id, samples) -> assertThat(samples)
                .as("disk use of %s", id)
                .allMatch(sample -> sample.values().get(Resource.DISK) <= MAX_DISK_MIB));
    }

    private static double floor(List<Sample> samples, Resource resource) {
        return samples.stream()
                .mapToDouble(sample -> sample.values().get(resource))
                .min()
                .orElseThrow();
    }

    String table() {
        StringBuilder table = new StringBuilder("NODE  MINUTE");
        for (Resource resource : Resource.values()) {
            table.append(String.format(Locale.ROOT, "%12s", resource.title));
        }
        table.append('\n');
        byNode.forEach((id, samples) -> samples.forEach(sample -> {
            table.append(
                    String.format(Locale.ROOT, "%-4s%8.1f", id, sample.time().toSeconds() / 60.0));
            sample.values().values().forEach(value -> table.append(String.format(Locale.ROOT, "%12.0f", value)));
            table.append('\n');
        }));
        return table.toString();
    }
}
