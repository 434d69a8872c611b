package io.balsa.statemachine.internal.client.wire;

import io.balsa.raft.internal.client.Durations;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.LockHolder;
import io.balsa.statemachine.internal.proto.LockState;
import io.balsa.statemachine.internal.proto.LockWaiter;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.LockMode;
import io.balsa.statemachine.session.LockRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Converts locks between the API and the protocol (state.proto). */
public final class LockWire {
    private LockWire() {}

    /**
     * The command for a request.
     *
     * @param waitMillis the remaining wait
     */
    public static AcquireLock acquire(LockRequest request, long holder, long waitMillis) {
        return acquire(request, holder, waitMillis, 0);
    }

    /** The same for a waiter that promises keep-alives; see {@code AcquireLock.max_silence_millis}. */
    public static AcquireLock acquire(LockRequest request, long holder, long waitMillis, int maxSilenceMillis) {
        return AcquireLock.newBuilder()
                .setName(request.name())
                .setHolder(holder)
                .setTtlMillis(Durations.toMillis(request.ttl()))
                .setWaitMillis(waitMillis)
                .setMaxSilenceMillis(maxSilenceMillis)
                .setMode(
                        switch (request.mode()) {
                            case EXCLUSIVE -> io.balsa.statemachine.internal.proto.LockMode.LOCK_MODE_EXCLUSIVE;
                            case SHARED -> io.balsa.statemachine.internal.proto.LockMode.LOCK_MODE_SHARED;
                            case PERMITS -> io.balsa.statemachine.internal.proto.LockMode.LOCK_MODE_PERMITS;
                        })
                .setPermits(request.permits())
                .setCapacity(request.capacity())
                .setData(request.data())
                .build();
    }

    public static LockInfo info(String name, LockState state, String what) {
        if (!state.getHeld()) {
            return LockInfo.free(name);
        }
        long now = state.getNowMillis();
        List<LockInfo.Holder> holders = state.getHoldersList().stream()
                .map(holder -> holder(name, holder, now))
                .toList();
        return new LockInfo(
                name,
                mode(state.getMode(), what),
                state.getCapacity(),
                state.getPermits(),
                holders,
                Math.max(holders.size(), state.getHolderCount()),
                state.getWaitersList().stream()
                        .map(waiter -> waiter(waiter, now, what))
                        .toList(),
                state.getWaiterCount(),
                state.getVersion());
    }

    private static LockInfo.Holder holder(String name, LockHolder holder, long nowMillis) {
        return new LockInfo.Holder(
                new LockId(name, holder.getSession(), holder.getHolder(), holder.getToken()),
                holder.getClientName(),
                holder.getCount(),
                holder.getPermits(),
                between(holder.getGrantedMillis(), nowMillis),
                between(nowMillis, holder.getDeadlineMillis()),
                holder.getData());
    }

    private static LockInfo.Waiter waiter(LockWaiter waiter, long nowMillis, String what) {
        return new LockInfo.Waiter(
                waiter.getSession(),
                waiter.getHolder(),
                waiter.getClientName(),
                mode(waiter.getMode(), what),
                waiter.getPermits(),
                waiter.getSinceMillis() == 0
                        ? Optional.empty()
                        : Optional.of(between(waiter.getSinceMillis(), nowMillis)),
                between(nowMillis, waiter.getDeadlineMillis()),
                waiter.getData());
    }

    private static LockMode mode(io.balsa.statemachine.internal.proto.LockMode mode, String what) {
        return switch (mode) {
            case LOCK_MODE_EXCLUSIVE -> LockMode.EXCLUSIVE;
            case LOCK_MODE_SHARED -> LockMode.SHARED;
            case LOCK_MODE_PERMITS -> LockMode.PERMITS;
            case UNRECOGNIZED -> throw Wire.unexpected(what, "a lock's mode");
        };
    }

    private static Duration between(long fromMillis, long toMillis) {
        return Duration.ofMillis(Math.max(0, toMillis - fromMillis));
    }
}
