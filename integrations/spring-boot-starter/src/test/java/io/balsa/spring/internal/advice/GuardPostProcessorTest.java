package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.spring.BalsaLock;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.TestApplications;
import io.balsa.spring.internal.startup.StartFailure;
import jakarta.annotation.PostConstruct;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.Lifecycle;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.ConnectableFlux;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The start of an application fails with a message if an annotation can't have an effect. */
class GuardPostProcessorTest {
    private final LockGuardedMethods methods = new LockGuardedMethods(new DefaultListableBeanFactory());

    private void process(Object bean) {
        GuardPostProcessor<LockGuard> processor = new GuardPostProcessor<>(
                "@BalsaLock",
                methods,
                new LockInterceptor(
                        methods,
                        () -> null,
                        () -> null,
                        new AdviceProperties(null, false, true, Duration.ofSeconds(10))),
                guard -> {},
                new AdviceProperties(null, false, true, Duration.ofSeconds(10)),
                0);
        processor.setBeanFactory(new DefaultListableBeanFactory());
        processor.postProcessAfterInitialization(bean, "bean");
    }

    static class Reloading {
        @PostConstruct
        @Scheduled(fixedDelay = 1000)
        @BalsaLock("a")
        void reload() {}
    }

    static class Initializing implements InitializingBean {
        @Override
        @BalsaLock("a")
        public void afterPropertiesSet() {}
    }

    static class Disposable implements DisposableBean {
        @Override
        @BalsaLock("a")
        public void destroy() {}
    }

