package io.balsa.cap;

import static com.tngtech.archunit.base.DescribedPredicate.or;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.balsa.raft.core.NodeId;
import java.time.Duration;

/** Which way the arrows point in this module (ARCHITECTURE.md). */
@AnalyzeClasses(
        packages = "io.balsa.cap",
        importOptions = {ImportOption.DoNotIncludeTests.class, CapArchitectureTest.DoNotIncludeTestJars.class})
class CapArchitectureTest {
    /** The tests of the modules below, as this module's tests have them. */
    static final class DoNotIncludeTestJars implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar");
        }
    }

    /** So that detectors and maps run in simulated time. */
    @ArchTest
    static final ArchRule CORES_ARE_PURE = classes()
            .that()
            .resideInAnyPackage("io.balsa.cap..detection", "io.balsa.cap..gossip.core")
            .should()
            .onlyDependOnClassesThat(or(
                    resideInAnyPackage(
                            "io.balsa.cap..detection",
                            "io.balsa.cap..gossip.core",
                            "java.lang",
                            "java.lang.invoke",
                            "java.lang.runtime",
                            "java.nio",
                            "java.nio.charset",
                            "java.util",
                            "java.util.function",
                            "java.util.stream"),
                    equivalentTo(Duration.class),
                    equivalentTo(NodeId.class)));

    @ArchTest
    static final ArchRule CORES_ASK_THE_SYSTEM_NOTHING = noClasses()
            .that()
            .resideInAnyPackage("io.balsa.cap..detection", "io.balsa.cap..gossip.core")
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(Math.class, "random");

    @ArchTest
    static final ArchRule PARTS_DO_NOT_KNOW_THE_MANAGER = noClasses()
            .that()
            .resideInAnyPackage("io.balsa.cap..detection", "io.balsa.cap..availability", "io.balsa.cap..gossip..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.balsa.cap");
}
