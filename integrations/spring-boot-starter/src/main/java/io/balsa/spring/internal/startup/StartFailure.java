package io.balsa.spring.internal.startup;

import io.balsa.raft.internal.base.logging.Redacted;

/** The application can't start because of its use of Balsa. Spring Boot shows the message and the action that corrects it. */
public final class StartFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String action;

    /** @param action what to do, in whole sentences */
    public StartFailure(String message, String action) {
        this(message, action, null);
    }

    public StartFailure(String message, String action, Throwable cause) {
        super(Redacted.keys(message), cause);
        this.action = action;
    }

    public String action() {
        return action;
    }
}
