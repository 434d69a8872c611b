package io.balsa.statemachine;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static io.balsa.testrules.PackageOrder.layered;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.balsa.raft.internal.storage.backup.GenerationStart;
import io.balsa.statemachine.internal.access.Secrets;
import io.balsa.statemachine.internal.assembly.ConfiguredNodes;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.internal.machine.CoordinationMachineAccess;
import io.balsa.statemachine.internal.tracing.NodeTracingAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.node.NodeMetrics;
import io.balsa.statemachine.tracing.NodeTracing;
import java.io.PrintStream;
import java.time.Clock;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** The state machine is deterministic, since it uses only deterministic classes (case 26). */
@AnalyzeClasses(
        packages = "io.balsa.statemachine",
        importOptions = {ImportOption.DoNotIncludeTests.class, NoGeneratedCode.class})
class StateMachineArchitectureTest {
    private static final String ROOT = "io.balsa.statemachine";
    private static final String STATE = ROOT + ".internal.state";
    private static final String MACHINE = ROOT + ".internal.machine";
    private static final String SNAPSHOT = ROOT + ".internal.snapshot";

    @ArchTest
    static final ArchRule THE_INTERNAL_PACKAGES_HAVE_NO_CYCLE =
            slices().matching(ROOT + ".internal.(**)").should().beFreeOfCycles();

    /** Beside the classes that give access to an engine, only those that start nodes for others know a front. */
    @ArchTest
    static final ArchRule NO_ENGINE_KNOWS_ITS_FRONT = noClasses()
            .that()
            .resideInAPackage(ROOT + ".internal..")
            .and()
            .doNotBelongToAnyOf(
                    CoordinationMachineAccess.class,
                    CoordinationNodeAccess.class,
                    NodeTracingAccess.class,
                    ConfiguredNodes.class,
                    LocalCluster.class)
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(
                    CoordinationStateMachine.class, CoordinationNode.class, NodeMetrics.class, NodeTracing.class);

    @ArchTest
    static final ArchRule THE_SUBJECTS_ARE_LAYERED = layered(
            STATE,
            "",
            ".collections",
            ".time",
            ".tables",
            ".sessions",
            ".locks",
            ".keys",
            ".services",
            ".counters",
            ".users",
            ".transactions",
            ".twophase");

    @ArchTest
    static final ArchRule SUBJECTS_KNOW_NOTHING_OF_THE_WHOLE = noClasses()
            .that()
            .resideInAPackage(STATE + "..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(ROOT, MACHINE, SNAPSHOT);

    @ArchTest
    static final ArchRule ONLY_THE_STATE_MACHINE_KNOWS_THE_SUBJECTS = noClasses()
            .that()
            .resideOutsideOfPackages(ROOT, MACHINE, SNAPSHOT, STATE + "..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(STATE + ".*");

    @ArchTest
    static final ArchRule THE_STATE_DEPENDS_ON_CORE_AND_PORT_ONLY = classes()
            .that()
            .resideInAnyPackage(ROOT, MACHINE, SNAPSHOT, STATE + "..")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            ROOT,
                            STATE + "..",
                            MACHINE,
                            SNAPSHOT,
                            ROOT + ".internal.proto",
                            ROOT + "..access",
                            ROOT + ".internal.operation",
                            "io.balsa.raft..core",
                            "io.balsa.raft..port",
                            "io.balsa.raft.internal.port.storage",
                            "io.balsa.raft.internal.state.sessions",
                            "com.google.protobuf..",
                            "java.lang",
                            "java.lang.invoke",
                            "java.io",
                            "java.nio",
                            "java.nio.charset",
                            "java.security",
                            "java.util",
                            "java.util.function",
                            "java.util.stream",
                            "java.util.zip",
                            "java.lang.runtime")
                    // FormerState.beginning forwards to its pure function.
                    .or(type(GenerationStart.class))
                    .or(type(CompletableFuture.class)));

    @ArchTest
    static final ArchRule NO_SECRET_IS_MADE = noClasses()
            .that()
            .resideInAnyPackage(ROOT, MACHINE, SNAPSHOT, STATE + "..")
            .should()
            .dependOnClassesThat()
            .areAssignableTo(Secrets.class);

    @ArchTest
    static final ArchRule NO_CLOCK_RANDOM_OR_THREAD = noClasses()
            .that()
            .resideInAnyPackage(ROOT, MACHINE, SNAPSHOT, STATE + "..")
            .should()
            .dependOnClassesThat()
            .areAssignableTo(Thread.class)
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Random.class)
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(RandomGenerator.class)
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Clock.class)
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "identityHashCode", Object.class)
            .orShould()
            .callMethod(Math.class, "random");

    @ArchTest
    static final ArchRule NOTHING_IS_PRINTED = noClasses()
            .that()
            .resideInAnyPackage(ROOT, MACHINE, SNAPSHOT, STATE + "..")
            .should()
            .dependOnClassesThat()
            .areAssignableTo(PrintStream.class);
}
