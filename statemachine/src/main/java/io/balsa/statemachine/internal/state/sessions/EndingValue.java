package io.balsa.statemachine.internal.state.sessions;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.Comparator;

/** A value that is deleted by itself: at a time, or with a session. */
public final class EndingValue extends KeyValue {
    /** A total order without ties, since a key has one value: so all servers end values in the same order. */
    public static final Comparator<EndingValue> BY_DEADLINE =
            Comparator.comparingLong(EndingValue::deadlineMillis).thenComparing(KeyValue::key, Arrays::compareUnsigned);

    private final LiveSession session;
    private final long deadlineMillis;

    /**
     * @param session with which the value ends, or null
     * @param deadlineMillis the replicated time at which the value ends, or 0
     */
    public EndingValue(
            byte[] key,
            ByteString value,
            long revision,
            long createRevision,
            long version,
            LiveSession session,
            long deadlineMillis) {
        super(key, value, revision, createRevision, version);
        this.session = session;
        this.deadlineMillis = deadlineMillis;
    }

    /** Its end is not part of what {@code OverwrittenValues} stores. */
    @Override
    public boolean canOverwrite(ByteString value) {
        return false;
    }

    public LiveSession session() {
        return session;
    }

    public long deadlineMillis() {
        return deadlineMillis;
    }
}
