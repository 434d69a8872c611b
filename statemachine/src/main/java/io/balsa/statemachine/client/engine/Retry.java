package io.balsa.statemachine.client.engine;

/** For how long a command is sent again. Each policy ends with the command's session. */
public enum Retry {
    /** Only while no server can have applied it. For commands without a session, whose duplicates the cluster can't recognize. */
    ONCE,
    /** Until the request timeout. After that its outcome may be unknown. */
    UNTIL_TIMEOUT,
    /** Until its outcome is known. It fails with the request timeout only if it was certainly not applied. */
    UNTIL_KNOWN,
    /** Until the cluster responds, even if no server can be reached for a long time. */
    UNTIL_RESPONSE
}
