package io.balsa.statemachine.internal.client.engine;

/** For how long a command is sent again. Each policy ends with the command's session, and with a rejection. */
public enum Retry {

    /** Until the request timeout. After that its outcome may be unknown. */
    UNTIL_TIMEOUT,
    /** Until its outcome is known. It fails with the request timeout only if it was certainly not applied. */
    UNTIL_KNOWN,
    /** Until the cluster responds, even if no server can be reached for a long time. */
    UNTIL_RESPONSE
}
