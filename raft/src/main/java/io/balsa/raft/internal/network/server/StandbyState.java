package io.balsa.raft.internal.network.server;

import io.balsa.raft.internal.port.RaftService;
import io.netty.channel.Channel;

/**
 * Whether a client keeps a connection only for a failover. Such a standby connection yields its place to an active
 * client, and closes when its credentials are withdrawn, which no request would reveal. Used on the event loop.
 */
final class StandbyState {
    private final Channel channel;
    private final ClientCapacity capacity;
    private final RaftService user;
    private boolean isStandby;
    private boolean isChecking;

    /**
     * @param user the service that checks the client's permissions
     * @param isStandby whether the connection was admitted as a standby
     */
    StandbyState(Channel channel, ClientCapacity capacity, RaftService user, boolean isStandby) {
        this.channel = channel;
        this.capacity = capacity;
        this.user = user;
        this.isStandby = isStandby;
    }

    /** Called for each ping by which the client says that it does not need the connection now. */
    void begin() {
        if (!isStandby) {
            isStandby = true;
            capacity.standBy(channel);
        }
        checkLogin();
    }

    /** Called for each request. */
    void end() {
        if (isStandby) {
            isStandby = false;
            capacity.activate(channel);
        }
    }

    /** Also logs the client in again if the users have changed, so that a failover needs no password hash. */
    // A check that fails is repeated with the next ping, and nothing waits for the close.
    @SuppressWarnings("FutureReturnValueIgnored")
    void checkLogin() {
        if (!isStandby || isChecking) {
            return;
        }
        isChecking = true;
        user.confirmLogin()
                .whenCompleteAsync(
                        (isValid, failure) -> {
                            isChecking = false;
                            if (failure == null && !isValid && isStandby) {
                                channel.close();
                            }
                        },
                        channel.eventLoop());
    }
}
