package io.balsa.bench.command;

import io.balsa.bench.GapBenchmark;
import io.balsa.bench.LoadBenchmark;
import io.balsa.bench.Products;
import io.balsa.bench.lock.Backend;
import io.balsa.bench.replication.ReplicationProduct;
import io.balsa.bench.report.Figures;
import io.balsa.bench.report.Tables;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.runner.BenchmarkListEntry;

/**
 * One cell of the table: a benchmark with one value per parameter.
 *
 * @param template its name, with {@code : {}} in place of the column
 * @param rounds how many it needs by default
 */
record Trial(String template, String column, BenchmarkListEntry benchmark, Map<String, String> parameters, int rounds) {
    /** The column of an earlier build. */
    static final String BEFORE = "before";

    /** As it is listed, and matched by {@code --only}. */
    String name() {
        return template.replace("{}", column)
                + (template.contains("{}") || !column.equals(BEFORE) ? "" : ": " + BEFORE);
    }

    String row() {
        return template.replaceFirst(": \\{}|, (backend|product)=[^,]+", "");
    }

    /** Whether the pattern is found in the name, with or without the load behind the column. */
    boolean matches(Pattern only) {
        return only.matcher(name()).find()
                || only.matcher(template.replaceFirst("\\{}.*", column)).find();
    }

    Trial inColumn(String other) {
        return new Trial(template, other, benchmark, parameters, rounds);
    }

    boolean isSingleShot() {
        return benchmark.getMode() == Mode.SingleShotTime;
    }

    /** Only a {@link GapBenchmark} has this parameter. */
    boolean isFailover() {
        return parameters.containsKey("writers");
    }

    /** Only a {@link LoadBenchmark} has this parameter. */
    boolean isLoad() {
        return parameters.containsKey("rate");
    }

    /**
     * Whether its load may be interrupted. A fixed rate would lose its backlog, RocksDB would compact during other turns, and Aeron polls
     * while idle. The others measure what follows an event, or leave their registrations behind.
     */
    boolean canPause() {
        return isLoad()
                && parameters.get("rate").equals("0")
                && !isMissing()
                && !(benchmark.getUsername() + parameters)
                        .matches(".*(StoreBenchmark|aeron|NEW_LEADER|SmallHeap|ConsulAgent).*");
    }

    /** Trials with equal setups differ only in what their clients do, so one may inherit the JVM and servers of another. */
    List<Object> setup() {
        Map<String, String> servers = new TreeMap<>(parameters);
        servers.keySet()
                .removeAll(Set.of("outstanding", "next", "renewing", "request", "instances", "clients", "watchers"));
        return List.of(column.equals(BEFORE), servers, jvmFlags());
    }

    List<String> jvmFlags() {
        return ForkFlags.of(List.copyOf(benchmark.getJvmArgsPrepend().orElse(List.of())), parameters);
    }

    /** A low or fixed load has a second warm-up, up to half as long as the first. */
    boolean warmsUpTwice() {
        String outstanding = parameters.get("outstanding");
        return !parameters.get("rate").equals("0")
                || (outstanding != null && Integer.parseInt(outstanding) < LoadBenchmark.WARM_UP_OUTSTANDING);
    }

    Optional<Backend> backend() {
        return Optional.ofNullable(parameters.get("backend")).map(Backend::valueOf);
    }

    /** Three nodes need longer to compile their code than one client does. */
    double warmUpFactor() {
        return backend()
                .map(Map.of(
                        Backend.NATIVE,
                        3.0,
                        Backend.EMBEDDED,
                        2.0,
                        Backend.EMBEDDED_FOLLOWER,
                        2.0,
                        Backend.SECURED,
                        1.5)::get)
                .orElse(1.0);
    }

    boolean isMissing() {
        return backend().flatMap(Backend::reasonIfMissing).isPresent();
    }

    /** Adds the version and setup of its product, and what an acknowledgement survives. */
    void describe(Map<String, String> facts) throws IOException {
        if (backend().isPresent()) {
            String name = parameters.get("backend").toLowerCase(Locale.ROOT).replace('_', ' ');
            facts.put(
                    column.equals(Figures.BALSA) ? "Balsa, " + name : Tables.title(name),
                    backend().get().describe());
        } else if (parameters.containsKey("product")) {
            ReplicationProduct product = Products.named(parameters.get("product"));
            facts.put(
                    "Raft commits",
                    "All members share one JVM. Unless a row says memory, an acknowledged command survives a power cut and the loss of a minority.");
            facts.put("Product " + product.name(), "Version " + product.version() + ". " + product.configuration());
        }
    }
}
