package io.balsa.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.backends.internal.consul.ConsulStub;
import io.balsa.discovery.InstanceList;
import io.balsa.discovery.backend.RegistryListener;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.testrules.TestTimeouts;
import java.lang.reflect.Proxy;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kiwiproject.consul.Consul;

/** Consul's rules for the indices of blocking queries, on an agent that answers as a test wants it to. */
@Tag("slow")
@Tag("full")
class ConsulWatchTest {
    private static final int FAILURE = -1;
    private static final int NONE = -2;
    private static final long PATIENCE_SECONDS = TestTimeouts.DEFAULT_SECONDS;

    private final ThreadTimer timer = new ThreadTimer("test");
    private final BlockingQueue<ConsulStub.Request> queries = new ArrayBlockingQueue<>(100);
    private final BlockingQueue<String> heard = new ArrayBlockingQueue<>(100);
    private final ConsulStub agent = new ConsulStub();
    private final Consul client = Consul.builder()
            .withUrl("http://" + agent.address())
            .withPing(false)
            .build();
    private final ConsulRequests requests = new ConsulRequests(client);
    private ConsulWatch watch;

    @AfterEach
    void stop() {
        watch.close();
        timer.close();
        requests.close();
        client.destroy();
        agent.close();
    }

    /** Watches a service whose list is empty at these indices, one for each query. Queries after the last get no answer. */
    private void watch(int waitingQueries, Integer... indices) {
        Iterator<Integer> next = List.of(indices).iterator();
        agent.on("health", query -> {
            queries.add(query);
            int index = next.hasNext() ? next.next() : NONE;
            return switch (index) {
                case NONE -> ConsulStub.never();
                case FAILURE -> new ConsulStub.Answer(500, 0, "No cluster leader");
                default -> new ConsulStub.Answer(200, index, "[]");
            };
        });
        // Notes the name of each called method, with the index of a list.
        RegistryListener listener = (RegistryListener) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {RegistryListener.class}, (proxy, method, arguments) -> {
                    heard.add(method.getName() + (arguments[0] instanceof InstanceList list ? " " + list.index() : ""));
                    return null;
                });
        watch = new ConsulWatch("orders", listener, requests, timer, new Semaphore(waitingQueries));
        watch.begin();
    }

    private void assertHeard(String... expected) throws InterruptedException {
        for (String each : expected) {
            assertThat(heard.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo(each);
        }
    }

    /** @param expected the index that each query names; "" for one that asks for the present list */
    private void assertAsked(String... expected) throws InterruptedException {
        for (String each : expected) {
            ConsulStub.Request query = queries.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
            assertThat(query).isNotNull();
            assertThat(query.index()).isEqualTo(each);
            if (!each.isEmpty()) {
                assertThat(Integer.parseInt(query.parameter("wait").replace("s", "")))
                        .isBetween(20, 40);
            }
        }
    }

    @Test
    void asksForWhatFollowsTheLastIndex() throws InterruptedException {
        watch(1, 7, 7, 9);
        assertHeard("listed 7", "unchanged", "followed 9");
        assertAsked("", "7", "7", "9");
    }

    @Test
    void beginsAnewWhenTheIndexGoesBackwards() throws InterruptedException {
        watch(1, 7, 3, 3, 4);
        assertHeard("listed 7", "listed 3", "unchanged", "followed 4");
        assertAsked("", "7", "", "3", "4");
    }

    @Test
    void neverWaitsForAChangeSinceZero() throws InterruptedException {
        watch(1, 0, 0);
        assertHeard("listed 0", "unchanged");
        assertAsked("", "1", "1");
    }

    @Test
    void asksForThePresentListAfterAFailure() throws InterruptedException {
        watch(1, 7, FAILURE, FAILURE, 7, 8);
        assertHeard("listed 7", "failed", "failed", "unchanged", "followed 8");
        assertAsked("", "7", "", "", "7", "8");
    }

    @Test
    void looksInWhenTooManyQueriesWait() throws InterruptedException {
        watch(0, 7, 7, 8);
        assertHeard("listed 7", "unchanged", "followed 8");
        assertAsked("", "", "");
    }
}
