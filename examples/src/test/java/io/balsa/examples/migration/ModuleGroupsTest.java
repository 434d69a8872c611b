package io.balsa.examples.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.examples.Sandbox;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each host keeps one store through all restarts of its replica. */
@Tag("slow")
@Timeout(300)
class ModuleGroupsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String GROUP = "counters";
    private static final int INITIAL_HOSTS = 3;

    private final List<CounterStore> stores =
            IntStream.range(0, 4).mapToObj(host -> new CounterStore()).toList();
    private final Map<Integer, ModuleGroups> hosts = new HashMap<>();
    private List<String> addresses;

    @TempDir
    Path data;

    @BeforeEach
    void choosePorts() throws IOException {
        addresses = Sandbox.freeAddresses(stores.size());
    }

    @AfterEach
    void closeAll() {
        hosts.values().forEach(ModuleGroups::close);
    }

    private void open(int host) {
        RaftGroups.Builder builder = RaftGroups.builder("n" + host)
                .dataDirectory(data.resolve("n" + host))
                .requestTimeout(TIMEOUT);
        for (int i = 0; i < Math.max(INITIAL_HOSTS, host + 1); i++) {
            builder.member("n" + i, addresses.get(i));
        }
        hosts.put(host, new ModuleGroups(host < INITIAL_HOSTS ? builder : builder.join(), addresses.get(host)));
    }

    private CompletableFuture<Void> register(int host, String group, CounterStore store) {
        return hosts.get(host).register(group, () -> {
            try {
                return new CounterMachine(store, data.resolve(group + "-" + host));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private CompletableFuture<Void> register(int host) {
        return register(host, GROUP, stores.get(host));
    }

    private RaftGroup<CounterMachine> replica(int host) {
        return hosts.get(host).groups().group(GROUP, CounterMachine.class).orElseThrow();
    }

    private void awaitFailedStart(int host) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThatThrownBy(() -> replica(host)).hasMessageContaining("not registered"));
    }

    private void assertTeas(long count, int... some) {
        for (int host : some) {
            assertThat(replica(host).read(any -> stores.get(host).get("tea")).join())
                    .isEqualTo(count);
        }
    }

    @Test
    void modulesRegisterLateAndOnHostsThatChange() {
        IntStream.range(0, INITIAL_HOSTS).forEach(this::open);
        register(0).join();
        for (int late = 1; late < INITIAL_HOSTS; late++) {
            awaitFailedStart(late);
            register(late).join();
        }
        replica(0).propose("a tea".getBytes(UTF_8)).join();
        assertTeas(1, 0, 1, 2);

        open(3);
        register(3).join();
        replica(0).changeMembers(new MembershipChange.Remove(NodeId.of("n2"))).join();
        hosts.get(0).groups().hosts().remove("n2").join();
        replica(3).propose("b tea".getBytes(UTF_8)).join();
        assertTeas(2, 0, 1, 3);

        // A new group goes to the current hosts, and not to those of the member list.
        register(0, "orders", new CounterStore()).join();
        assertThat(hosts.get(0).groups().placement().get("orders")).containsExactly("n0", "n1", "n3");

        // The replica returns to a running process, whose store still has the first command.
        await().atMost(TIMEOUT).until(() -> hosts.get(2).groups().list().isEmpty());
        register(2).join();
        assertTeas(2, 2);

        hosts.remove(1).close();
        open(1);
        awaitFailedStart(1);
        register(1).join();
        assertTeas(2, 1);
    }
}
