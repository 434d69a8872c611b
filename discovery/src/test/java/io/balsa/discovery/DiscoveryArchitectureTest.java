package io.balsa.discovery;

import static com.tngtech.archunit.base.DescribedPredicate.or;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.raft.internal.port.NettyVersions;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.ReadConsistency;
import java.util.stream.Stream;

/** The allowed dependencies of service discovery, see ARCHITECTURE.md. */
@AnalyzeClasses(
        packages = "io.balsa.discovery",
        importOptions = {ImportOption.DoNotIncludeTests.class, DiscoveryArchitectureTest.DoNotIncludeTestJars.class})
class DiscoveryArchitectureTest {
    /** The tests of the modules below, as this module's tests have them. */
    static final class DoNotIncludeTestJars implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar");
        }
    }

    /** An application that embeds only Balsa's own registry needs no client of another one. */
    @ArchTest
    static final ArchRule DISCOVERY_KNOWS_SESSIONS_ONLY =
            onlyKnow("io.balsa.discovery", "com.fasterxml.jackson.core..", "io.balsa.raft.internal.platform.files");

    @ArchTest
    static final ArchRule BACKENDS_KNOW_NO_CLIENT =
            onlyKnow("io.balsa.discovery.backend..", "com.fasterxml.jackson.core..");

    @ArchTest
    static final ArchRule REDIS_KNOWS_ITS_CLIENT = onlyKnow(
            "io.balsa.discovery.redis..",
            "io.balsa.backends.internal.base",
            "io.balsa.backends.internal.redis",
            "io.lettuce..");

    @ArchTest
    static final ArchRule CONSUL_KNOWS_ITS_CLIENT = onlyKnow(
            "io.balsa.discovery.consul..",
            "io.balsa.backends.internal.base",
            "io.balsa.backends.internal.consul",
            "org.kiwiproject.consul..",
            "okhttp3..",
            "com.fasterxml.jackson.core..");

    @ArchTest
    static final ArchRule ZOOKEEPER_KNOWS_ITS_CLIENT = onlyKnow(
            "io.balsa.discovery.zookeeper..",
            "io.balsa.backends.internal.base",
            "io.balsa.backends.internal.zookeeper",
            "org.apache.curator..",
            "org.apache.zookeeper..",
            "com.fasterxml.jackson..");

    private static ArchRule onlyKnow(String module, String... others) {
        String[] allowed = Stream.concat(
                        Stream.of(others),
                        Stream.of(
                                module,
                                "java..",
                                "io.balsa.raft.internal.base.logging",
                                "io.balsa.raft.internal.platform.pools",
                                "io.balsa.discovery",
                                "io.balsa.discovery.backend..",
                                "io.balsa.statemachine.session..",
                                "io.balsa.statemachine.internal.services",
                                "io.balsa.raft.client",
                                "io.balsa.raft.internal.client.."))
                .toArray(String[]::new);
        return classes()
                .that()
                .resideInAPackage(module)
                .should()
                .onlyDependOnClassesThat(or(
                        resideInAnyPackage(allowed),
                        equivalentTo(Backoff.class),
                        equivalentTo(Clock.class),
                        equivalentTo(NettyVersions.class),
                        equivalentTo(SystemClock.class),
                        equivalentTo(ReadConsistency.class)));
    }
}
