package io.balsa.bench.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.bench.lock.Backend;
import io.balsa.bench.report.Figures;
import io.balsa.bench.report.Report;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.version.Info;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Publishes the real rows and facts of the preset {@code neighbors}, with invented figures. */
class NeighborsPagesTest {
    @TempDir
    private Path directory;

    @Test
    void aPageNamesTheBundledZooKeeper() throws IOException {
        assertThat(publish("balsa", "zookeeper"))
                .contains("in ms | Balsa | ZooKeeper " + Info.MAJOR + "." + Info.MINOR + "." + Info.MICRO + " |");
    }

    @Tag("slow")
    @Test
    void aPageNamesTheInstalledEtcd() throws IOException {
        assumeTrue(Backend.ETCD.reasonIfMissing().isEmpty(), "needs etcd");
        Process etcd = new ProcessBuilder("etcd", "--version").start();
        String output = new String(etcd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        String version = output.replaceFirst("(?s)etcd Version: ([\\d.]+).*", "$1");

        assertThat(publish("etcd")).contains("in ms | etcd " + version + " |");
    }

    private String publish(String... columns) throws IOException {
        Figures figures = new Figures();
        Map<String, String> facts = new HashMap<>();
        for (Trial trial : new Presets(parameter -> List.of()).trials("neighbors")) {
            if (List.of(columns).contains(trial.column())) {
                figures.cell(trial.row(), trial.column()).put("p50", 1, 2000, "us");
                trial.describe(facts);
            }
        }
        Path page = Files.writeString(
                directory.resolve("performance.md"), "<!-- neighbors: begin --><!-- neighbors: end -->");
        new Report("neighbors", figures, facts).publish(page);
        return Files.readString(page);
    }
}
