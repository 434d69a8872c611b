package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Repository;
import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The build runs on the class path, so the compiler does not notice a missing export. */
class PublishedModulesIT {
    private static final Pattern USED_PACKAGE = Pattern.compile("-> +(io\\.\\S+)");

    private static final Map<String, ModuleDescriptor> MODULES = PublishedPomsTest.modules()
            .filter(directory -> !directory.equals("integrations/bom"))
            .collect(Collectors.toMap(directory -> directory, PublishedModulesIT::descriptor));

    static Set<String> directories() {
        return MODULES.keySet();
    }

    @ParameterizedTest
    @MethodSource("directories")
    void aModuleUsesOnlyPackagesThatAreExportedToIt(String directory) {
        ModuleDescriptor user = MODULES.get(directory);
        Set<String> accessible = new HashSet<>(user.packages());
        MODULES.values().stream()
                .flatMap(module -> module.exports().stream())
                .filter(export -> !export.isQualified() || export.targets().contains(user.name()))
                .forEach(export -> accessible.add(export.source()));

        assertThat(usedPackages(directory, "io.balsa."))
                .isNotEmpty()
                .filteredOn(used -> !accessible.contains(used))
                .as("packages that no module-info.java exports to %s", user.name())
                .isEmpty();
    }

    /** Netty's modules don't pass on what they require, not even the modules of their superclasses. */
    @Test
    void raftRequiresEachModuleOfNettyThatItUses() {
        List<String> used = usedPackages("raft", "io.netty.");
        Path[] jars = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .filter(entry -> entry.getFileName().toString().startsWith("netty-"))
                .toArray(Path[]::new);
        List<String> needed = ModuleFinder.of(jars).findAll().stream()
                .map(ModuleReference::descriptor)
                .filter(module -> !Collections.disjoint(module.packages(), used))
                .map(ModuleDescriptor::name)
                .toList();

        assertThat(MODULES.get("raft").requires())
                .extracting(ModuleDescriptor.Requires::name)
                .containsAll(needed);
        assertThat(needed).contains("io.netty.handler");
    }

    private static ModuleDescriptor descriptor(String directory) {
        return ModuleFinder.of(PublishedPomsTest.jar(directory))
                .findAll()
                .iterator()
                .next()
                .descriptor();
    }

    private static List<String> usedPackages(String directory, String prefix) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        String classes = Repository.file(directory).resolve("target/classes").toString();
        int status = ToolProvider.findFirst("jdeps").orElseThrow().run(writer, writer, "-verbose:package", classes);
        assertThat(status).as("%s", output).isZero();
        return USED_PACKAGE
                .matcher(output.toString())
                .results()
                .map(used -> used.group(1))
                .filter(used -> used.startsWith(prefix))
                .distinct()
                .toList();
    }
}
