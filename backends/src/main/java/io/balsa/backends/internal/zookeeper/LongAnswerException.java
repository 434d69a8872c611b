package io.balsa.backends.internal.zookeeper;

import org.apache.zookeeper.KeeperException;

/** The client may have closed the connection because an answer was too long for it. */
public final class LongAnswerException extends KeeperException {
    private static final long serialVersionUID = 1L;

    private final String message;

    public LongAnswerException(String path, int names) {
        super(Code.CONNECTIONLOSS);
        message = "the connection was lost while the " + names + " names below " + path
                + " were listed; if the client logs"
                + " 'Packet len … is out of range', start this process with a larger -Djute.maxbuffer=…";
    }

    @Override
    public String getMessage() {
        return message;
    }
}
