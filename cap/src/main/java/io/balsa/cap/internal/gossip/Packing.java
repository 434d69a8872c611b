package io.balsa.cap.internal.gossip;

/** A library that compresses. Loaded only when it is used, since applications may not have it. */
interface Packing {
    byte[] pack(byte[] bytes, int level);

    /**
     * Reverses {@link #pack}.
     *
     * @param sizeBytes how many bytes there were before
     */
    byte[] unpack(byte[] packed, int sizeBytes) throws MalformedMessageException;
}
