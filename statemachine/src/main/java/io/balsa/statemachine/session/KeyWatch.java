package io.balsa.statemachine.session;

/**
 * A running watch over the value of a key, or over several keys.
 *
 * <p>Listeners run in order, on a pool that all watches share. If one blocks, its changes wait in the history, and another
 * thread serves the other watches.
 *
 * <p>A watch can resume from a compacted revision if the dropped changes were to other keys, its range has at most 50,000 keys,
 * and the server has not restarted since. One client can have 16,384 active watches, and further ones queue.
 */
public interface KeyWatch extends AutoCloseable {
    /**
     * The listener has got everything up to this log index. {@link KeyValues#watchFrom} can continue from here, also in another session.
     *
     * @return 0 before the first call of the listener, and always for {@link StateClient#watchKey}
     */
    default long revision() {
        return 0;
    }

    /** Ends the watch. A call of the listener that is running finishes; no other follows. Closing twice does nothing. */
    @Override
    void close();
}
