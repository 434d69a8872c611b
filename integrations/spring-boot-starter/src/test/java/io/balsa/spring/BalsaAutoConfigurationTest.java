package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.NativeLock;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionState;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.util.ClassUtils;

class BalsaAutoConfigurationTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    @Configuration(proxyBeanMethods = false)
    static class OwnLocks {
        /** The application's own bean, over the starter's session. */
        @Bean
        DistributedLock ownLocks(Session session) {
            return NativeLock.on(session);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Farewells {
        /** Uses the cluster until its own end. */
        @Bean
        DisposableBean farewell(Session session, AtomicLong said) {
            return () -> said.set(session.keyValues().put("farewell", "bye"));
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Broken {
        @Bean
        @Lazy(false)
        String broken(Session session) {
            throw new IllegalStateException("broken after " + session.state());
        }
    }

    @Test
    void anApplicationHasANodeASessionAndLocksAndClosesThemAfterItsOwnBeans() {
        AtomicLong said = new AtomicLong();
        Session[] session = new Session[1];
        CoordinationNode[] node = new CoordinationNode[1];
        ApplicationContextRunner application =
                TestApplications.single().withBean(AtomicLong.class, () -> said).withUserConfiguration(Farewells.class);
        application.run(context -> {
            session[0] = context.getBean(Session.class);
            node[0] = context.getBean(CoordinationNode.class);
            try (LockLease lease = context.getBean(DistributedLock.class).acquire("orders", TTL)) {
                assertThat(lease.isValid()).isTrue();
            }
            assertThat(session[0].options().clientName()).startsWith("shop pid-");
        });
        assertThat(said).hasPositiveValue();
        assertThat(session[0].state()).isEqualTo(SessionState.CLOSED);
        assertThat(node[0].halted()).isCompleted();
    }

    /** As after each restart by DevTools, which loads the application's classes anew. */
    @Test
    void aClosedApplicationLeavesNoThread() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        TestApplications.single().run(context -> {
            assertThat(context).hasNotFailed();
            context.getBean(DistributedLock.class).acquire("orders", TTL).close();
        });
        Awaitility.await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> assertThat(
                        Thread.getAllStackTraces().keySet())
                .filteredOn(
                        thread -> !before.contains(thread) && !thread.getName().startsWith("awaitility"))
                .isEmpty());
    }

    @Test
    void aClientFindsTheClusterByOneText() {
        TestApplications.single().run(node -> {
            String address = node.getBean(CoordinationNode.class).clientAddress();
            TestApplications.plain()
                    .withPropertyValues("balsa.mode=client", "balsa.nodes=" + address)
                    .run(client -> {
                        assertThat(client).doesNotHaveBean(CoordinationNode.class);
                        client.getBean(Session.class).keyValues().put("greeting", "hello");
                    });
            assertThat(node.getBean(Session.class).keyValues().get("greeting")).isPresent();
        });
    }

    @Test
    void stepsBackForBeansOfTheApplication() {
        TestApplications.single().withUserConfiguration(OwnLocks.class).run(context -> assertThat(context)
                .getBean(DistributedLock.class)
                .isSameAs(context.getBean("ownLocks")));
    }

    /** Also where the application has the beans that an auto-configuration waits for. */
    @Test
    void noAutoConfigurationMakesABeanWhenBalsaIsDisabled() {
        Class<?>[] all =
                ImportCandidates.load(AutoConfiguration.class, getClass().getClassLoader()).getCandidates().stream()
                        .filter(name -> name.startsWith("io.balsa."))
                        .map(name -> ClassUtils.resolveClassName(name, null))
                        .toArray(Class<?>[]::new);
        assertThat(all).hasSizeGreaterThan(5);
        try (CoordinationNode node = OneNode.start();
                Session session = node.openSession();
                DistributedLock locks = NativeLock.on(session)) {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(all))
                    .withPropertyValues("balsa.enabled=false")
                    .withBean("ownNode", CoordinationNode.class, () -> node)
                    .withBean("ownSession", Session.class, () -> session)
                    .withBean("ownLocks", DistributedLock.class, () -> locks)
                    .run(context -> assertThat(context.getBeanDefinitionNames())
                            .contains("ownLocks")
                            .noneMatch(name -> name.contains("balsa")));
        }
    }

    @Test
    void aStartThatFailsClosesTheNodeSoThatTheNextOneHasItsPort() {
        ApplicationContextRunner application = TestApplications.single();
        application
                .withUserConfiguration(Broken.class)
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageStartingWith("broken after"));
        application.run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void theNodeStartsAlsoWhereBeansAreLazy() {
        TestApplications.single()
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> assertThat(context.getBeanFactory().containsSingleton("balsaNode"))
                        .isTrue());
    }
}
