package io.balsa.bench.keyvalue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.raft.port.ReadConsistency;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** One connection to the leader of etcd, over the gRPC that Ratis brings. It knows only the messages of a few requests. */
final class EtcdWriter implements ValueWriter {
    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };
    private static final MethodDescriptor<byte[], byte[]> PUT = method("etcdserverpb.KV/Put");
    private static final MethodDescriptor<byte[], byte[]> TXN = method("etcdserverpb.KV/Txn");
    private static final MethodDescriptor<byte[], byte[]> RANGE = method("etcdserverpb.KV/Range");
    private static final MethodDescriptor<byte[], byte[]> DELETE = method("etcdserverpb.KV/DeleteRange");
    private static final MethodDescriptor<byte[], byte[]> GRANT = method("etcdserverpb.Lease/LeaseGrant");
    /** A stream, which on the wire may have a single request like any other call. */
    private static final MethodDescriptor<byte[], byte[]> KEEP_ALIVE = method("etcdserverpb.Lease/LeaseKeepAlive");

    private static final MethodDescriptor<byte[], byte[]> STATUS = method("etcdserverpb.Maintenance/Status");

    private final ManagedChannel leader;
    /** Ends the locks of this client if it ends without a release. */
    private final long lease;

    private final ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor();

    private EtcdWriter(ManagedChannel leader, Duration ttl) {
        this.leader = leader;
        this.lease = parse(ClientCalls.blockingUnaryCall(
                        leader,
                        GRANT,
                        CallOptions.DEFAULT,
                        UnknownFieldSet.newBuilder()
                                .addField(1, number(ttl.toSeconds()))
                                .build()
                                .toByteArray()))
                .getField(2)
                .getVarintList()
                .get(0);
    }

    private static MethodDescriptor<byte[], byte[]> method(String name) {
        return MethodDescriptor.newBuilder(BYTES, BYTES)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(name)
                .build();
    }

    /** @param addresses of all members: {@code host:port,host:port} */
    static EtcdWriter connect(String addresses, Duration ttl) {
        for (String address : addresses.split(",", -1)) {
            ManagedChannel member = NettyChannelBuilder.forTarget("dns:///" + address)
                    .usePlaintext()
                    .directExecutor()
                    .build();
            if (isLeader(ClientCalls.blockingUnaryCall(member, STATUS, CallOptions.DEFAULT, new byte[0]))) {
                return new EtcdWriter(member, ttl);
            }
            member.shutdownNow();
        }
        throw new IllegalStateException("no member of etcd leads: " + addresses);
    }

    /** The answer has the id of the member in its header, and the id of the leader. */
    private static boolean isLeader(byte[] answer) {
        UnknownFieldSet status = parse(answer);
        UnknownFieldSet header =
                parse(status.getField(1).getLengthDelimitedList().get(0).toByteArray());
        return header.getField(2).getVarintList().equals(status.getField(4).getVarintList());
    }

    private static UnknownFieldSet parse(byte[] answer) {
        try {
            return UnknownFieldSet.parseFrom(answer);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void put(String key, byte[] value, ReplicationGroup.Completion completion) {
        send(PUT, putOf(key, value), completion);
    }

    @Override
    public void putBoth(String key, String other, byte[] value, ReplicationGroup.Completion completion) {
        // Without a comparison, the second field has what is done.
        UnknownFieldSet.Field both = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(
                        message(2, putOf(key, value).toByteString()).build().toByteString())
                .addLengthDelimited(
                        message(2, putOf(other, value).toByteString()).build().toByteString())
                .build();
        send(TXN, UnknownFieldSet.newBuilder().addField(2, both).build(), completion);
    }

    /** Always linearizable. */
    @Override
    public void get(String key, ReadConsistency consistency, ReplicationGroup.Completion completion) {
        send(RANGE, message(1, ByteString.copyFromUtf8(key)).build(), completion);
    }

    /** As etcd's own client does it: a key of a lease, which is created if it does not exist. */
    @Override
    public void lock(String name, ReplicationGroup.Completion completion) {
        ByteString key = ByteString.copyFromUtf8(name);
        // The revision at which the key was created is 0.
        UnknownFieldSet isFree = UnknownFieldSet.newBuilder()
                .addField(2, number(1))
                .addField(3, field(key))
                .addField(5, number(0))
                .build();
        UnknownFieldSet put = message(1, key)
                .addField(2, field(key))
                .addField(3, number(lease))
                .build();
        UnknownFieldSet acquire = message(1, isFree.toByteString())
                .addField(2, field(message(2, put.toByteString()).build().toByteString()))
                .build();
        send(
                TXN,
                acquire,
                answer -> {
                    if (parse(answer).hasField(2)) {
                        send(DELETE, message(1, key).build(), completion);
                    } else {
                        completion.done(new IllegalStateException("the lock " + name + " was not free"));
                    }
                },
                completion);
    }

    /** A lock lasts as long as its lease, which this renews three times per TTL as etcd's own client does. */
    @Override
    public Callable<Boolean> hold(String name, Duration ttl) {
        UnknownFieldSet renewal =
                UnknownFieldSet.newBuilder().addField(1, number(lease)).build();
        var unused = renewals.scheduleAtFixedRate(
                () -> send(KEEP_ALIVE, renewal, failure -> {}), 0, ttl.toMillis() / 3, TimeUnit.MILLISECONDS);
        // The response for an expired lease has no TTL.
        return () -> parse(
                        ClientCalls.blockingUnaryCall(leader, KEEP_ALIVE, CallOptions.DEFAULT, renewal.toByteArray()))
                .hasField(3);
    }

    private static UnknownFieldSet putOf(String key, byte[] value) {
        return message(1, ByteString.copyFromUtf8(key))
                .mergeField(2, field(ByteString.copyFrom(value)))
                .build();
    }

    private static UnknownFieldSet.Builder message(int number, ByteString content) {
        return UnknownFieldSet.newBuilder().addField(number, field(content));
    }

    private static UnknownFieldSet.Field field(ByteString content) {
        return UnknownFieldSet.Field.newBuilder().addLengthDelimited(content).build();
    }

    private static UnknownFieldSet.Field number(long value) {
        return UnknownFieldSet.Field.newBuilder().addVarint(value).build();
    }

    private void send(
            MethodDescriptor<byte[], byte[]> method, UnknownFieldSet request, ReplicationGroup.Completion completion) {
        send(method, request, answer -> completion.done(null), completion);
    }

    /** @param then called with the answer; a failure goes to the completion */
    private void send(
            MethodDescriptor<byte[], byte[]> method,
            UnknownFieldSet request,
            Consumer<byte[]> then,
            ReplicationGroup.Completion completion) {
        ClientCalls.asyncUnaryCall(
                leader.newCall(method, CallOptions.DEFAULT), request.toByteArray(), new StreamObserver<>() {
                    private byte[] received;

                    @Override
                    public void onNext(byte[] answer) {
                        // It is complete when the status follows.
                        received = answer;
                    }

                    @Override
                    public void onError(Throwable failure) {
                        completion.done(failure);
                    }

                    @Override
                    public void onCompleted() {
                        then.accept(received);
                    }
                });
    }

    @Override
    public void close() {
        renewals.shutdownNow();
        leader.shutdownNow();
    }
}
