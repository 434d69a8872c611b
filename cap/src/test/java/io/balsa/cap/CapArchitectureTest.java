package io.balsa.cap;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.base.DescribedPredicate.or;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.balsa.cap.gossip.GossipNode;
import io.balsa.cap.internal.client.CapRequester;
import io.balsa.cap.internal.gossip.GossipDriver;
import io.balsa.cap.internal.manager.ModeDriver;
import io.balsa.cap.internal.manager.WatchedNode;
import io.balsa.raft.core.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/** Which way the arrows point in this module (ARCHITECTURE.md). */
@AnalyzeClasses(
        packages = "io.balsa.cap",
        importOptions = {ImportOption.DoNotIncludeTests.class, CapArchitectureTest.DoNotIncludeTestJars.class})
class CapArchitectureTest {
    private static final String INTERNAL = "io.balsa.cap.internal.";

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
            .resideInAnyPackage(
                    "io.balsa.cap",
                    INTERNAL + "options",
                    INTERNAL + "protocol",
                    INTERNAL + "manager",
                    INTERNAL + "session",
                    INTERNAL + "client",
                    INTERNAL + "service");

    @ArchTest
    static final ArchRule OPTIONS_USE_NO_OTHER_ENGINE = usesOnly("options");

    @ArchTest
    static final ArchRule THE_PROTOCOL_USES_ITS_MESSAGES = usesOnly("protocol", "proto");

    @ArchTest
    static final ArchRule THE_CLIENT_USES_NOTHING_OF_A_NODE = usesOnly("client", "protocol", "proto");

    @ArchTest
    static final ArchRule THE_MANAGER_KNOWS_NO_REQUESTS = usesOnly("manager", "options", "detection", "gossip");

    @ArchTest
    static final ArchRule SESSIONS_ASK_THE_MANAGER = usesOnly("session", "manager", "availability");

    @ArchTest
    static void anEngineDoesNotUseItsFront(JavaClasses classes) {
        Map.of(
                        CapRequester.class, CapClient.class,
                        GossipDriver.class, GossipNode.class,
                        ModeDriver.class, CapManager.class,
                        WatchedNode.class, EmbeddedCapNode.class)
                .forEach((engine, front) -> noClasses()
                        .that(belongToAnyOf(engine))
                        .should()
                        .dependOnClassesThat(belongToAnyOf(front))
                        .check(classes));
    }

    private static ArchRule usesOnly(String user, String... used) {
        String[] allowed = Stream.concat(Stream.of(user), Stream.of(used))
                .map(name -> INTERNAL + name)
                .toArray(String[]::new);
        return noClasses()
                .that()
                .resideInAPackage(INTERNAL + user)
                .should()
                .dependOnClassesThat(resideInAnyPackage(INTERNAL + ".").and(not(resideInAnyPackage(allowed))));
    }
}
