package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.spring.internal.held.Elections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

@Tag("slow")
class LeaderOnlyTest {
    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @Import(BalsaAutoConfiguration.class)
    static class Application {
        @Bean
        Reports reports() {
            return new Reports();
        }
    }

    @LeaderOnly
    static class Reports {
        private final Queue<String> events = new ConcurrentLinkedQueue<>();

        @Scheduled(fixedDelay = 20)
        void send() throws InterruptedException {
            events.add("sends with " + (CurrentLock.lease().token() > 0 ? "a token" : "none"));
            try {
                new CountDownLatch(1).await();
            } finally {
                events.add("interrupted");
            }
        }

        @EventListener
        void on(LeadershipGainedEvent event) {
            events.add("leads " + event.election());
        }

        @EventListener
        void on(LeadershipLostEvent event) {
            events.add("led " + event.election());
        }

        /** Called on the proxy, which has no fields of its own. */
        List<String> events() {
            return List.copyOf(events);
        }
    }

    private static ConfigurableApplicationContext start(TestApplications applications, int number) {
        SpringApplication application = new SpringApplication(Application.class);
        application.setRegisterShutdownHook(false);
        application.setWebApplicationType(WebApplicationType.NONE);
        return application.run(Arrays.stream(applications.properties(number))
                .map(property -> "--" + property)
                .toArray(String[]::new));
    }

    /** Phases are stopped from the highest on. */
    @Test
    void resignsAfterTheSchedulersHaveStopped() {
        assertThat(new ThreadPoolTaskScheduler().getPhase()).isGreaterThan(Elections.PHASE);
        assertThat(SmartLifecycle.DEFAULT_PHASE).isGreaterThan(Elections.PHASE);
    }

    /** They start one after the other, none waits for the others, and the work goes from the first leader to the next one. */
    @Test
    void onlyTheElectedInstanceWorksAndIsToldOfTheEnd() {
        TestApplications applications = TestApplications.of(3);
        List<ConfigurableApplicationContext> contexts = new ArrayList<>();
        try {
            for (int i = 1; i <= 3; i++) {
                contexts.add(start(applications, i));
            }
            ConfigurableApplicationContext leader = awaitLeader(contexts);
            Reports reports = leader.getBean(Reports.class);
            Awaitility.await().untilAsserted(() -> assertThat(reports.events())
                    .containsExactlyInAnyOrder("leads shop-leader", "sends with a token"));
            contexts.remove(leader);
            assertThat(contexts)
                    .allSatisfy(other ->
                            assertThat(other.getBean(Reports.class).events()).isEmpty());

            leader.close();

            assertThat(reports.events()).hasSize(4).endsWith("interrupted", "led shop-leader");
            awaitLeader(contexts);
        } finally {
            contexts.forEach(ConfigurableApplicationContext::close);
        }
    }

    private static ConfigurableApplicationContext awaitLeader(List<ConfigurableApplicationContext> contexts) {
        return Awaitility.await()
                // If the cluster does not answer in time when a leader resigns, its lock ends with its time to live.
                .atMost(Duration.ofMinutes(1))
                .until(
                        () -> contexts.stream()
                                .filter(context ->
                                        !context.getBean(Reports.class).events().isEmpty())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }
}
