package io.balsa.simulation;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static io.balsa.testrules.PackageOrder.layered;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Which modules the simulation may use. See ARCHITECTURE.md. */
@AnalyzeClasses(
        packages = "io.balsa",
        importOptions = {ImportOption.DoNotIncludeTests.class, SimulationArchitectureTest.HandWritten.class})
class SimulationArchitectureTest {
    /** Leaves out generated code and the tests of other modules, which take half of ArchUnit's time. */
    static final class HandWritten implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar") && !location.contains("/proto/");
        }
    }

    /** So that an application that tests its own state machine needs neither locks nor a server. */
    @ArchTest
    static final ArchRule SIMULATION_STANDS_ON_RAFT_AND_STATE_MACHINE = noClasses()
            .that()
            .resideInAPackage("io.balsa.simulation..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.balsa.lock..", "io.balsa.discovery..", "io.balsa.cap..", "io.balsa.server..", "io.netty..");

    @ArchTest
    static final ArchRule NO_ARROW_RUNS_UPWARD = noClasses()
            .that()
            .resideInAnyPackage("io.balsa.raft..", "io.balsa.statemachine..", "io.balsa.lock..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.balsa.simulation..");

    @ArchTest
    static final ArchRule THE_INTERNALS_ARE_LAYERED = layered(
            "io.balsa.simulation.internal",
            ".history",
            ".state",
            ".world",
            ".machines",
            ".checkers",
            ".workloads",
            ".cluster",
            ".scenarios");

    /** Releases keep the settings and the interfaces of workloads in one package with the entry points. */
    @ArchTest
    static final ArchRule THE_INTERNALS_KNOW_NO_ENTRY_POINT = noClasses()
            .that()
            .resideInAPackage("io.balsa.simulation.internal..")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(Simulator.class, SeedSeries.class, SimulationResult.class);

    /** The options name the default workload. */
    @ArchTest
    static final ArchRule ONLY_CLUSTERS_KNOW_THE_OPTIONS = noClasses()
            .that()
            .resideInAPackage("io.balsa.simulation.internal..")
            .and()
            .resideOutsideOfPackages("..cluster", "..scenarios")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(SimulationOptions.class);

    /** Histories may come from other systems, so checking them needs nothing else of Balsa. */
    @ArchTest
    static final ArchRule HISTORIES_KNOW_NOTHING_OF_RAFT = classes()
            .that()
            .resideInAPackage("io.balsa.simulation..history")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", "com.fasterxml.jackson.core..", "io.balsa.simulation..history");
}
