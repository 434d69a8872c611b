package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The jars that an application gets with {@code balsa-lock}. */
class JarsIT {
    private static final int MAX_JARS = 14;

    /** Only their own module uses them. */
    private static final Set<String> INTERNAL_PACKAGES = Set.of(
            "io.balsa.lock.partition",
            "io.balsa.raft.backup",
            "io.balsa.raft.catalog",
            "io.balsa.raft.hosted",
            "io.balsa.raft.network",
            "io.balsa.raft.node.durability",
            "io.balsa.raft.node.gate",
            "io.balsa.raft.node.handoff",
            "io.balsa.raft.node.membership",
            "io.balsa.raft.node.transfer",
            "io.balsa.raft.placement",
            "io.balsa.raft.reads",
            "io.balsa.raft.spill",
            "io.balsa.raft.storage.log",
            "io.balsa.raft.workers",
            "io.balsa.statemachine.client",
            "io.balsa.statemachine.client.features",
            "io.balsa.statemachine.client.parked",
            "io.balsa.statemachine.client.wire",
            "io.balsa.statemachine.operation",
            "io.balsa.statemachine.state.collections",
            "io.balsa.statemachine.state.counters",
            "io.balsa.statemachine.state.keys",
            "io.balsa.statemachine.state.locks",
            "io.balsa.statemachine.state.services",
            "io.balsa.statemachine.state.sessions",
            "io.balsa.statemachine.state.tables",
            "io.balsa.statemachine.state.time",
            "io.balsa.statemachine.state.transactions",
            "io.balsa.statemachine.state.twophase",
            "io.balsa.statemachine.state.users");

    @Test
    void theyAreFew() throws IOException {
        assertThat(Libraries.OWN.jars()).hasSizeLessThanOrEqualTo(MAX_JARS);
    }

    /** A package that is missing in {@code src/main/module/module-info.java} can't be used from a module. */
    @Test
    void balsasModulesExportAllButTheirInternalPackages() throws IOException {
        Set<String> names = new TreeSet<>();
        for (Path jar : Libraries.OWN.jars()) {
            if (jar.getFileName().toString().startsWith("balsa-")) {
                ModuleDescriptor module =
                        ModuleFinder.of(jar).findAll().iterator().next().descriptor();
                names.add(module.name());
                Set<String> hidden = new TreeSet<>(module.packages());
                module.exports().forEach(exported -> hidden.remove(exported.source()));
                assertThat(hidden)
                        .as("packages that %s exports to no other module", module.name())
                        .containsExactlyInAnyOrderElementsOf(INTERNAL_PACKAGES.stream()
                                .filter(name -> name.startsWith(module.name() + "."))
                                .toList());
            }
        }
        assertThat(names)
                .containsExactly("io.balsa.backends", "io.balsa.lock", "io.balsa.raft", "io.balsa.statemachine");
    }

    @ParameterizedTest
    @CsvSource({"SPRING_BOOT_3, boot-3", "SPRING_BOOT_4, boot-4"})
    void theVersionsOfOthersAreThoseOfSpringBoot(Libraries libraries, String boot) throws IOException {
        Path boms = Path.of(System.getProperty("basedir", ""), "target", "boms", boot);
        String bom;
        try (var files = Files.list(boms)) {
            bom = Files.readString(files.findFirst().orElseThrow());
        }
        assertThat(libraries.jars())
                .map(jar -> jar.getFileName().toString())
                .contains(
                        "netty-transport-" + property(bom, "netty.version") + ".jar",
                        "slf4j-api-" + property(bom, "slf4j.version") + ".jar");
    }

    private static String property(String pom, String name) {
        return pom.split("<" + name + ">", 2)[1].split("<", 2)[0];
    }
}
