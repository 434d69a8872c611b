package io.balsa.raft;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.port.Verification;
import io.balsa.testrules.AtThreadLimit;
import io.balsa.testrules.TestTimeouts;
import io.balsa.testrules.ThreadLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Groups and their hosts, while the kernel lets no thread start. */
class GroupsAtThreadLimitTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final Members members = new Members("n1", "n2", "n3");

    @AtThreadLimit
    void aGroupGoesOnWhileItsMembersStopAndReturn(ThreadLimit limit) throws Exception {
        List<RaftGroup<Words>> groups = new ArrayList<>();
        IDS.forEach(id -> groups.add(start(id, limit)));
        get(Words.propose(groups.get(0), "before=yes"));
        for (int stopped = 0; stopped < IDS.size(); stopped++) {
            String id = IDS.get(stopped);
            RaftGroup<Words> other = groups.get((stopped + 1) % IDS.size());
            limit.reach();
            groups.get(stopped).close();
            assertThatThrownBy(() -> start(id, limit)).hasStackTraceContaining("unable to create native thread");
            CompletableFuture<byte[]> during = Words.propose(other, id + "=stopped");
            CompletableFuture<String> read = other.read(state -> state.words.get("before"));

            limit.lift();
            groups.set(stopped, start(id, limit));
            get(during);
            assertThat(get(read)).isEqualTo("yes");
            String written = get(groups.get(stopped).read(state -> state.words.get(id)));
            assertThat(written).isEqualTo("stopped");
        }
        groups.forEach(RaftGroup::close);
        limit.awaitExit("balsa-standby", "balsa-network", "balsa-state", "balsa-callbacks");
    }

    /** The first member has an executor of the application. */
    private RaftGroup<Words> start(String id, ThreadLimit limit) {
        RaftGroup.Builder<Void> builder = members.addTo(RaftGroup.builder(id))
                .dataDirectory(limit.directory().resolve(id))
                .requestTimeout(TestTimeouts.DEFAULT);
        if (id.equals("n1")) {
            builder.executor(Executors.newCachedThreadPool());
        }
        return builder.state(Words::new).start();
    }

    @AtThreadLimit
    void hostsCreateDeleteAndVerifyGroupsAfterTheShortage(ThreadLimit limit) throws Exception {
        List<RaftGroups> hosts = IDS.stream()
                .map(id -> members.addTo(RaftGroups.builder(id))
                        .dataDirectory(limit.directory().resolve(id))
                        .requestTimeout(TestTimeouts.DEFAULT)
                        .eachGroup(group -> group.state(Words::new))
                        .open())
                .toList();
        RaftGroups first = hosts.get(0);
        get(first.create("old", IDS));
        get(first.create("kept", IDS));
        RaftGroup<Words> kept = first.group("kept", Words.class).orElseThrow();

        limit.reach();
        CompletableFuture<Void> created = first.create("new", IDS);
        CompletableFuture<Void> deleted = first.delete("old");
        CompletableFuture<byte[]> proposed = Words.propose(kept, "during=yes");
        CompletableFuture<Verification> verified = kept.verify(TestTimeouts.DEFAULT);
        await().pollInSameThread()
                .until(() -> hosts.stream().allMatch(host -> host.placement().containsKey("new")));

        limit.lift();
        get(CompletableFuture.allOf(created, deleted, proposed, verified));
        get(Words.propose(first.group("new", Words.class).orElseThrow(), "after=yes"));
        for (RaftGroups host : hosts) {
            await().until(() -> host.group("new", Words.class).isPresent()
                    && host.group("old", Words.class).isEmpty());
            assertThat(host.halted()).isNotDone();
        }
        hosts.forEach(RaftGroups::close);
        limit.awaitExit("balsa-standby", "balsa-network", "balsa-replicas", "balsa-catalog");
    }

    private static <T> T get(Future<T> future) throws Exception {
        return future.get(TestTimeouts.DEFAULT_SECONDS, SECONDS);
    }
}
