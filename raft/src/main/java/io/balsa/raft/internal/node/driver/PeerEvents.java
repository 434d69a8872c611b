package io.balsa.raft.internal.node.driver;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.InvariantViolation;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.node.membership.MembershipWatch;
import io.balsa.raft.internal.node.membership.Rivals;
import io.balsa.raft.internal.port.transport.Refusal;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.StorageException;
import java.util.function.Consumer;

/** Takes what the transport tells of other servers, and passes it to the driver or to the {@link MembershipWatch}. */
public final class PeerEvents implements Transport.Receiver {
    private final RaftDriver driver;
    private final MembershipWatch membership;
    private final Rivals rivals;
    private final Consumer<Throwable> onFailure;

    /** @param onFailure called when a storage fails or an entry was damaged in memory; the node must halt then */
    public PeerEvents(RaftDriver driver, MembershipWatch membership, Rivals rivals, Consumer<Throwable> onFailure) {
        this.driver = driver;
        this.membership = membership;
        this.rivals = rivals;
        this.onFailure = onFailure;
    }

    @Override
    public boolean onMessage(Message message) {
        return !rivals.admits(message) || driver.receive(message);
    }

    @Override
    public void onReport(NodeId peer, byte[] report) {
        if (!rivals.takes(peer, report)) {
            driver.report(peer, report);
        }
    }

    @Override
    public void onSignOfLife(NodeId peer) {
        driver.signOfLife(peer);
    }

    @Override
    public void onDamage(InvariantViolation damage) {
        onFailure.accept(damage);
    }

    @Override
    public void onUnreachable(NodeId peer) {
        driver.unreachable(peer);
    }

    @Override
    public void onRefused(NodeId peer, Exclusion.Reason reason, String text) {
        Refusal.Kind kind = reason == Exclusion.Reason.REMOVED ? Refusal.Kind.REMOVED : Refusal.Kind.OTHER_DIRECTORY;
        onRefused(peer, new Refusal(kind, false, text));
    }

    @Override
    public void onRefused(NodeId peer, Refusal refusal) {
        membership.refused(peer, refusal);
    }

    @Override
    public void onWelcome(NodeId peer) {
        rivals.connected(peer);
        try {
            membership.welcome(peer);
        } catch (StorageException failure) {
            onFailure.accept(failure);
        }
    }
}
