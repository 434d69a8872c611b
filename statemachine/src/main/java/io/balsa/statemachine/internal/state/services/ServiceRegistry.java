package io.balsa.statemachine.internal.state.services;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.statemachine.internal.proto.DeregisterService;
import io.balsa.statemachine.internal.proto.RegisterService;
import io.balsa.statemachine.internal.proto.RegisteredService;
import io.balsa.statemachine.internal.proto.ReportCheck;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.ServiceEvent;
import io.balsa.statemachine.internal.proto.ServiceInstance;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.sessions.LiveSession;
import io.balsa.statemachine.internal.state.sessions.Results;
import io.balsa.statemachine.internal.state.sessions.ServiceKey;
import io.balsa.statemachine.internal.state.sessions.SessionTable;
import io.balsa.statemachine.internal.state.tables.Checks;
import io.balsa.statemachine.internal.state.tables.HeapSize;
import io.balsa.statemachine.internal.state.tables.ParkedReads;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.SnapshotSection;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.tables.StateTable;
import io.balsa.statemachine.internal.state.time.ReplicatedClock;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.stream.StreamSupport;

/** Stores the service instances, each with the session that registered it last. Each change is added to the event history. */
public final class ServiceRegistry {
    private static final int MAX_PORT = 65535;

    /** The metadata key of the health check that an instance asks for. */
    private static final String CHECK = "check";

    private final StateMachineLimits limits;
    private final Checks checks;
    private final ReplicatedClock clock;
    private final SessionTable sessions;
    private final EventHistory history;
    private final ParkedReads parkedReads;
    private final IntSupplier usedFormat;
    private final StateTable<ServiceKey, RegisteredService> services = StateTable.sorted();

    /** The bytes of all instances. */
    private long bytes;

    private long heapBytes;

    public ServiceRegistry(
            StateMachineLimits limits,
            ReplicatedClock clock,
            SessionTable sessions,
            EventHistory history,
            ParkedReads parkedReads,
            IntSupplier usedFormat) {
        this.limits = limits;
        this.checks = new Checks(limits);
        this.clock = clock;
        this.sessions = sessions;
        this.history = history;
        this.parkedReads = parkedReads;
        this.usedFormat = usedFormat;
    }

    /**
     * Registers an instance for a session. If another session has registered it, the command decides: the instance moves to
     * this session, or it stays as it is and the result says so.
     */
    public Result register(LiveSession session, RegisterService command) throws Refused {
        ServiceInstance instance = command.getInstance();
        RegisteredService before = services.get(keyOf(instance));
        if (before != null) {
            // The keys keep their strings, which the heap estimate counts only once.
            instance = instance.toBuilder()
                    .setName(before.getInstance().getName())
                    .setId(before.getInstance().getId())
                    .build();
        }
        check(instance);
        if (isTaken(session, command, before)) {
            return Results.taken(before);
        }
        checkLimits(instance, before, 0, 0);
        boolean isFailing = before != null && before.getIsFailingCheck() && hasSameCheck(before, instance);
        RegisteredService registered = RegisteredService.newBuilder()
                .setInstance(instance)
                .setSession(session.id())
                .setRegistrationIndex(clock.index())
                .setIsFailingCheck(isFailing)
                .setCheckReason(isFailing ? before.getCheckReason() : "")
                .build();
        store(keyOf(instance), registered);
        tell(before == null ? ServiceEvent.Kind.REGISTERED : ServiceEvent.Kind.UPDATED, registered);
        return Results.registered(clock.index());
    }

    /**
     * Whether an instance can be registered, or belongs to another session. Changes nothing, and refuses what would exceed a limit.
     *
     * @param earlier how many instances the same transaction registers before this one
     * @param earlierBytes their bytes
     */
    public boolean canRegister(LiveSession session, RegisterService command, int earlier, long earlierBytes)
            throws Refused {
        ServiceInstance instance = command.getInstance();
        check(instance);
        RegisteredService before = services.get(keyOf(instance));
        if (isTaken(session, command, before)) {
            return false;
        }
        checkLimits(instance, before, earlier, earlierBytes);
        return true;
    }

