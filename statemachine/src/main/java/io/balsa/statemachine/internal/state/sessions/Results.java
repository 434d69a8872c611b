package io.balsa.statemachine.internal.state.sessions;

import io.balsa.statemachine.internal.proto.AccessChanged;
import io.balsa.statemachine.internal.proto.BarrierArrived;
import io.balsa.statemachine.internal.proto.BarrierLeft;
import io.balsa.statemachine.internal.proto.CheckReported;
import io.balsa.statemachine.internal.proto.CounterUpdated;
import io.balsa.statemachine.internal.proto.Deleted;
import io.balsa.statemachine.internal.proto.Done;
import io.balsa.statemachine.internal.proto.GroupIdentified;
import io.balsa.statemachine.internal.proto.KeysDeleted;
import io.balsa.statemachine.internal.proto.LockGranted;
import io.balsa.statemachine.internal.proto.LockHeld;
import io.balsa.statemachine.internal.proto.LockQueued;
import io.balsa.statemachine.internal.proto.LockReleased;
import io.balsa.statemachine.internal.proto.Mismatch;
import io.balsa.statemachine.internal.proto.NotHolder;
import io.balsa.statemachine.internal.proto.PartsFinished;
import io.balsa.statemachine.internal.proto.RegisteredService;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.ServiceDeregistered;
import io.balsa.statemachine.internal.proto.ServiceRegistered;
import io.balsa.statemachine.internal.proto.ServiceTaken;
import io.balsa.statemachine.internal.proto.SessionOpened;
import io.balsa.statemachine.internal.proto.TransactionSettled;
import io.balsa.statemachine.internal.proto.Written;
import io.balsa.statemachine.internal.state.tables.Refused;
import java.util.List;

/** Makes the results of commands. */
public final class Results {
    public static final Result DONE =
            Result.newBuilder().setDone(Done.getDefaultInstance()).build();
    public static final Result NOT_HOLDER =
            Result.newBuilder().setNotHolder(NotHolder.getDefaultInstance()).build();

    /** The holder no longer has the lock. */
    static final Result RELEASED = Result.newBuilder()
            .setLockReleased(LockReleased.getDefaultInstance())
            .build();

    private Results() {}

    public static Result refused(Refused refused) {
        return Result.newBuilder().setError(refused.error()).build();
    }

    /**
     * The result of opening a session.
     *
     * @param maxResults 0 for the limit that all versions have
     */
    public static Result opened(LiveSession session, long maxResults, long generation) {
        return Result.newBuilder()
                .setSessionOpened(SessionOpened.newBuilder()
                        .setSession(session.id())
                        .setMaxResults((int) maxResults)
                        .setGeneration(generation))
                .build();
    }

    public static Result granted(Holding holding) {
        return Result.newBuilder()
                .setLockGranted(LockGranted.newBuilder()
                        .setToken(holding.token())
                        .setCount(holding.count())
                        .setDeadlineMillis(holding.deadlineMillis()))
                .build();
    }

    public static Result queued(int position) {
        return Result.newBuilder()
                .setLockQueued(LockQueued.newBuilder().setPosition(position))
                .build();
    }

    public static Result held(Holding holding) {
        return Result.newBuilder()
                .setLockHeld(
                        LockHeld.newBuilder().setSession(holding.session().id()).setToken(holding.token()))
                .build();
    }

    public static Result released(int remainingCount) {
        if (remainingCount == 0) {
            return RELEASED;
        }
        return Result.newBuilder()
                .setLockReleased(LockReleased.newBuilder().setRemainingCount(remainingCount))
                .build();
    }

    public static Result registered(long registrationIndex) {
        return Result.newBuilder()
                .setServiceRegistered(ServiceRegistered.newBuilder().setRegistrationIndex(registrationIndex))
                .build();
    }

    public static Result taken(RegisteredService other) {
        return Result.newBuilder()
                .setServiceTaken(ServiceTaken.newBuilder()
                        .setSession(other.getSession())
                        .setRegistrationIndex(other.getRegistrationIndex()))
                .build();
    }

    public static Result checkReported(boolean existed) {
        return Result.newBuilder()
                .setCheckReported(CheckReported.newBuilder().setExisted(existed))
                .build();
    }

    public static Result deregistered(boolean existed) {
        return Result.newBuilder()
                .setServiceDeregistered(ServiceDeregistered.newBuilder().setExisted(existed))
                .build();
    }

    public static Result written(long revision) {
        return Result.newBuilder()
                .setWritten(Written.newBuilder().setRevision(revision))
                .build();
    }

    public static Result deleted(boolean existed) {
        return Result.newBuilder()
                .setDeleted(Deleted.newBuilder().setExisted(existed))
                .build();
    }

    public static Result keysDeleted(int count, boolean hasMore) {
        return Result.newBuilder()
                .setKeysDeleted(KeysDeleted.newBuilder().setCount(count).setMore(hasMore))
                .build();
    }

    /**
     * The result of a write whose comparison has failed.
     *
     * @param current the present value of the key, or null
     */
    public static Result mismatch(KeyValue current) {
        Mismatch.Builder mismatch = Mismatch.newBuilder();
        if (current != null) {
            mismatch.setExists(true).setValue(current.value()).setRevision(current.revision());
        }
        return Result.newBuilder().setMismatch(mismatch).build();
    }

    public static Result counterChanged(long before, long after) {
        return counter(before, after, true);
    }

    public static Result counterKept(long value) {
        return counter(value, value, false);
    }

    private static Result counter(long before, long after, boolean applied) {
        return Result.newBuilder()
                .setCounterUpdated(CounterUpdated.newBuilder()
                        .setBefore(before)
                        .setAfter(after)
                        .setApplied(applied))
                .build();
    }

    /**
     * The result of an arrival that must wait.
     *
     * @param waiting the number of parties that wait at the barrier, with the new one
     */
    public static Result arrived(int waiting) {
        return Result.newBuilder()
                .setBarrierArrived(BarrierArrived.newBuilder().setWaiting(waiting))
                .build();
    }

    public static Result passed(long generation) {
        return Result.newBuilder()
                .setBarrierArrived(BarrierArrived.newBuilder().setPassed(true).setGeneration(generation))
                .build();
    }

    public static Result left(BarrierLeft.Kind kind, long generation) {
        return Result.newBuilder()
                .setBarrierLeft(BarrierLeft.newBuilder().setKind(kind).setGeneration(generation))
                .build();
    }

    /**
     * The result of finishing prepared parts.
     *
     * @param existed whether there was such a part, for each transaction
     */
    public static Result partsFinished(List<Boolean> existed, long revision) {
        return Result.newBuilder()
                .setPartsFinished(
                        PartsFinished.newBuilder().addAllExisted(existed).setRevision(revision))
                .build();
    }

    public static Result settled(boolean committed) {
        return Result.newBuilder()
                .setTransactionSettled(TransactionSettled.newBuilder().setCommitted(committed))
                .build();
    }

    public static Result identified(String group) {
        return Result.newBuilder()
                .setGroupIdentified(GroupIdentified.newBuilder().setId(group))
                .build();
    }

    /**
     * The result of a change of users, roles or tokens.
     *
     * @param token the id of a new token, or 0
     */
    public static Result accessChanged(boolean existed, long token) {
        return Result.newBuilder()
                .setAccessChanged(AccessChanged.newBuilder().setExisted(existed).setToken(token))
                .build();
    }
}
