package io.balsa.simulation;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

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

    /** Histories may come from other systems, so checking them needs nothing else of Balsa. */
    @ArchTest
    static final ArchRule HISTORIES_KNOW_NOTHING_OF_RAFT = classes()
            .that()
            .resideInAPackage("io.balsa.simulation.history..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", "com.fasterxml.jackson.core..", "io.balsa.simulation.history..");
}
