package io.balsa.cap.internal.detection;

import io.balsa.raft.core.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * What detectors send to each other.
 *
 * @param number of a question, which its answers repeat
 * @param target which member is there, or is to be asked; empty for the other kinds
 * @param views what the sender knows of the members
 */
public record DetectionMessage(Kind kind, long number, Optional<NodeId> target, List<MemberView> views) {
    /** Why a message is sent. */
    public enum Kind {
        /** The sender is there. It names the members whose heartbeats it hears. */
        HEARTBEAT,
        /** Asks for an {@link #ANSWER}. */
        QUESTION,
        /** The target is there: the sender itself, or a member that it has asked for the receiver. */
        ANSWER,
        /** Asks the receiver to question the target, which does not answer the sender. */
        RELAYED_QUESTION,
        /** The target of a {@link #RELAYED_QUESTION} does not answer the sender either. Shows that the sender itself can be reached. */
        NO_ANSWER
    }

    public DetectionMessage {
        views = List.copyOf(views);
    }
}
