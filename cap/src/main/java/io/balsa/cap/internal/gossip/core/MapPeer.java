package io.balsa.cap.internal.gossip.core;

import io.balsa.cap.gossip.core.VersionVector;

/** Another member, as far as a replica knows it. */
final class MapPeer {
    boolean isConnected;
    /** What it said last that it has seen. */
    VersionVector seen = VersionVector.EMPTY;
    /** Whether it said so since the last look at ended runs. A member that is silent may have more by now. */
    boolean isHeard;

    /** The hash of its copy, as it last reported. */
    long hash;

    /** The number of this replica's last write that was sent to it. */
    long sent;
    /** The writes that this replica had when the peer last asked. If the peer lacks one of them when it asks again, that was lost. */
    VersionVector hadAtLastAsk = VersionVector.EMPTY;
    /** Whether it is to hear that its writes have come. */
    boolean awaitsConfirmation;

    void connect(VersionVector present) {
        isConnected = true;
        hadAtLastAsk = present;
    }
}
