package io.balsa.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.balsa.contracts.ContractSuite;
import io.balsa.contracts.DistributedLockContract;
import io.balsa.contracts.ServiceDiscoveryContract;
import io.balsa.contracts.TestedService;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.InstanceList;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.ServiceSelection;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** The suites find a service that breaks its promise. */
class WrongServicesTest {
    /** The failures of one test of a suite. */
    private static List<Throwable> failures(Class<? extends ContractSuite<?, ?>> suite, String test) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectMethod(suite, test))
                                .build(),
                        listener);
        assertThat(listener.getSummary().getTestsStartedCount()).isEqualTo(1);
        return listener.getSummary().getFailures().stream()
                .map(TestExecutionSummary.Failure::getException)
                .toList();
    }

    @Test
    void findsATokenThatDoesNotGrow() {
        assertThat(failures(OneToken.class, "excludesManyContendingClients"))
                .singleElement()
                .satisfies(
                        failure -> assertThat(failure).hasMessageContaining("tokens not larger than the one before"));
    }

    @Test
    void findsALockThatItsFormerHolderReleases() {
        assertThat(failures(OpenToAll.class, "aHolderThatStandsStillDoesNoHarmToTheNext"))
                .singleElement()
                .satisfies(failure -> assertThat(failure).hasMessageContaining("still held"));
    }

    @Test
    void findsARegistryThatTakesABrokenConnectionForTheEndOfAProcess() {
        assertThat(failures(EndsWithConnection.class, "staysRegisteredThroughAShortCut"))
                .singleElement()
                .satisfies(failure -> assertThat(failure).hasMessageContaining("REMOVED"));
    }

    @Test
    void findsAStrongReadOfAnEarlierState() {
        assertThat(failures(ReadsLate.class, "readsStronglyWhereItCan"))
                .singleElement()
                .satisfies(failure -> assertThat(failure).hasMessageContaining("[]"));
    }

    static class OneToken extends DistributedLockContract {
        @Override
        protected TestedService<DistributedLock, LockOptions> start(Path directory) {
            return new MemoryLocks() {
                @Override
                long nextToken() {
                    return 1;
                }
            };
        }
    }

    static class OpenToAll extends DistributedLockContract {
        @Override
        protected TestedService<DistributedLock, LockOptions> start(Path directory) {
            return new MemoryLocks() {
                @Override
                boolean mayRelease(String releasing, String holder) {
                    return true;
                }
            };
        }
    }

    static class EndsWithConnection extends ServiceDiscoveryContract {
        @Override
        protected TestedService<ServiceDiscovery, DiscoveryOptions> start(Path directory) {
            return new MemoryRegistry() {
                @Override
                public void cut(ServiceDiscovery client) {
                    Line line = lineOf(client);
                    line.ask(() -> removeAllOf(line)).join();
                    super.cut(client);
                }
            };
        }
    }

    static class ReadsLate extends ServiceDiscoveryContract {
        @Override
        protected TestedService<ServiceDiscovery, DiscoveryOptions> start(Path directory) {
            return new MemoryRegistry() {
                private InstanceList last = InstanceList.of(List.of(), 0);

                @Override
                InstanceList list(ServiceSelection selection) {
                    InstanceList before = last;
                    last = super.list(selection);
                    return before;
                }
            };
        }
    }
}
