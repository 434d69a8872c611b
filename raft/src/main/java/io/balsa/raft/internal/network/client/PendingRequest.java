package io.balsa.raft.internal.network.client;

import io.balsa.raft.internal.network.proto.ClientRequestFrame;
import io.balsa.raft.internal.network.wire.ClientCodec;
import io.balsa.raft.internal.network.wire.CommonFrames;
import io.balsa.raft.internal.network.wire.FrameBatch;
import io.balsa.raft.internal.network.wire.RequestKind;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.ProgressFuture;
import io.balsa.raft.internal.port.Watcher;
import java.util.concurrent.TimeUnit;

/** A request of a client and the future of its response. */
public final class PendingRequest extends ProgressFuture {
    /** What became of the copy that a spare connection has carried; see {@link ServerLink}. */
    enum Copy {
        NONE,
        IN_FLIGHT,
        REJECTED,
        /** One of the two may be applied, and no response will say so. */
        IN_DOUBT
    }

    private final long id;
    private final ClientRequest request;
    private final long timeoutMillis;
    /** Null for requests that {@link CommonFrames} writes. */
    private final ClientRequestFrame frame;

    private final int size;
    /** Written while holding the lock of this object, since the caller may withdraw the request at the same moment. */
    private boolean sent;

    private boolean withdrawn;
    /** Whether the caller has tried to withdraw it. A session then sends it again, usually to another server. */
    private volatile boolean isGivenUp;

    private String group = "";
    private long endNanos;
    private Copy copy = Copy.NONE;

    /**
     * @param id unique on the connection
     * @param timeoutMillis a request without a response ends after this time
     */
    PendingRequest(long id, ClientRequest request, long timeoutMillis) {
        this.id = id;
        this.request = request;
        this.timeoutMillis = timeoutMillis;
        int common = CommonFrames.size(id, request);
        boolean isCommon = common != CommonFrames.NOT_COMMON;
        frame = isCommon ? null : ClientCodec.toFrame(id, request);
        size = isCommon ? common : frame.getSerializedSize();
    }

    /** The correlation id, which its responses carry. */
    public long id() {
        return id;
    }

    public ClientRequest request() {
        return request;
    }

    /** Its group on a connection that groups share; otherwise empty. */
    public String group() {
        return group;
    }

    /** Called before the request is submitted. */
    void setGroup(String name) {
        group = name;
    }

    long timeoutMillis() {
        return timeoutMillis;
    }

    /** Starts the timeout, and returns the time at which it ends. */
    long startTimeout(long nowNanos) {
        endNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        return endNanos;
    }

    /** The time until the timeout ends; 0 or negative afterwards. */
    long remainingNanos(long nowNanos) {
        return endNanos - nowNanos;
    }

    /** The bytes of its frame. */
    public int size() {
        return size;
    }

    /** Whether it may have changed something if the server has received it. */
    boolean isChange() {
        return request.isChange();
    }

    /** Whether it keeps a session alive or releases something, and so may pass other requests and arrive twice. */
    boolean isUpkeep() {
        return RequestKind.of(request) == RequestKind.UPKEEP;
    }

    boolean mayBeCopied() {
        return sent && copy == Copy.NONE && isUpkeep();
    }

    boolean isCopyInFlight() {
        return copy == Copy.IN_FLIGHT;
    }

    boolean mayCopyBeApplied() {
        return copy == Copy.IN_FLIGHT || copy == Copy.IN_DOUBT;
    }

    void setCopy(Copy state) {
        copy = state;
    }

    /** Gets the answers before the response. */
    Watcher watcher() {
        return request instanceof ClientRequest.Read read ? read.watcher() : Watcher.NONE;
    }

    /** Whether the server may keep it for a time that the client has chosen. */
    boolean mayWait() {
        return RequestKind.waitMillis(request) > 0;
    }

    /** Whether the server may have received it. Called on the event loop. */
    boolean isSent() {
        return sent;
    }

    /** Called on the event loop before the request is written. False if the caller withdrew it. */
    synchronized boolean markSent() {
        sent = !withdrawn;
        return sent;
    }

    /** Called on any thread. False if the request may have been sent. */
    synchronized boolean withdraw() {
        isGivenUp = true;
        withdrawn = !sent;
        return withdrawn;
    }

    boolean isGivenUp() {
        return isGivenUp;
    }

    void addTo(FrameBatch batch) {
        if (frame == null) {
            CommonFrames.write(batch.add(size), id, request);
        } else {
            batch.add(frame);
        }
    }
}
