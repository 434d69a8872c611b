package io.balsa.bench.parts;

import com.google.protobuf.ByteString;
import io.balsa.bench.OwnJvmBenchmark;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.access.AccessRules;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Grant;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.Right;
import io.balsa.statemachine.internal.proto.Role;
import io.balsa.statemachine.internal.proto.User;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.Warmup;

/** What the check of rights adds to one command before it reaches the rest of a node. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 3, time = 1)
public class RightsBenchmark extends OwnJvmBenchmark {
    private static final int VALUE_BYTES = 128;

    /** Who the cluster knows. */
    public enum Access {
        /** Each client may do everything. */
        NO_USERS,
        /** The client is a user with ten rights, of which the last one allows the command. */
        TEN_RIGHTS
    }

    @Param
    public Access access;

    private RaftService client;
    private ClientRequest put;

    /** Makes the client and its command. */
    @Setup
    public void connect() {
        CompletableFuture<ClientResponse> answer =
                CompletableFuture.completedFuture(new ClientResponse.Applied(1, new byte[0]));
        client = CheckedClient.of(request -> answer, access == Access.NO_USERS ? AccessRules.OPEN : users(), "shop");
        put = new ClientRequest.Propose(Command.newBuilder()
                .setVersion(1)
                .setSession(1_000_000)
                .setSequence(1_000)
                .setAcknowledged(900)
                .setPut(Put.newBuilder().setKey("shop/9/price").setValue(ByteString.copyFrom(new byte[VALUE_BYTES])))
                .build()
                .toByteArray());
    }

    private static AccessRules users() {
        Role.Builder role = Role.newBuilder().setName("seller");
        for (int i = 0; i < 10; i++) {
            role.addGrants(Grant.newBuilder().setRight(Right.RIGHT_WRITE).setPrefix("shop/" + i + "/"));
        }
        User user = User.newBuilder()
                .setName("shop")
                .setByCertificate(true)
                .addRoles(role.getName())
                .build();
        return AccessRules.of(List.of(user), Map.of(role.getName(), role.build()), List.of());
    }

    /** A write of 128 bytes. */
    @Benchmark
    public CompletableFuture<ClientResponse> put() {
        return client.submit(put);
    }
}
