package io.balsa.lock;

/**
 * A lock was lost while its holder still worked: its time ended, another holder got it, or its session ended. Work after the loss
 * may have overlapped with the next holder's.
 */
public final class LockLostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LockLostException(String key) {
        super("the lock '" + key
                + "' was lost before it was released; another holder may have worked at the same time;"
                + " let the protected resource refuse older fencing tokens");
    }

    LockLostException(String key, String reason) {
        super("the lock '" + key + "' was lost before its work had finished: " + reason);
    }
}
