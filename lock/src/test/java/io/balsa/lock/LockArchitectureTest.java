package io.balsa.lock;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.raft.internal.port.NettyVersions;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.port.Clock;
import io.balsa.statemachine.internal.client.SessionMachines;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import java.util.stream.Stream;

/** The allowed dependencies between the modules below the locks, see ARCHITECTURE.md. */
@AnalyzeClasses(
        packages = "io.balsa",
        importOptions = {ImportOption.DoNotIncludeTests.class, LockArchitectureTest.OnlyWhatIsWritten.class})
class LockArchitectureTest {
    /**
     * Leaves out the test classes of the modules below, and generated code. That is half of all classes, and they only use
     * Protobuf.
     */
    static final class OnlyWhatIsWritten implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar") && !location.contains("/proto/");
        }
    }

    /** Keeps the backends independent of each other and of the server's parts. */
    @ArchTest
    static final ArchRule LOCKS_KNOW_SESSIONS_AND_NOT_WHAT_IS_BELOW = onlyKnow(
            "io.balsa.lock",
            "io.balsa.lock.internal.observers",
            "io.balsa.lock.internal.partition",
            "io.balsa.statemachine.transaction");

    @ArchTest
    static final ArchRule PARTITIONS_KNOW_KEYS_AND_TRANSACTIONS =
            onlyKnow("io.balsa.lock.internal.partition", "io.balsa.statemachine.transaction");

    /**
     * An application with Balsa's own locks needs no client of another service, because only the package of that service uses it.
     */
    @ArchTest
    static final ArchRule LOCKS_OF_REDIS_KNOW_ITS_CLIENT = onlyKnow(
            "io.balsa.lock.redis..",
            "io.balsa.backends.internal.base",
            "io.balsa.backends.internal.redis",
            "io.lettuce..");

    @ArchTest
    static final ArchRule LOCKS_OF_ZOOKEEPER_KNOW_ITS_CLIENT = onlyKnow(
            "io.balsa.lock.zookeeper..",
            "io.balsa.backends.internal.base",
            "io.balsa.backends.internal.zookeeper",
            "org.apache.curator..",
            "org.apache.zookeeper..");

    @ArchTest
    static final ArchRule LOCKS_OF_CONSUL_KNOW_ITS_CLIENT = onlyKnow(
            "io.balsa.lock.consul..",
            "io.balsa.backends.internal.base",
            "io.balsa.backends.internal.consul",
            "org.kiwiproject.consul..",
            "okhttp3..");

    @ArchTest
    static final ArchRule FENCES_KNOW_NO_SERVICE =
            onlyKnow("io.balsa.lock.fencing..", "java.sql..", "io.balsa.raft.internal.platform.files");

    /** All packages may also use the clock for leases. */
    private static ArchRule onlyKnow(String locks, String... others) {
        String[] allowed = Stream.concat(
                        Stream.of(others),
                        Stream.of(
                                locks,
                                "java..",
                                "io.balsa.raft.internal.base.logging",
                                "io.balsa.raft.internal.platform.pools",
                                "io.balsa.lock",
                                "io.balsa.lock.backend..",
                                "io.balsa.statemachine.session..",
                                "io.balsa.raft.client",
                                "io.balsa.raft.internal.client..",
                                "io.balsa.raft.internal.base.heap"))
                .toArray(String[]::new);
        return classes()
                .that()
                .resideInAPackage(locks)
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(allowed)
                        .or(equivalentTo(SessionMachines.class))
                        .or(equivalentTo(Backoff.class))
                        .or(equivalentTo(Clock.class))
                        .or(equivalentTo(DaemonThreads.class))
                        .or(equivalentTo(NettyVersions.class))
                        .or(equivalentTo(SystemClock.class)));
    }

    /** An application without database fences must run on a Java runtime without the module {@code java.sql}. */
    @ArchTest
    static final ArchRule ONLY_FENCES_KNOW_DATABASES = noClasses()
            .that()
            .resideInAPackage("io.balsa.lock..")
            .and()
            .resideOutsideOfPackage("io.balsa.lock.fencing..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.sql..", "javax.sql..");

    @ArchTest
    static final ArchRule NO_ARROW_RUNS_UPWARD = noClasses()
            .that()
            .resideInAnyPackage("io.balsa.raft..", "io.balsa.statemachine..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.balsa.lock..", "io.balsa.discovery..", "io.balsa.cap..", "io.balsa.server..");

    @ArchTest
    static final ArchRule RAFT_KNOWS_NO_STATE_MACHINE = noClasses()
            .that()
            .resideInAPackage("io.balsa.raft..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.balsa.statemachine..");

    /**
     * A client must not need the server's classes. Only the session's connector chooses the network. Both sides share the formats
     * and limits.
     */
    @ArchTest
    static final ArchRule SESSIONS_KNOW_NO_NODE = noClasses()
            .that()
            .resideInAnyPackage("io.balsa.statemachine.session..", "io.balsa.statemachine.internal.client..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                            "io.balsa.statemachine",
                            "io.balsa.statemachine..node..",
                            "io.balsa.statemachine.internal.machine",
                            "io.balsa.statemachine.internal.snapshot",
                            "io.balsa.statemachine.internal.state..",
                            "io.balsa.raft..node..",
                            "io.balsa.raft..core")
                    .and(not(equivalentTo(FormatVersions.class)))
                    .and(not(equivalentTo(StateLimit.class))));
}