    @Test
    void rejectsLifecycleCallbacks() {
        for (Object bean : List.of(new Reloading(), new Initializing(), new Disposable())) {
            assertThatThrownBy(() -> process(bean))
                    .isInstanceOf(StartFailure.class)
                    .hasMessageContainingAll("runs without @BalsaLock", "ApplicationReadyEvent");
        }
        TestApplications.single()
                .withBean("bean", MonoWork.class, MonoWork::new, definition -> definition.setInitMethodName("locked"))
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining("MonoWork.locked runs without"));
    }

    static class LikeCacheable {
        @BalsaLock("'order-' + #id")
        void locked(long id) {}
    }

    static class HoldWithoutUnit {
        @BalsaLock(value = "a", holdAtMost = "60")
        void locked() {}
    }

    static class WaitWithoutUnit {
        @BalsaLock(value = "a", waitAtMost = "60")
        void locked() {}
    }

    static class TtlWithoutUnit {
        @BalsaLock(value = "a", ttl = "+60")
        void locked() {}
    }

    static class NoWait {
        @BalsaLock(value = "a", waitAtMost = "0", ttl = "PT1M", holdAtMost = "60ms")
        void locked() {}
    }

    @Test
    void rejectsALiteralVariableAndATimeWithoutAUnit() {
        assertThatThrownBy(() -> process(new LikeCacheable()))
                .isInstanceOf(StartFailure.class)
                .hasMessageContaining("write \"#{'order-' + #id}\"");
        for (Object bean : List.of(new HoldWithoutUnit(), new WaitWithoutUnit(), new TtlWithoutUnit())) {
            assertThatThrownBy(() -> process(bean))
                    .isInstanceOf(StartFailure.class)
                    .hasMessageContainingAll("has no unit", "60s for seconds");
        }
        assertThat(methods.of(NoWait.class).values())
                .extracting(guard -> guard.times().maxWait())
                .containsExactly(Duration.ZERO);
    }

    static class Private {
        @BalsaLock("a")
        @SuppressWarnings("UnusedMethod")
        private void locked() {}
    }

    static class Final {
        @BalsaLock("a")
        final void locked() {}
    }

    static final class FinalClass {
        @BalsaLock("a")
        void locked() {}
    }

    static class UnknownParameter {
        @BalsaLock("a-#{#id}")
        void locked(long number) {}
    }

    static class SkippedResult {
        @BalsaLock(value = "a", ifHeld = BalsaLock.IfHeld.SKIP)
        int locked() {
            return 1;
        }
    }

    static class WrongDuration {
        @BalsaLock(value = "a", ttl = "soon")
        void locked() {}
    }

    static class LaterWork {
        @BalsaLock("a")
        Future<String> locked() {
            return null;
        }
    }

    static class MonoWork {
        @BalsaLock("a")
        Mono<String> locked() {
            return Mono.empty();
        }
    }

    static class FluxWork {
        @BalsaLock("a")
        Flux<String> locked() {
            return Flux.empty();
        }
    }

    static class NestedWork {
        @BalsaLock("a")
        Mono<Optional<Flux<String>>> locked() {
            return Mono.empty();
        }
    }

    static class HotWork {
        @BalsaLock("a")
        ConnectableFlux<String> locked() {
            return Flux.<String>empty().publish();
        }
    }

    static class ManyFutures {
        @BalsaLock("a")
        List<CompletableFuture<String>> locked() {
            return List.of();
        }
    }

    static class OneFuture {
        @BalsaLock("a")
        CompletableFuture<List<String>> locked() {
            return null;
        }
    }

    static class StreamWork {
        @BalsaLock("a")
        IntStream locked() {
            return IntStream.empty();
        }
    }

    static class CallableWork {
        @BalsaLock("a")
        Callable<String> locked() {
            return () -> "";
        }
    }

    @LeaderOnly("a")
    static class ScheduledResult {
        @Scheduled(fixedDelay = 1)
        int purge() {
            return 1;
        }
    }

    static class NoName {
        @LeaderOnly
        void run() {}
    }

    @LeaderOnly
    static class Poller implements Lifecycle {
        @Override
        public void start() {}

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return false;
        }
    }

    static class Counter {
        @LeaderOnly
        int count() {
            return 1;
        }
    }

    @Test
    void refusesMethodsThatSpringCanNotOverride() {
        assertThatThrownBy(() -> process(new Private()))
                .isInstanceOf(StartFailure.class)
                .hasMessage("@BalsaLock can't have an effect at Private.locked, since it is private.");
        assertThatThrownBy(() -> process(new Final())).hasMessageContaining("since it is final");
        assertThatThrownBy(() -> process(new FinalClass())).hasMessageContaining("since its class is final");
    }

    @Test
    void refusesInvalidAnnotations() {
        assertThatThrownBy(() -> process(new UnknownParameter()))
                .hasMessageContaining(
                        "UnknownParameter.locked is wrong: #id is not a parameter; the parameters are [number]");
        assertThatThrownBy(() -> process(new SkippedResult())).hasMessageContaining("returns nothing or an Optional");
        assertThatThrownBy(() -> process(new WrongDuration()))
                .hasMessageContaining("ttl is not a duration such as 10s: 'soon'");
        assertThatThrownBy(() -> process(new LaterWork()))
                .hasMessageContaining("goes on after it has returned a Future");
    }

    /** The lock would be released before the work begins. */
    @Test
    void refusesResultsWhoseWorkTheLockCanNotFollow() {
        process(new OneFuture());
        process(new MonoWork());
        process(new FluxWork());
        for (Object bean :
                List.of(new NestedWork(), new HotWork(), new ManyFutures(), new StreamWork(), new CallableWork())) {
            assertThatThrownBy(() -> process(bean))
                    .isInstanceOf(StartFailure.class)
                    .hasMessageContaining("goes on after it has returned");
        }
    }

    @Test
    void refusesScheduledMethodsThatWouldRunOnAllInstances() {
        LeaderGuardedMethods leaders = new LeaderGuardedMethods(new DefaultListableBeanFactory());
        assertThatThrownBy(() -> leaders.of(ScheduledResult.class))
                .isInstanceOf(StartFailure.class)
                .hasMessageContaining("ScheduledResult.purge");
    }

    /** Two applications without a name would share one leader. */
    @Test
    void refusesAnElectionWithoutAName() {
        StandardEnvironment environment = new StandardEnvironment();
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.addEmbeddedValueResolver(environment::resolvePlaceholders);
        assertThatThrownBy(() -> new LeaderGuardedMethods(beans).of(NoName.class))
                .isInstanceOf(StartFailure.class)
                .hasMessageContaining("NoName.run")
                .hasMessageContaining("spring.application.name");

        environment
                .getPropertySources()
                .addFirst(new MapPropertySource("a", Map.of("spring.application.name", "shop")));
        assertThat(new LeaderGuardedMethods(beans).of(NoName.class).values())
                .extracting(LeaderGuard::election)
                .containsExactly("shop-leader");
    }

    /** Otherwise all calls fail for a while after an instance has died. */
    @Test
    void aCallWaitsForLongerThanALockOutlivesADeadInstance() throws NoSuchMethodException {
        Duration ttl = DurationStyle.detectAndParse(
                (String) BalsaLock.class.getMethod("ttl").getDefaultValue());
        Duration wait = DurationStyle.detectAndParse(
                (String) BalsaLock.class.getMethod("waitAtMost").getDefaultValue());
        assertThat(wait).isGreaterThan(ttl);
    }

    @Test
    void refusesLeaderOnlyWhereOtherInstancesNeedTheMethod() {
        LeaderGuardedMethods leaders = new LeaderGuardedMethods(new DefaultListableBeanFactory());
        assertThatThrownBy(() -> leaders.of(Poller.class)).hasMessageContaining("Spring starts and stops that");
        assertThatThrownBy(() -> leaders.of(Counter.class))
                .hasMessageContaining("Counter.count, since the method returns a result");
    }
}
