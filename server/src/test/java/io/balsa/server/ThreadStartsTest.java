package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Lists each class that starts a thread or creates a pool of the JDK. All others use {@code
 * io.balsa.raft.internal.platform.pools}.
 */
@Tag("slow")
class ThreadStartsTest {
    /** They start their thread with their node or client, whose start then fails. */
    private static final Set<String> AT_THE_START =
            Set.of("AuditLog", "GossipDriver", "OwnClient", "ProcessHold", "Watchdog");

    /** A failed start is retried, or a thread that exists does the work. */
    private static final Set<String> RETRIED = Set.of(
            "CallbackLoop",
            "CallbackPool",
            "CatalogDriver",
            "OutputQueue",
            "StateThreads",
            "ThreadTimer",
            "WorkerThread");

    /** A verification fails, since commands would wait for its digest. A trial is skipped, as on a full heap. */
    private static final Set<String> REPORTED = Set.of("DigestRun", "ReadBack");

    private static final Set<String> POOLS = Stream.of(
                    ThreadPoolExecutor.class, ScheduledThreadPoolExecutor.class, ForkJoinPool.class)
            .map(Class::getName)
            .collect(Collectors.toSet());

    @Test
    void noOtherClassCanLoseWorkToAThreadThatDoesNotStart() {
        Stream<String> starting = new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .withImportOption(location -> !location.contains("/proto/") && !location.contains("/pools/"))
                        .importPackages(
                                "io.balsa.raft",
                                "io.balsa.typed",
                                "io.balsa.statemachine",
                                "io.balsa.backends",
                                "io.balsa.lock",
                                "io.balsa.discovery",
                                "io.balsa.cap",
                                "io.balsa.transaction",
                                "io.balsa.spring",
                                "io.balsa.server.http",
                                "io.balsa.server.node")
                        .stream()
                        .filter(type -> type.getAccessesFromSelf().stream().anyMatch(ThreadStartsTest::starts))
                        .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""));
        assertThat(starting.distinct())
                .containsExactlyInAnyOrderElementsOf(Stream.of(AT_THE_START, RETRIED, REPORTED)
                        .flatMap(Set::stream)
                        .toList());
    }

    /** By name, since the superclasses of Netty's threads are not imported. */
    private static boolean isThread(JavaClass type) {
        return type.getClassHierarchy().stream()
                .map(JavaClass::getName)
                .anyMatch(name -> name.matches("(java|io.netty)\\..*Thread"));
    }

    private static boolean starts(JavaAccess<?> access) {
        JavaClass owner = access.getTargetOwner();
        return (access.getName().equals("start") && isThread(owner))
                || (access.getName().equals("<init>") && POOLS.contains(owner.getName()))
                || owner.isEquivalentTo(Executors.class);
    }
}
