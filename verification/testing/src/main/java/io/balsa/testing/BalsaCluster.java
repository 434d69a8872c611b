package io.balsa.testing;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives a test a Balsa cluster that runs in its JVM.
 *
 * <pre>{@code
 * @BalsaCluster(nodes = 3)
 * class OrdersTest {
 *     @Test
 *     void aSecondWorkerWaits(DistributedLock locks) { … }
 *
 *     @Test
 *     void ordersSurviveTheLeader(Session session, TestCluster cluster) {
 *         cluster.stop(cluster.leader());
 *         …
 *     }
 *
 *     @Test
 *     void aPausedShopDoesNoHarm(TestCluster cluster) {
 *         TestClient shop = cluster.client("shop-1");
 *         …
 *         cluster.pause(shop, Duration.ofSeconds(30));
 *     }
 * }
 * }</pre>
 *
 * <p><b>On a class</b>, all its tests use one cluster, and so do those of its {@code @Nested} classes. Each class has a cluster of its own, so
 * classes may run in parallel. Each test starts from a healthy cluster: the faults, clients and locks of the last one are gone. Keys and counters
 * stay. If tests run in parallel, use different names in each, and no faults.
 *
 * <p><b>On a field</b> of type {@link TestCluster}, the field gets a cluster of its own. The cluster of a static field lasts as long as
 * the class. The cluster of an instance field lasts as long as the instance, which is usually one test.
 *
 * <p><b>Parameters</b> of test methods, of methods such as {@code @BeforeEach}, and of constructors may be a {@link TestCluster}, a
 * {@link io.balsa.statemachine.session.Session} or a {@link io.balsa.lock.DistributedLock}. The session is closed after the test, which
 * releases its locks. {@code @BeforeAll} gets a session of its own, which lasts as long as the class.
 *
 * <p><b>A state of your own:</b> a parameter {@code TestGroup<Prices>} is a new group of as many members as the cluster has nodes. Each member has a state
 * {@code new Prices()}. It ends with the test. For a typed state, the test or the state has a static field {@code
 * Schema<Prices>}.
 *
 * <p><b>A test that fails</b> shows what happened in its cluster and its groups, beside the stack trace; see {@link TestCluster#story}.
 *
 * <p><b>In a Spring test</b>, the application is a client of the cluster of the class, or else of the first annotated field. This holds from its
 * start, also for {@code spring.config.import}: its configured nodes, data directory, TLS files and credentials are not used. The cluster is a bean, and lasts as long as the application's context, which Spring keeps for
 * all tests with the same configuration. The {@link TestClient} of the application is a bean too, and may be a parameter.
 * An application that a test starts itself with {@code SpringApplication} is redirected too, unless it is given {@code
 * --balsa.testing.redirect=false}.
 *
 * <p>A Spring application is reconnected after each test, and keeps the locks that it still holds. After it was killed, the
 * next test gets a new context. An application is not redirected if it starts in a static initializer, in another JUnit
 * extension, on a {@code ForkJoinPool}, or on a thread that existed before the method. {@code --balsa.nodes=} with the
 * addresses of another {@code TestCluster} selects that cluster.
 */
@Target({ElementType.TYPE, ElementType.FIELD})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Documented
@ExtendWith(ClusterExtension.class)
public @interface BalsaCluster {
    /** The number of nodes. One node starts fastest. A cluster of three survives the loss of one. */
    int nodes() default 1;

    /**
     * All tests of the JVM with the same name here share one cluster and its state. The cluster ends with the last test. Without a name,
     * each class, field or Spring context has a cluster of its own.
     */
    String shared() default "";
}
