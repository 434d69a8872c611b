package io.balsa.statemachine;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * An application that only opens sessions needs neither the storage of a server nor its libraries. The rule follows all
 * references, also those within {@code raft}.
 */
@AnalyzeClasses(
        packages = {"io.balsa.raft", "io.balsa.statemachine"},
        importOptions = {ImportOption.DoNotIncludeTests.class, NoGeneratedCode.class})
class ClientArchitectureTest {
    @ArchTest
    static final ArchRule A_CLIENT_NEEDS_NO_STORAGE_AND_NO_NODE = noClasses()
            .that()
            .resideInAnyPackage("io.balsa.statemachine.session", "io.balsa.statemachine.client..")
            .should()
            .transitivelyDependOnClassesThat(JavaClass.Predicates.resideInAnyPackage(
                    "io.balsa.raft.storage..",
                    "io.balsa.raft.node..",
                    "io.balsa.raft.assembly..",
                    "io.balsa.statemachine.node..",
                    "net.openhft..",
                    "org.agrona.."));

    @ArchTest
    static final ArchRule FEATURES_KNOW_ONLY_THE_ENGINE = noClasses()
            .that()
            .resideInAPackage("io.balsa.statemachine.client.*..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.balsa.statemachine.client");

    @ArchTest
    static final ArchRule THE_ENGINE_KNOWS_NO_FEATURE = noClasses()
            .that()
            .resideInAnyPackage("..client.engine", "..client.wire")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("..client.features", "..client.parked");

    /** The loop owns the state of a client. ArchUnit does not see synchronized blocks, so this reads the sources. */
    @ArchTest
    static void nothingIsSynchronized(JavaClasses unused) throws IOException {
        for (String sources : List.of(
                "src/main/java/io/balsa/statemachine/client", "../raft/src/main/java/io/balsa/raft/client/engine")) {
            try (Stream<Path> files = Files.walk(Path.of(sources))) {
                assertThat(files.filter(Files::isRegularFile)).isNotEmpty().allSatisfy(file -> assertThat(file)
                        .content(StandardCharsets.UTF_8)
                        .doesNotContain("synchronized"));
            }
        }
    }
}
