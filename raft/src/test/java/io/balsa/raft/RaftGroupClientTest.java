package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.internal.group.calls.GroupCalls;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.tls.TestCertificates;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.tls.TlsOptions;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group, as a process outside of it uses it. */
class RaftGroupClientTest extends GroupFixture {
    private final Members members = new Members("n1");

    /** Answers the empty query with all its words. */
    private static class ListedWords extends WordStore implements Queryable {
        ListedWords(Path directory) throws IOException {
            super(directory);
        }

        @Override
        public byte[] query(byte[] query) throws IOException {
            if (query.length == 1) {
                return new byte[Integer.MAX_VALUE];
            }
            if (query.length > 0) {
                throw new IOException("no such query");
            }
            return command(String.join(" ", words));
        }
    }

    private RaftGroupClient open(RaftGroupClient.Builder builder) {
        RaftGroupClient client = builder.requestTimeout(TIMEOUT).open();
        open.add(0, client);
        return client;
    }

    private RaftGroupClient.Builder client() {
        return RaftGroupClient.builder(members.addresses.get("n1"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void proposesToAndQueriesOneOfManyGroups(boolean isConcurrent) throws Exception {
        RaftGroups host =
                members.addTo(RaftGroups.builder("n1")).dataDirectory(data).open();
        open.add(host);
        host.start("plain", Words::new);
        host.startOnDisk("listed", directory -> new ListedWords(directory) {
            @Override
            public boolean isConcurrent() {
                return isConcurrent;
            }
        });
        RaftGroupClient client = open(client().group("listed"));

        assertThat(get(client.propose(command("tea")))).isEqualTo(command("tea"));
        assertThatThrownBy(() -> get(client.query(command("what"))))
                .hasCauseInstanceOf(MalformedRequestException.class)
                .hasMessageContaining("no such query");
        assertThatThrownBy(() -> get(client.query(new byte[1])))
                .hasCauseInstanceOf(MalformedRequestException.class)
                .hasMessageContaining("OutOfMemoryError");
        for (ReadConsistency consistency : ReadConsistency.values()) {
            assertThat(get(client.query(consistency, TIMEOUT, new byte[0]))).isEqualTo(command("tea"));
        }
        assertThatThrownBy(() -> get(open(client().group("plain")).query(new byte[0])))
                .hasMessageContaining("Words takes no queries of clients; let it implement Queryable");
    }

    @Test
    void aResultThatFitsNoFrameHoldsUpNoLaterCommand() throws Exception {
        open.add(members.addTo(RaftGroup.builder("n1"))
                .dataDirectory(data)
                .state(() -> new ReplicatedState() {
                    @Override
                    public byte[] apply(byte[] command) {
                        return command.length == 1 ? new byte[9 << 20] : command;
                    }

                    @Override
                    public void writeState(DataOutput output) {}

                    @Override
                    public void readState(DataInput input) {}
                })
                .start());
        RaftGroupClient client = open(client());

        assertThatThrownBy(() -> get(client.propose(command("x"))))
                .hasCauseInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("was applied, but");
        assertThat(get(client.propose(command("tea")))).isEqualTo(command("tea"));
    }

    @Test
    void aCommandIsNotAppliedWhileNoGroupRuns() {
        assertThatThrownBy(() -> get(open(client()).propose(command("tea"), Duration.ofMillis(1))))
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("no leader answered within 1ms");
    }

    @Test
    @Tag("slow")
    void failsOverWithAClientCertificateWhichPermitsNothingElse() throws Exception {
        TestCertificates certificates = TestCertificates.create(data, "authority");
        TlsOptions tls = certificates.client("shop");
        Members three = new Members("n1", "n2", "n3");
        List<RaftGroup<ListedWords>> groups = new ArrayList<>();
        for (String id : three.addresses.keySet()) {
            groups.add(start(three.builder(id, data)
                    .tls(certificates.node(id))
                    .acceptClientCertificates()
                    .diskState(ListedWords::new)));
        }
        RaftGroupClient client =
                open(RaftGroupClient.builder(three.addresses.values().toArray(String[]::new))
                        .tls(tls));
        List<String> words = IntStream.range(0, 2_000).mapToObj(i -> "w" + i).toList();
        List<CompletableFuture<byte[]>> calls =
                words.stream().map(word -> client.propose(command(word))).toList();
        get(calls.get(0));
        RaftGroup<ListedWords> leader = leaderOf(groups);
        leader.close();
        groups.remove(leader);

        get(CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new)));
        assertThat(get(client.query(new byte[0]))).isEqualTo(command(String.join(" ", words)));
        try (NetworkThreads threads = NetworkThreads.create("test", 1);
                NettyRaftService member = new NettyRaftService(
                        HostAndPort.parse(three.addresses.get(groups.get(0).id().value())),
                        "raft-group",
                        "only",
                        GroupCalls.LIMITS,
                        Tls.open(Optional.of(tls)),
                        threads)) {
            await(() -> get(member.submit(new ClientRequest.TransferLeadership(Optional.empty())))
                    instanceof ClientResponse.Denied);
        }
    }

    @Test
    @Tag("slow")
    void aClientCertificateIsNoMembersAndNeedsTheSetting() throws Exception {
        TestCertificates certificates = TestCertificates.create(data, "authority");
        Members two = new Members("n1", "n2");
        start(two.builder("n1", data)
                .tls(certificates.node("n1"))
                .acceptClientCertificates()
                .state(Words::new));
        RaftGroup<Words> impostor =
                start(two.builder("n2", data).tls(certificates.client("n2")).state(Words::new));
        await(() -> messageOf(() -> impostor.awaitReady(Duration.ofMillis(1))).contains("not valid for servers"));

        start(members.builder("n1", data.resolve("strict"))
                .tls(certificates.node("n1"))
                .state(Words::new));
        RaftGroupClient client = open(client().tls(certificates.client("shop")));
        await(() -> messageOf(() ->
                        client.propose(command("tea=3"), Duration.ofMillis(200)).join())
                .contains("certificate"));
    }

    private static String messageOf(Runnable failing) {
        try {
            failing.run();
        } catch (RuntimeException failure) {
            return failure.getMessage();
        }
        throw new AssertionError("it has succeeded");
    }
}
