package io.balsa.raft.internal.storage.log;

/** A log that deletes its entries only in whole segments. */
interface HasSegments {
    /** Makes the next append begin a segment, so that all earlier entries can be deleted. */
    void endSegment();
}