    private void checkLimits(ServiceInstance instance, RegisteredService before, int earlier, long earlierBytes)
            throws Refused {
        long beforeBytes = before == null ? 0 : before.getInstance().getSerializedSize();
        if (before == null && services.size() + earlier >= limits.of(StateLimit.INSTANCES)) {
            throw Refused.limit("there are " + limits.of(StateLimit.INSTANCES) + " service instances");
        }
        if (bytes + earlierBytes - beforeBytes + instance.getSerializedSize()
                > limits.of(StateLimit.ALL_INSTANCE_BYTES)) {
            throw Refused.limit("service instances have " + limits.of(StateLimit.ALL_INSTANCE_BYTES) + " bytes");
        }
    }

    /**
     * A new registration keeps the last result of the health check if address and check are the same. Otherwise the old
     * result does not apply, and without a check no later result would correct it.
     */
    private static boolean hasSameCheck(RegisteredService registered, ServiceInstance instance) {
        ServiceInstance before = registered.getInstance();
        return before.getAddress().equals(instance.getAddress())
                && before.getPort() == instance.getPort()
                && instance.containsMetadata(CHECK)
                && instance.getMetadataOrThrow(CHECK).equals(before.getMetadataOrDefault(CHECK, ""));
    }

    /** Stores the result of a health check until the next result, or until the address or the check of the instance changes. */
    public Result reportCheck(ReportCheck command) throws Refused {
        // Older servers ignore the reason, and all servers must have the same state.
        String reason =
                command.getFailing() && usedFormat.getAsInt() >= FormatVersions.EIGHTH ? command.getReason() : "";
        checks.nameOrEmpty("the reason", reason);
        checks.name("the service's name", command.getName());
        checks.name("the instance's id", command.getId());
        ServiceKey key = new ServiceKey(command.getName(), command.getId());
        RegisteredService registered = services.get(key);
        if (registered == null || registered.getRegistrationIndex() != command.getRegistrationIndex()) {
            return Results.checkReported(false);
        }
        if (registered.getIsFailingCheck() != command.getFailing()
                || !registered.getCheckReason().equals(reason)) {
            RegisteredService changed = registered.toBuilder()
                    .setIsFailingCheck(command.getFailing())
                    .setCheckReason(reason)
                    .build();
            store(key, changed);
            tell(ServiceEvent.Kind.UPDATED, changed);
        }
        return Results.checkReported(true);
    }

    private static boolean isTaken(LiveSession session, RegisterService command, RegisteredService registered) {
        return registered != null
                && command.getKeepOthers()
                && registered.getSession() != session.id()
                && !command.getOwnSessionsList().contains(registered.getSession());
    }

    private void check(ServiceInstance instance) throws Refused {
        checks.name("the service's name", instance.getName());
        checks.name("the instance's id", instance.getId());
        if (instance.getPort() < 0 || instance.getPort() > MAX_PORT) {
            throw Refused.invalid("the port is not from 0 to " + MAX_PORT);
        }
        if (instance.getSerializedSize() > limits.of(StateLimit.INSTANCE_BYTES)) {
            throw Refused.invalid("the instance has more than " + limits.of(StateLimit.INSTANCE_BYTES) + " bytes");
        }
    }

    public void check(DeregisterService command) throws Refused {
        checks.name("the service's name", command.getName());
        checks.name("the instance's id", command.getId());
    }

    /** Removes an instance, whichever session has it. {@code session} is that of the command, or null. */
    public Result deregister(LiveSession session, DeregisterService command) throws Refused {
        check(command);
        ServiceKey key = new ServiceKey(command.getName(), command.getId());
        RegisteredService registered = services.get(key);
        long wanted = command.getRegistrationIndex();
        // A late deregistration must not remove a newer registration (case 79).
        if (registered == null || (wanted != 0 && wanted != registered.getRegistrationIndex())) {
            return Results.deregistered(false);
        }
        remove(key, registered);
        // Its owner names the registration, since it may have another session by now.
        boolean isByOperator = wanted == 0 && (session == null || session.id() != registered.getSession());
        tell(ServiceEvent.Kind.DEREGISTERED, registered, isByOperator);
        return Results.deregistered(true);
    }

