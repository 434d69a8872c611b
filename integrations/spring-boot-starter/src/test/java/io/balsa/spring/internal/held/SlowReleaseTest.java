package io.balsa.spring.internal.held;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.HeldLocks;
import io.balsa.lock.LockLease;
import io.balsa.lock.NativeLock;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.NotedReactiveTransactions;
import io.balsa.spring.NotedTransactions;
import io.balsa.spring.OnBothKindsOfThread;
import io.balsa.spring.OneNodeTest;
import io.balsa.spring.TestApplications;
import io.balsa.spring.ThreadKinds;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.Locks;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** A transaction has committed, and the cluster does not respond to the release of its locks. */
@OnBothKindsOfThread
@Tag("slow")
class SlowReleaseTest extends OneNodeTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final CompletableFuture<Void> responds = new CompletableFuture<>();

    static class Guarded {
        @BalsaLock("a")
        public void blocking() {}

        @BalsaLock("#{#p0}")
        public Mono<Void> reactive(String key) {
            return Mono.empty();
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /** Commands keep their order, and a read may overtake them, as in a real session. */
    private Locks withSlowCommands(Locks locks) {
        CompletableFuture<?>[] last = {CompletableFuture.completedFuture(null)};
        return proxy(Locks.class, (_, method, arguments) -> {
            if (method.getName().equals("releaseAsync")) {
                last[0] = responds.thenCompose(_ -> locks.releaseAsync((LockId) arguments[0]));
                return last[0];
            }
            if (method.getName().equals("acquireAsync")) {
                last[0].join();
            }
            return method.invoke(locks, arguments);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"annotation", "withLock", "reactive"})
    void theCallReturnsAndItsSessionFindsTheLockFree(String guard) {
        DistributedLock locks = NativeLock.on(proxy(Session.class, (_, method, arguments) -> {
            Object result = method.invoke(observer, arguments);
            return result instanceof Locks plain ? withSlowCommands(plain) : result;
        }));
        TestApplications.plain()
                .withPropertyValues("balsa.mode=client", "balsa.nodes=" + node.clientAddress())
                .withBean(DistributedLock.class, () -> locks)
                .withBean(Guarded.class)
                .run(context -> {
                    Guarded guarded = context.getBean(Guarded.class);
                    TransactionTemplate transaction = new TransactionTemplate(new NotedTransactions(() -> true));
                    Runnable call = () -> {
                        switch (guard) {
                            case "annotation" -> transaction.executeWithoutResult(_ -> guarded.blocking());
                            case "withLock" -> transaction.execute(_ -> locks.withLock("a", HOUR, HeldLocks::token));
                            default ->
                                TransactionalOperator.create(new NotedReactiveTransactions(() -> true))
                                        .transactional(guarded.reactive("a").then(guarded.reactive("b")))
                                        .block();
                        }
                    };
                    CompletableFuture<Boolean> isLocked;
                    try (ExecutorService caller = ThreadKinds.executor()) {
                        try {
                            assertThat(CompletableFuture.runAsync(call, caller)).succeedsWithin(TestTimeouts.DEFAULT);
                            isLocked = locks.isLockedAsync("a");
                            assertThat(observer.locks().show("a").isHeld()).isTrue();
                        } finally {
                            responds.complete(null);
                        }
                    }
                    assertThat(isLocked.join()).isFalse();
                    assertThat(locks.tryAcquire("a", HOUR).map(LockLease::release))
                            .contains(true);
                    await().until(() -> observer.locks().list("").isEmpty());
                });
    }
}
