package io.balsa.statemachine;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static io.balsa.testrules.PackageOrder.layered;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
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
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An application that only opens sessions needs neither the storage of a server nor its libraries. The rule follows all
 * references, also those within {@code raft}.
 */
@AnalyzeClasses(
        packages = {"io.balsa.raft", "io.balsa.statemachine"},
        importOptions = {ImportOption.DoNotIncludeTests.class, NoGeneratedCode.class})
class ClientArchitectureTest {
    /** One search from all classes of the client. ArchUnit's rule for transitive dependencies would repeat it for each of them. */
    @ArchTest
    static void aClientNeedsNoStorageAndNoNode(JavaClasses classes) {
        Predicate<JavaClass> isOfServer = resideInAnyPackage(
                "io.balsa.raft..storage..",
                "io.balsa.raft..node..",
                "io.balsa.raft.internal.assembly..",
                "io.balsa.statemachine..node..",
                "io.balsa.statemachine.internal.assembly",
                "io.balsa.statemachine.internal.local",
                "net.openhft..",
                "org.agrona..");
        Map<JavaClass, String> paths = new HashMap<>();
        classes.that(resideInAnyPackage("io.balsa.statemachine.session", "io.balsa.statemachine.internal.client.."))
                .forEach(type -> paths.put(type, type.getName()));
        assertThat(paths).isNotEmpty();
        Queue<JavaClass> pending = new ArrayDeque<>(paths.keySet());
        while (!pending.isEmpty()) {
            JavaClass type = pending.remove();
            assertThat(isOfServer.test(type)).as(paths.get(type)).isFalse();
            for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                JavaClass target = dependency.getTargetClass().getBaseComponentType();
                if (!paths.containsKey(target)) {
                    paths.put(target, paths.get(type) + " -> " + target.getName());
                    pending.add(target);
                }
            }
        }
    }

    @ArchTest
    static final ArchRule THE_CLIENT_IS_LAYERED =
            layered("io.balsa.statemachine.internal.client", ".wire", ".engine", ".reads", ".parked", ".features", "");

    /** The loop owns the state of a client. ArchUnit does not see synchronized blocks, so this reads the sources. */
    @ArchTest
    static void nothingIsSynchronized(JavaClasses unused) throws IOException {
        for (String sources : List.of(
                "src/main/java/io/balsa/statemachine/internal/client",
                "../raft/src/main/java/io/balsa/raft/internal/client/engine",
                "../raft/src/main/java/io/balsa/raft/internal/client/loop")) {
            try (Stream<Path> files = Files.walk(Path.of(sources))) {
                assertThat(files.filter(Files::isRegularFile)).isNotEmpty().allSatisfy(file -> assertThat(file)
                        .content(StandardCharsets.UTF_8)
                        .doesNotContain("synchronized"));
            }
        }
    }
}
