package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Repository;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The build runs on the class path, so the compiler does not notice a missing export. */
class PublishedModulesIT {
    private static final Pattern USED_PACKAGE = Pattern.compile("-> +(io\\.balsa\\.\\S+)");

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

        assertThat(usedPackages(directory))
                .isNotEmpty()
                .filteredOn(used -> !accessible.contains(used))
                .as("packages that no module-info.java exports to %s", user.name())
                .isEmpty();
    }

    private static ModuleDescriptor descriptor(String directory) {
        return ModuleFinder.of(PublishedPomsTest.jar(directory))
                .findAll()
                .iterator()
                .next()
                .descriptor();
    }

    private static List<String> usedPackages(String directory) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        String classes = Repository.file(directory).resolve("target/classes").toString();
        int status = ToolProvider.findFirst("jdeps").orElseThrow().run(writer, writer, "-verbose:package", classes);
        assertThat(status).as("%s", output).isZero();
        return USED_PACKAGE
                .matcher(output.toString())
                .results()
                .map(used -> used.group(1))
                .distinct()
                .toList();
    }
}
