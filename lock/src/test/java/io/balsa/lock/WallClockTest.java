package io.balsa.lock;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.balsa.raft.internal.port.SystemClock;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Consensus, the state machine, sessions and locks never use the wall clock, so a jump of it causes no election and no expiry.
 * They use {@link SystemClock} or the timestamps of log entries. Only {@code SystemClock} reads the wall clock, to detect
 * suspensions of the machine and to tell people the time of day, {@code CertificateDates}, since certificates have dates, and
 * {@code RequestSpans}, since spans have times.
 */
class WallClockTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(new LockArchitectureTest.OnlyWhatIsWritten())
            .importPackages("io.balsa.raft", "io.balsa.statemachine", "io.balsa.lock");

    /** These classes only wait for events in this process, and measure no lease. */
    private static final Set<String> THOSE_THAT_ONLY_WAIT = Set.of(
            "NodeTasks", "Futures", "SessionThreads", "ThreadBoundLock", "FenceLock", "ConsulQueue", "ConsulCleaner");

    @Test
    @Tag("case-10")
    void nothingReadsTheWallClock() {
        noClasses()
                .that(not(equivalentTo(SystemClock.class)))
                .and()
                .doNotHaveSimpleName("CertificateDates")
                .and()
                .doNotHaveSimpleName("RequestSpans")
                .and()
                // It picks the first index of a restored group, and is safe with a wrong clock.
                .doNotHaveSimpleName("GenerationStart")
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethodWhere(target(nameMatching("now|instant|systemUTC|systemDefaultZone|currentTime")))
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching("java\\.util\\.(Date|Calendar|Timer|TimerTask)|java\\.time\\.(Clock|InstantSource)")
                .check(CLASSES);
    }

    /** Where people read the time of day, and nothing is decided by it. */
    private static final Set<String> THOSE_THAT_SHOW_THE_TIME_OF_DAY =
            Set.of("LeaderHistory", "AuditLog", "BackupTransfer");

    @Test
    void onlyWhatPeopleReadHasTheTimeOfDay() {
        noClasses()
                .that(not(describe(
                        "show the time of day",
                        type -> THOSE_THAT_SHOW_THE_TIME_OF_DAY.contains(type.getSimpleName()))))
                .should()
                .accessTargetWhere(
                        target(nameMatching("timeOfDay")).and(target(owner(equivalentTo(SystemClock.class)))))
                .check(CLASSES);
    }

    /** {@link System#nanoTime} does not count suspensions of the machine, but all other machines do. */
    @Test
    @Tag("case-68")
    void whatKnowsOfLeasesGoesByTheClockThatCountsSuspensions() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.balsa.lock..",
                        "io.balsa.statemachine.session..",
                        "io.balsa.statemachine.internal.client..",
                        "io.balsa.raft.internal.node..")
                .and(not(describe(
                        "only wait",
                        type -> THOSE_THAT_ONLY_WAIT.contains(type.getSimpleName())
                                || type.getEnclosingClass()
                                        .filter(outer -> THOSE_THAT_ONLY_WAIT.contains(outer.getSimpleName()))
                                        .isPresent())))
                .should()
                .accessTargetWhere(target(nameMatching("nanoTime")).and(target(owner(equivalentTo(System.class)))))
                .check(CLASSES);
    }
}
