package io.balsa.raft.internal.platform.pools;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(TestTimeouts.TEST_SECONDS)
class ContextLoadersTest {
    private final ClassLoader balsa = ContextLoaders.class.getClassLoader();
    private final ClassLoader shop = new ClassLoader(balsa) {};
    private final ClassLoader billing = new ClassLoader(balsa) {};

    @AutoClose
    private final ThreadTimer timer = new ThreadTimer("shared-timer");

    @AutoClose
    private final ApplicationThreads pool = new ApplicationThreads("shared", 1);

    @Test
    void aSharedThreadRunsEachTaskWithTheLoaderOfItsApplication() throws Exception {
        for (Executor shared : List.<Executor>of(
                pool, task -> timer.schedule(0, task), task -> ApplicationThreads.schedule(Duration.ZERO, task))) {
            for (ClassLoader application : List.of(shop, billing, balsa)) {
                assertThat(loaderOfTask(shared, application)).isSameAs(application);
            }
        }
    }

    @Test
    void aLoaderThatLacksBalsaIsNotPassedOn() throws Exception {
        assertThat(loaderOfTask(pool, ClassLoader.getPlatformClassLoader())).isSameAs(balsa);
        assertThat(loaderOfTask(pool, null)).isSameAs(balsa);
    }

    private static ClassLoader loaderOfTask(Executor executor, ClassLoader submitters) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(submitters);
        try {
            return CompletableFuture.supplyAsync(() -> Thread.currentThread().getContextClassLoader(), executor)
                    .get();
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
