package io.balsa.statemachine.internal.client.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.Durations;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.CompareAndSet;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.KeyEvent;
import io.balsa.statemachine.internal.proto.KeyState;
import io.balsa.statemachine.internal.proto.ListedKey;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.session.Expected;
import io.balsa.statemachine.session.KeyChange;
import io.balsa.statemachine.session.KeyInfo;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceEvent;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceList;
import io.balsa.statemachine.session.ServiceStatus;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Converts between the API and the protocol (state.proto). */
public final class Wire {
    private static final int MAX_PORT = 65_535;

    /** The format of the queries of this client. */
    static final int QUERY_VERSION = 1;

    private Wire() {}

    public static byte[] query(Consumer<Query.Builder> fill) {
        Query.Builder query = Query.newBuilder();
        fill.accept(query);
        return query(query);
    }

    public static byte[] query(Query.Builder query) {
        return query.setVersion(QUERY_VERSION).build().toByteArray();
    }

    /** An encoded query with {@code Query.generation}. Protobuf takes fields in any order. */
    public static byte[] inGeneration(byte[] query, long generation) {
        return generation == 0
                ? query
                : ByteBuffer.allocate(query.length + 1 + Long.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .put(query)
                        .put((byte) (Query.GENERATION_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_FIXED64))
                        .putLong(generation)
                        .array();
    }

    public static Result result(byte[] bytes, String what) {
        try {
            return Result.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw withCause(unreadableResult(what), e);
        }
    }

    /** The result of a command; null if it can't be read. */
    public static Result resultOrNull(byte[] bytes) {
        try {
            return Result.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    /** The failure of a command whose result can't be read. */
    public static RequestException unreadableResult(String what) {
        return new OutcomeUnknownException(what
                + ": the result of the cluster can't be read; the cluster may be newer than this client:"
                + " update the client, and read the state to find out");
    }

    /** Why a command was refused; {@code UNSPECIFIED} if it was not, or if the result can't be read. */
    public static Error.Code errorCode(byte[] bytes) {
        try {
            return Result.parseFrom(bytes).getError().getCode();
        } catch (InvalidProtocolBufferException e) {
            return Error.Code.UNSPECIFIED;
        }
    }

    public static Answer answer(byte[] bytes, String what) {
        try {
            return Answer.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw withCause(
                    new NotAppliedException(what
                            + ": the answer of the cluster can't be read; the cluster may be newer than this client:"
                            + " update the client"),
                    e);
        }
    }

    /** The failure of a request whose result or answer has a type that this client does not know. */
    public static OutcomeUnknownException unexpected(String what, Object kind) {
        return new OutcomeUnknownException(what + ": the cluster answered " + kind
                + ", which this client does not know; the cluster may be newer than"
                + " this client: update the client");
    }

    public static <E extends RequestException> E withCause(E exception, Throwable cause) {
        exception.initCause(cause);
        return exception;
    }

    public static io.balsa.statemachine.internal.proto.ServiceInstance toProto(ServiceInstance instance) {
        return io.balsa.statemachine.internal.proto.ServiceInstance.newBuilder()
                .setName(instance.name())
                .setId(instance.id())
                .setAddress(instance.address())
                .setPort(instance.port())
                .putAllMetadata(instance.metadata())
                .setVersion(instance.version())
                .setStatus(
                        switch (instance.status()) {
                            case UNKNOWN -> io.balsa.statemachine.internal.proto.ServiceStatus.SERVICE_STATUS_UNKNOWN;
                            case HEALTHY -> io.balsa.statemachine.internal.proto.ServiceStatus.SERVICE_STATUS_HEALTHY;
                            case UNHEALTHY ->
                                io.balsa.statemachine.internal.proto.ServiceStatus.SERVICE_STATUS_UNHEALTHY;
                        })
                .build();
    }

    public static ServiceList serviceList(io.balsa.statemachine.internal.proto.ServiceList list) {
        return new ServiceList(
                list.getServicesList().stream().map(Wire::registered).toList(), list.getIndex());
    }

    public static ServiceEvent serviceEvent(io.balsa.statemachine.internal.proto.ServiceEvent event) {
        ServiceEvent.Kind kind =
                switch (event.getKind()) {
                    case REGISTERED -> ServiceEvent.Kind.REGISTERED;
                    case UPDATED -> ServiceEvent.Kind.UPDATED;
                    case DEREGISTERED -> ServiceEvent.Kind.DEREGISTERED;
                    case EXPIRED -> ServiceEvent.Kind.EXPIRED;
                    case UNSPECIFIED, UNRECOGNIZED -> throw unexpected("watch services", event.getKind());
                };
        return new ServiceEvent(event.getIndex(), kind, registered(event.getService()));
    }

    public static RegisteredService registered(io.balsa.statemachine.internal.proto.RegisteredService service) {
        io.balsa.statemachine.internal.proto.ServiceInstance instance = service.getInstance();
        ServiceStatus status =
                switch (instance.getStatus()) {
                    case SERVICE_STATUS_HEALTHY -> ServiceStatus.HEALTHY;
                    case SERVICE_STATUS_UNHEALTHY -> ServiceStatus.UNHEALTHY;
                    case SERVICE_STATUS_UNKNOWN, UNRECOGNIZED -> ServiceStatus.UNKNOWN;
                };
        if (instance.getPort() < 0 || instance.getPort() > MAX_PORT) {
            throw unexpected("watch services", "port " + Integer.toUnsignedString(instance.getPort()));
        }
        return new RegisteredService(
                new ServiceInstance(
                        instance.getName(),
                        instance.getId(),
                        instance.getAddress(),
                        instance.getPort(),
                        instance.getMetadataMap(),
                        instance.getVersion(),
                        status),
                service.getSession(),
                service.getRegistrationIndex(),
                service.getIsFailingCheck(),
                service.getCheckReason());
    }

    public static Optional<KeyValue> keyValue(String key, KeyState state) {
        return state.getExists()
                ? Optional.of(new KeyValue(
                        key,
                        state.getValue().toByteArray(),
                        state.getRevision(),
                        state.getCreateRevision(),
                        state.getVersion(),
                        state.getSession(),
                        remaining(state.getRemainingMillis())))
                : Optional.empty();
    }

    public static KeyInfo keyInfo(ListedKey key) {
        KeyValue shown = new KeyValue(
                key.getKey(),
                key.getValue().toByteArray(),
                key.getRevision(),
                key.getCreateRevision(),
                key.getVersion(),
                key.getSession(),
                remaining(key.getRemainingMillis()));
        return new KeyInfo(shown, key.getSize());
    }

    public static KeyChange keyChange(KeyEvent event) {
        String key = event.getKey();
        KeyChange.Kind kind =
                switch (event.getKind()) {
                    case WRITTEN -> KeyChange.Kind.WRITTEN;
                    case DELETED -> KeyChange.Kind.DELETED;
                    case EXPIRED -> KeyChange.Kind.EXPIRED;
                    case SESSION_ENDED -> KeyChange.Kind.SESSION_ENDED;
                    case UNSPECIFIED, UNRECOGNIZED -> throw unexpected("watch keys", event.getKind());
                };
        Optional<KeyValue> value = kind == KeyChange.Kind.WRITTEN
                ? Optional.of(new KeyValue(
                        key,
                        event.getValue().toByteArray(),
                        event.getRevision(),
                        event.getCreateRevision(),
                        event.getVersion(),
                        event.getSession(),
                        remaining(event.getRemainingMillis())))
                : Optional.empty();
        return new KeyChange(kind, key, value, keyValue(key, event.getPrevious()), event.getRevision());
    }

    private static Optional<Duration> remaining(long millis) {
        return millis == 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
    }

    public static io.balsa.statemachine.internal.proto.Lifetime lifetime(Lifetime lifetime) {
        io.balsa.statemachine.internal.proto.Lifetime.Builder message =
                io.balsa.statemachine.internal.proto.Lifetime.newBuilder();
        if (lifetime.equals(Lifetime.keep())) {
            return message.setKeep(true).build();
        }
        return lifetime.ttl()
                .map(ttl -> message.setTtlMillis(Durations.toMillis(ttl)))
                .orElseGet(() -> message.setWithSession(true))
                .build();
    }

    public static CompareAndSet compareAndSet(String key, Expected expected, byte[] newValue) {
        CompareAndSet.Builder command =
                CompareAndSet.newBuilder().setKey(key).setNewValue(RequestChecks.value(newValue));
        if (expected instanceof Expected.Revision revision) {
            command.setRevision(revision.revision());
        } else if (expected instanceof Expected.Value value) {
            command.setValue(RequestChecks.value(value.value()));
        } else {
            command.setAbsent(true);
        }
        return command.build();
    }
}
