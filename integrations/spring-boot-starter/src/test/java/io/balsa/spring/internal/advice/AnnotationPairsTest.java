package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.Partition;
import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.LeadershipGainedEvent;
import io.balsa.spring.OneNodeTest;
import io.balsa.spring.Partitioned;
import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.HeldByThread;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.security.RolesAllowed;
import jakarta.validation.ConstraintViolationException;
import jakarta.validation.constraints.NotNull;
import java.lang.annotation.Annotation;
import java.lang.annotation.ElementType;
import java.lang.annotation.Target;
import java.lang.invoke.MethodHandles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.dynamic.loading.ClassLoadingStrategy;
import net.bytebuddy.implementation.SuperMethodCall;
import net.bytebuddy.matcher.ElementMatchers;
import org.aopalliance.intercept.MethodInvocation;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.expression.EvaluationContext;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.retry.RetryContext;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.retry.support.RetrySynchronizationManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.annotation.Secured;
import org.springframework.security.access.expression.method.DefaultMethodSecurityExpressionHandler;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.MethodValidationPostProcessor;

/** The manual's table: a generated bean per pair of annotations and per place. The pairs that work share one application. */
@Tag("slow")
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class AnnotationPairsTest extends OneNodeTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    enum Balsa {
        LOCK,
        LEADER,
        LEADER_ON_CLASS,
        PARTITIONED
    }

    enum Other {
        TRANSACTIONAL,
        ASYNC,
        SCHEDULED,
        CACHEABLE,
        CACHE_EVICT,
        RETRYABLE,
        PRE_AUTHORIZE,
        PRE_AUTHORIZE_WITHOUT_USER,
        SECURED,
        ROLES_ALLOWED,
        EVENT_LISTENER,
        TRANSACTIONAL_EVENT_LISTENER,
        VALIDATED,
        POST_CONSTRUCT,
        PRE_DESTROY,
        LAZY,
        PROTOTYPE,
        REQUEST_SCOPE,
        REFRESH_SCOPE,
        BALSA_LOCK,
        LEADER_ONLY
    }

    record Pair(Balsa balsa, Other other, ElementType place) {
        String name() {
            return balsa + "_" + other + "_" + place;
        }

        Annotation ours() {
            return switch (balsa) {
                case LOCK -> annotation(BalsaLock.class, Map.of("value", name(), "waitAtMost", "0s", "ttl", "2m"));
                case LEADER, LEADER_ON_CLASS -> annotation(LeaderOnly.class, Map.of());
                case PARTITIONED -> annotation(Partitioned.class, Map.of("name", name(), "count", "1"));
            };
        }

        Annotation theirs() {
            String isOwnEvent = "#root.args[0] == '" + name() + "'";
            return switch (other) {
                case TRANSACTIONAL -> annotation(Transactional.class, Map.of());
                case ASYNC -> annotation(Async.class, Map.of());
                case SCHEDULED -> annotation(Scheduled.class, Map.of("initialDelayString", "P1D"));
                case CACHEABLE -> annotation(Cacheable.class, Map.of("value", name()));
                case CACHE_EVICT -> annotation(CacheEvict.class, Map.of("value", name(), "allEntries", true));
                case RETRYABLE ->
                    annotation(Retryable.class, Map.of("backoff", annotation(Backoff.class, Map.of("delay", 1L))));
                case PRE_AUTHORIZE -> annotation(PreAuthorize.class, Map.of("value", "hasRole('ADMIN')"));
                case PRE_AUTHORIZE_WITHOUT_USER -> annotation(PreAuthorize.class, Map.of("value", "permitAll()"));
                case SECURED -> annotation(Secured.class, Map.of("value", "ROLE_ADMIN"));
                case ROLES_ALLOWED -> annotation(RolesAllowed.class, Map.of("value", "ADMIN"));
                case EVENT_LISTENER -> annotation(EventListener.class, Map.of("condition", isOwnEvent));
                case TRANSACTIONAL_EVENT_LISTENER ->
                    annotation(TransactionalEventListener.class, Map.of("condition", isOwnEvent));
                case VALIDATED -> annotation(Validated.class, Map.of());
                case POST_CONSTRUCT -> annotation(PostConstruct.class, Map.of());
                case PRE_DESTROY -> annotation(PreDestroy.class, Map.of());
                case LAZY -> annotation(Lazy.class, Map.of());
                case PROTOTYPE -> annotation(Scope.class, Map.of("value", "prototype"));
                case REQUEST_SCOPE ->
                    annotation(Scope.class, Map.of("value", "request", "proxyMode", ScopedProxyMode.TARGET_CLASS));
                case REFRESH_SCOPE -> annotation(RefreshScope.class, Map.of());
                case BALSA_LOCK -> annotation(BalsaLock.class, Map.of("value", name(), "ttl", "2m"));
                case LEADER_ONLY -> annotation(LeaderOnly.class, Map.of());
            };
        }

        boolean exists() {
            return switch (other) {
                case VALIDATED, LAZY, PROTOTYPE, REQUEST_SCOPE, REFRESH_SCOPE -> place == ElementType.TYPE;
                default ->
                    ours().annotationType() != theirs().annotationType()
                            && List.of(theirs().annotationType()
                                            .getAnnotation(Target.class)
                                            .value())
                                    .contains(place);
            };
        }

        boolean isCallback() {
            return other == Other.POST_CONSTRUCT || other == Other.PRE_DESTROY;
        }

        boolean needsUser() {
            return other == Other.PRE_AUTHORIZE || other == Other.SECURED || other == Other.ROLES_ALLOWED;
        }

        /** Why startup fails, or null. */
        String rejection() {
            if (balsa != Balsa.PARTITIONED) {
                return isCallback() && balsa != Balsa.LEADER_ON_CLASS
                        ? "when Spring calls it as a @PostConstruct"
                        : null;
            }
            return switch (other) {
                case SCHEDULED, POST_CONSTRUCT, PRE_DESTROY -> "no-arg method";
                case PROTOTYPE -> "not a singleton";
                default -> null;
            };
        }

        Class<?> generate() {
            List<Annotation> onClass = new ArrayList<>();
            List<Annotation> onMethod = new ArrayList<>();
            (balsa == Balsa.LEADER_ON_CLASS ? onClass : onMethod).add(ours());
            (place == ElementType.TYPE ? onClass : onMethod).add(theirs());
            String method =
                    balsa == Balsa.PARTITIONED ? "work" : isCallback() || other == Other.SCHEDULED ? "run" : "call";
            return new ByteBuddy()
                    .subclass(Subject.class)
                    .name(Subject.class.getPackageName() + "." + name())
                    .annotateType(onClass)
                    .method(ElementMatchers.named(method))
                    .intercept(SuperMethodCall.INSTANCE)
                    .annotateMethod(onMethod)
                    .make()
                    .load(Subject.class.getClassLoader(), ClassLoadingStrategy.UsingLookup.of(MethodHandles.lookup()))
                    .getLoaded();
        }
    }

    private static <A extends Annotation> A annotation(Class<A> type, Map<String, ?> attributes) {
        return MergedAnnotation.of(type, attributes).synthesize();
    }

    /** What a method has seen; in a transaction, after the commit. */
    record Run(String thread, List<String> held, boolean isCommitted, boolean isRetry) {}

    private static final Map<String, BlockingQueue<Run>> RUNS = new ConcurrentHashMap<>();

    private static BlockingQueue<Run> runs(String bean) {
        return RUNS.computeIfAbsent(bean, name -> new LinkedBlockingQueue<>());
    }

    private static Run nextRun(String bean) throws InterruptedException {
        return Objects.requireNonNull(runs(bean).poll(30, TimeUnit.SECONDS), "the method has not run");
    }

    public static class Subject {
        public void call(@NotNull String argument) {
            perform();
        }

        public void work(@NotNull Partition partition) {
            perform();
        }

        public void run() {
            perform();
        }

        private void perform() {
            RetryContext retry = RetrySynchronizationManager.getContext();
            if (retry != null && retry.getRetryCount() == 0) {
                throw new IllegalStateException("the first attempt");
            }
            if (!TransactionSynchronizationManager.isSynchronizationActive()) {
                note(false);
                return;
            }
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    note(true);
                }
            });
        }

        private void note(boolean isCommitted) {
            List<String> held = HeldByThread.all().stream()
                    .map(Held::lease)
                    .filter(LockLease::isValid)
                    .map(LockLease::key)
                    .toList();
            runs(getClass().getSimpleName())
                    .add(new Run(
                            Thread.currentThread().getName(),
                            held,
                            isCommitted,
                            RetrySynchronizationManager.getContext() != null));
        }
    }

    @EnableScheduling
    @EnableMethodSecurity(securedEnabled = true, jsr250Enabled = true)
    static class Checks {}

    @EnableAsync
    @EnableCaching
    @EnableRetry
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Features {
        final CountDownLatch elected = new CountDownLatch(1);

        @Bean
        static MethodValidationPostProcessor validation() {
            return new MethodValidationPostProcessor();
        }

        @Bean
        static org.springframework.cloud.context.scope.refresh.RefreshScope refreshScope() {
            return new org.springframework.cloud.context.scope.refresh.RefreshScope();
        }

        @Bean
        CacheManager caches() {
            return new ConcurrentMapCacheManager();
        }

        @Bean
        PlatformTransactionManager transactions() {
            return new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        }

        @EventListener(LeadershipGainedEvent.class)
        void elected() {
            elected.countDown();
        }
    }

    private static AnnotationConfigApplicationContext application;

    private static Stream<Pair> pairs() {
        return Stream.of(Balsa.values())
                .flatMap(balsa -> Stream.of(Other.values())
                        .flatMap(other -> Stream.of(ElementType.METHOD, ElementType.TYPE)
                                .map(place -> new Pair(balsa, other, place))))
                .filter(Pair::exists);
    }

    static Stream<Pair> guards() {
        return pairs().filter(pair -> pair.rejection() == null && pair.balsa != Balsa.PARTITIONED);
    }

    static Stream<Pair> workers() {
        return pairs().filter(pair -> pair.rejection() == null && pair.balsa == Balsa.PARTITIONED && !pair.needsUser());
    }

    static Stream<Pair> securedWorkers() {
        return pairs().filter(pair -> pair.balsa == Balsa.PARTITIONED && pair.needsUser());
    }

    static Stream<Pair> rejected() {
        return pairs().filter(pair -> pair.rejection() != null);
    }

    private static AnnotationConfigApplicationContext start(Stream<Pair> pairs, Class<?>... others) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(
                        "spring.application.name=shop",
                        "balsa.mode=client",
                        "balsa.nodes=" + node.clientAddress(),
                        "balsa.wait-for-cluster=1m",
                        "balsa.leadership.ttl=2m",
                        "balsa.session.ttl=2m")
                .applyTo(context);
        context.getBeanFactory().registerScope("request", new SimpleThreadScope());
        pairs.forEach(pair -> context.registerBean(pair.name(), pair.generate()));
        context.register(others);
        context.register(BalsaAutoConfiguration.class);
        context.refresh();
        return context;
    }

    @BeforeAll
    @Timeout(120)
    static void startApplication(CapturedOutput log) throws InterruptedException {
        application = start(Stream.concat(guards(), workers()), Checks.class, Features.class);
        application.getBean(Features.class).elected.await();
        assertThat(log).contains("PARTITIONED_REQUEST_SCOPE_TYPE.work has the scope 'request'");
    }

    @AfterAll
    static void stop() {
        SecurityContextHolder.clearContext();
        application.close();
    }

    @ParameterizedTest
    @MethodSource("guards")
    void bothAnnotationsApply(Pair pair) throws InterruptedException {
        call(pair);

        Run run = nextRun(pair.name());
        List<String> held = new ArrayList<>();
        if ((pair.balsa == Balsa.LOCK || pair.other == Other.BALSA_LOCK) && !pair.isCallback()) {
            held.add(pair.name());
        }
        if ((pair.balsa != Balsa.LOCK || pair.other == Other.LEADER_ONLY) && !pair.isCallback()) {
            held.add("shop-leader");
        }
        assertThat(run.held).isEqualTo(held);
        assertThat(run.thread.equals(Thread.currentThread().getName())).isEqualTo(pair.other != Other.ASYNC);
        assertThat(run.isCommitted).isEqualTo(pair.other == Other.TRANSACTIONAL);
        assertThat(run.isRetry).isEqualTo(pair.other == Other.RETRYABLE);
        assertThat(runs(pair.name())).isEmpty();
    }

    /** Makes the method run once, and checks the other annotation's effect on callers. */
    private static void call(Pair pair) {
        Subject bean = application.getBean(pair.name(), Subject.class);
        switch (pair.other) {
            case SCHEDULED ->
                application.getBean(ScheduledTaskHolder.class).getScheduledTasks().stream()
                        .filter(task -> task.toString().contains(pair.name()))
                        .forEach(task -> task.getTask().getRunnable().run());
            case CACHEABLE -> List.of("same", "same").forEach(bean::call);
            case CACHE_EVICT -> {
                Cache cache = filledCache(pair);
                bean.call("");
                assertThat(cache.get("key")).isNull();
            }
            case PRE_AUTHORIZE, SECURED, ROLES_ALLOWED -> {
                logIn("ROLE_GUEST");
                LockLease busy = application.getBean(DistributedLock.class).acquire(pair.name(), LONG);
                assertThatThrownBy(() -> bean.call("")).isInstanceOf(AccessDeniedException.class);
                busy.close();
                logIn("ROLE_ADMIN");
                bean.call("");
            }
            case EVENT_LISTENER -> application.publishEvent(pair.name());
            case TRANSACTIONAL_EVENT_LISTENER ->
                new TransactionTemplate(application.getBean(PlatformTransactionManager.class))
                        .executeWithoutResult(status -> {
                            application.publishEvent(pair.name());
                            assertThat(runs(pair.name())).isEmpty();
                        });
            case VALIDATED -> {
                assertThatThrownBy(() -> bean.call(null)).isInstanceOf(ConstraintViolationException.class);
                bean.call("");
            }
            case POST_CONSTRUCT -> {}
            case PRE_DESTROY -> application.getDefaultListableBeanFactory().destroySingleton(pair.name());
            default -> bean.call("");
        }
    }

    private static Cache filledCache(Pair pair) {
        Cache cache = application.getBean(CacheManager.class).getCache(pair.name());
        cache.put("key", "value");
        return cache;
    }

    private static void logIn(String role) {
        SecurityContextHolder.getContext().setAuthentication(new TestingAuthenticationToken("user", "", role));
    }

    /** On the partition's thread, two calls can't overlap. */
    @ParameterizedTest
    @MethodSource("workers")
    void eachCallOfAWorkerRunsOnItsPartitionsThread(Pair pair) throws InterruptedException {
        Run expected = new Run(
                "balsa-partition-" + pair.name() + "/0",
                pair.other == Other.BALSA_LOCK
                        ? List.of(pair.name())
                        : pair.other == Other.LEADER_ONLY ? List.of("shop-leader") : List.of(),
                pair.other == Other.TRANSACTIONAL,
                pair.other == Other.RETRYABLE);
        assertThat(List.of(nextRun(pair.name()), nextRun(pair.name()))).containsOnly(expected);
        if (pair.other == Other.CACHE_EVICT) {
            Cache cache = filledCache(pair);
            Awaitility.await().atMost(LONG).until(() -> cache.get("key") == null);
        }
    }

    @ParameterizedTest
    @MethodSource("rejected")
    void startupRejectsThePairWithTheReason(Pair pair) {
        assertThatThrownBy(() -> start(Stream.of(pair), Checks.class).close())
                .hasStackTraceContaining(pair.rejection());
    }

    @Test
    void aWorkerThatNeedsAUserGetsAWarningSinceTheApplicationMaySupplyOne(CapturedOutput log)
            throws InterruptedException {
        try (AnnotationConfigApplicationContext context = start(securedWorkers(), Checks.class, ServiceAccount.class)) {
            assertThat(context.isRunning()).isTrue();
            assertThat(securedWorkers())
                    .allSatisfy(pair -> assertThat(log).contains(pair.name() + ".work requires a user"));
            nextRun(new Pair(Balsa.PARTITIONED, Other.PRE_AUTHORIZE, ElementType.METHOD).name());
        }
    }

    static class ServiceAccount extends DefaultMethodSecurityExpressionHandler {
        @Override
        public EvaluationContext createEvaluationContext(
                Supplier<? extends Authentication> user, MethodInvocation call) {
            return super.createEvaluationContext(() -> new TestingAuthenticationToken("jobs", "", "ROLE_ADMIN"), call);
        }
    }

    @EnableAsync(order = 0)
    static class EarlyAsync {}

    @Async
    @PreAuthorize("hasRole('ADMIN')")
    static class Mixed extends Subject {
        @Override
        @BalsaLock("mixed")
        public void call(String argument) {
            run();
        }

        @Override
        @Partitioned(name = "mixed", count = "1")
        public void work(Partition partition) {}
    }

    /** Method security is not enabled here, so it is no reason to reject the worker. */
    @Test
    void besideAWorkerAsyncStaysOutsideTheLockWhateverItsOrder() throws InterruptedException {
        try (AnnotationConfigApplicationContext context = start(Stream.empty(), EarlyAsync.class, Mixed.class)) {
            context.getBean(Mixed.class).call("");
            Run run = nextRun("Mixed");
            assertThat(run.held).containsExactly("mixed");
            assertThat(run.thread).isNotEqualTo(Thread.currentThread().getName());
        }
    }

    @PreAuthorize("hasRole('ADMIN')")
    static class Permitted extends Subject {
        @Override
        @PreAuthorize("permitAll()")
        @Partitioned(name = "permitted", count = "1")
        public void work(Partition partition) {
            run();
        }
    }

    @Test
    void aWorkerMayOverrideTheRuleOfItsClass() throws InterruptedException {
        try (AnnotationConfigApplicationContext context = start(Stream.empty(), Checks.class, Permitted.class)) {
            assertThat(context.isRunning()).isTrue();
            assertThat(nextRun("Permitted").thread).isEqualTo("balsa-partition-permitted/0");
        }
    }
}