    /** Removes up to so many instances of a session, and returns their number. */
    public long sessionEnded(LiveSession session, long maxCount) {
        long count = 0;
        for (; count < maxCount && !session.services().isEmpty(); count++) {
            ServiceKey key = session.services().first();
            RegisteredService registered = services.get(key);
            remove(key, registered);
            tell(ServiceEvent.Kind.EXPIRED, registered);
        }
        return count;
    }

    /** Adds or replaces an instance. An update by its own session changes no sorted collection. */
    private void store(ServiceKey key, RegisteredService registered) {
        RegisteredService before = services.put(key, registered);
        account(registered, 1);
        if (before != null) {
            account(before, -1);
            if (before.getSession() == registered.getSession()) {
                return;
            }
            disown(key, before);
        }
        sessions.owner(registered.getSession()).add(key);
    }

    private void remove(ServiceKey key, RegisteredService registered) {
        services.remove(key);
        disown(key, registered);
        account(registered, -1);
    }

    private void disown(ServiceKey key, RegisteredService registered) {
        LiveSession session = sessions.owner(registered.getSession());
        session.remove(key);
    }

    /** Called for each version of an instance that enters (1) or leaves (-1) the table, so health checkers also see a check disappear. */
    private void account(RegisteredService registered, long sign) {
        bytes += sign * registered.getInstance().getSerializedSize();
        heapBytes += sign * HeapSize.of(registered);
        if (registered.getIsFailingCheck() || registered.getInstance().containsMetadata(CHECK)) {
            parkedReads.wake(new ParkedReads.CheckedTopic());
        }
    }

    private void tell(ServiceEvent.Kind kind, RegisteredService registered) {
        tell(kind, registered, false);
    }

    private void tell(ServiceEvent.Kind kind, RegisteredService registered, boolean isByOperator) {
        ServiceEvent event = ServiceEvent.newBuilder()
                .setIndex(clock.index())
                .setKind(kind)
                .setService(registered)
                .build();
        history.add(event, isByOperator);
        parkedReads.wake(new ParkedReads.ServiceTopic(registered.getInstance().getName()));
        parkedReads.wake(ParkedReads.ServiceTopic.ALL);
    }

    /** Adds an instance from a snapshot. */
    public void restore(RegisteredService registered) {
        ServiceKey key = keyOf(registered.getInstance());
        Invariant.check(!services.containsKey(key), "a service instance is registered once");
        store(key, registered);
    }

    public Optional<RegisteredService> find(ServiceKey key) {
        return Optional.ofNullable(services.get(key));
    }

    /** All instances, by name and id; a view. */
    Collection<RegisteredService> all() {
        return services.values();
    }

    /**
     * The instances after a key, of one service or of all; a view.
     *
     * @param name empty for all services
     * @param last the key before the first one, of the same service; a key with an empty name begins at the first instance
     */
    public Iterable<RegisteredService> after(String name, ServiceKey last) {
        if (name.isEmpty()) {
            return services.from(last, false);
        }
        ServiceKey first = last.name().isEmpty() ? new ServiceKey(name, "") : last;
        return () -> StreamSupport.stream(services.from(first, false).spliterator(), false)
                .takeWhile(service -> service.getInstance().getName().equals(name))
                .iterator();
    }

    /** Fixes the current instances for a snapshot. */
    public SnapshotSection cut() {
        return services.cut((key, service) ->
                List.of(SnapshotRecord.newBuilder().setService(service).build()));
    }

    int size() {
        return services.size();
    }

    public long heapBytes() {
        return heapBytes;
    }

    private static ServiceKey keyOf(ServiceInstance instance) {
        return new ServiceKey(instance.getName(), instance.getId());
    }
}
