package io.balsa.raft;

import static io.balsa.raft.Words.propose;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Takes hosts that start their groups themselves through each operation, and does only what the messages advise. */
@Tag("slow")
class HostWithoutEachGroupTest extends GroupFixture {
    private static final List<String> THREE = List.of("n1", "n2", "n3");
    private static final String START_HERE = "retry start(…) until that call has assigned it the replica";
    private static final String START_THERE = "must call start(…) for each new replica, which its list() shows";
    private static final String CONNECT = "connects only at its first call, such as start(…) or hosts().add(…)";

    private final Map<String, String> addresses = new Members("n1", "n2", "n3", "n4").addresses;
    private final Map<String, RaftGroups> hosts = new TreeMap<>();

    @BeforeEach
    void startAGroupOnThreeHosts() {
        THREE.forEach(id -> open(id).start("a", Words::new));
        propose(replica("n2", "a"), "tea=1").join();
    }

    /** Only n1 has a short timeout, for calls that can only fail. */
    private RaftGroups open(String id) {
        RaftGroups.Builder builder = RaftGroups.builder(id)
                .member(id, addresses.get(id))
                .dataDirectory(data.resolve(id))
                .requestTimeout(id.equals("n1") ? Duration.ofSeconds(1) : TIMEOUT)
                .options(raft -> raft.handoverTimeout(Duration.ZERO));
        THREE.forEach(other -> builder.member(other, addresses.get(other)));
        RaftGroups host = (THREE.contains(id) ? builder : builder.join()).open();
        open.add(host);
        hosts.put(id, host);
        return host;
    }

    private RaftGroup<Words> replica(String host, String group) {
        return hosts.get(host).group(group, Words.class).orElseThrow();
    }

    /** On a busy machine, the short timeout may expire before the call has reached the step that it can't pass. */
    private void awaitAdvice(Function<RaftGroups, CompletableFuture<Void>> call, String... advice) {
        await(() -> {
            String message = get(call.apply(hosts.get("n1")).handle((done, failure) -> String.valueOf(failure)));
            return Stream.of(advice).allMatch(message::contains);
        });
    }

    private void startWhenAssigned(String host, String group) {
        Awaitility.await().ignoreExceptionsInstanceOf(RuntimeException.class).untilAsserted(() -> hosts.get(host)
                .start(group, Words::new));
    }

    private void startWhenListed(String host, String group) {
        await(() -> hosts.get(host).list().contains(group));
        hosts.get(host).start(group, Words::new);
    }

    private void assertHasTea(String host) {
        assertThat(replica(host, "a").read(state -> state.words.get("tea")).join())
                .isEqualTo("1");
    }

    private void addFourthHost() {
        open("n4").hosts().add("n4", addresses.get("n4")).join();
    }

    @Test
    @Tag("full")
    void aNewHostIsAddedAndTakesTheReplicasOfADrainedOne() {
        RaftGroups n4 = open("n4");
        awaitAdvice(host -> host.hosts().add("n4", addresses.get("n4")), "with join() if it is new", CONNECT);
        awaitAdvice(host -> host.create("b", List.of("n4")), CONNECT);
        n4.hosts().add("n4", addresses.get("n4")).join();

        awaitAdvice(host -> host.hosts().drain("n3"), "make no progress", START_THERE);
        startWhenListed("n4", "a");
        hosts.get("n2").hosts().remove("n3").join();
        assertHasTea("n4");

        n4.close();
        open("n4");
        await(() -> hosts.get("n2").hosts().problems().toString().contains(CONNECT));
        hosts.get("n4").start("a", Words::new);
        await(() -> hosts.get("n2").hosts().problems().isEmpty());
    }

    @Test
    void aReplicaMovesAwayAndJoinsAgain() {
        addFourthHost();
        awaitAdvice(host -> host.move("a", "n3", "n4"), "did not finish", START_THERE);
        startWhenListed("n4", "a");
        hosts.get("n2").move("a", "n3", "n4").join();
        assertHasTea("n4");

        RaftGroups n3 = hosts.get("n3");
        CompletableFuture<Void> joined = n3.join("a");
        startWhenAssigned("n3", "a");
        joined.join();
        assertHasTea("n3");
    }

    @Test
    void aDeletedGroupIsCreatedAgainAndJoined() {
        RaftGroups n3 = hosts.get("n3");
        n3.delete("a").join();
        assertThatThrownBy(() -> n3.start("a", Words::new)).hasMessageContainingAll("call create(", START_HERE);
        n3.create("a", List.of("n2")).join();
        startWhenAssigned("n2", "a");
        propose(replica("n2", "a"), "tea=1").join();

        assertThatThrownBy(() -> n3.start("a", Words::new)).hasMessageContainingAll("call join(group)", START_HERE);
        CompletableFuture<Void> joined = n3.join("a");
        startWhenAssigned("n3", "a");
        joined.join();
        assertHasTea("n3");
    }

    @Test
    @Tag("full")
    void aLostDiskIsReplaced() throws IOException {
        await(() -> hosts.get("n1").placement().containsKey("a"));
        hosts.get("n3").close();
        StoreDirectory.delete(data.resolve("n3"));
        RaftGroups n3 = open("n3");
        awaitAdvice(host -> host.hosts().replace("n3", "n3"), CONNECT);
        RaftGroup<Words> rejected = n3.start("a", Words::new);
        assertThatThrownBy(() -> rejected.awaitReady(TIMEOUT))
                .hasMessageContainingAll("balsa host replace n3", START_THERE);

        awaitAdvice(host -> host.hosts().replace("n3", "n3"), "make no progress", START_THERE);
        startWhenAssigned("n3", "a");
        hosts.get("n2").hosts().replace("n3", "n3").join();
        assertHasTea("n3");

        assertThatThrownBy(() -> n3.start("b", Words::new)).hasMessageContainingAll("was replaced", START_HERE);
        n3.create("b", List.of("n3")).join();
        startWhenAssigned("n3", "b");
        replica("n3", "b").awaitReady(TIMEOUT);
    }

    @Test
    @Tag("full")
    void aReplicaThatHasLostItsDirectoryIsRebuilt() throws IOException {
        hosts.get("n3").close();
        StoreDirectory.delete(data.resolve("n3/group-a"));
        RaftGroups n3 = open("n3");
        assertThatThrownBy(() -> n3.start("a", Words::new))
                .hasMessageContainingAll("changeMembers", "then join(group)", START_HERE);

        replica("n2", "a")
                .changeMembers(new MembershipChange.Remove(NodeId.of("n3")))
                .join();
        CompletableFuture<Void> joined = n3.join("a");
        startWhenAssigned("n3", "a");
        joined.join();
        assertHasTea("n3");
    }
}
