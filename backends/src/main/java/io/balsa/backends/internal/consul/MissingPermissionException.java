package io.balsa.backends.internal.consul;

import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.Futures;
import java.util.function.Supplier;
import org.kiwiproject.consul.ConsulException;

/** The client's token lacks a permission. The request fails until an operator changes the token's policy. */
public final class MissingPermissionException extends ConsulException {
    private static final long serialVersionUID = 1L;
    private static final int FORBIDDEN = 403;

    /** @param permission the permission in Consul's words, with its resource */
    public MissingPermissionException(String permission, Throwable refusal) {
        super("the client's token lacks the permission " + permission + " (" + refusal.getMessage() + ")", refusal);
    }

    /**
     * Sends a request, whose failure names the missing permission.
     *
     * @param permission the permission that the request needs, in Consul's words
     */
    public static <T> T named(String permission, Supplier<T> request) {
        try {
            return request.get();
        } catch (ConsulException e) {
            throw isMissing(e) ? new MissingPermissionException(permission, e) : e;
        }
    }

    /** The same for the failure of an earlier request. */
    public static Throwable named(String permission, Throwable failure) {
        return isMissing(failure) ? new MissingPermissionException(permission, Futures.unwrap(failure)) : failure;
    }

    private static boolean isMissing(Throwable failure) {
        return ConsulFailures.status(failure) == FORBIDDEN && !(Futures.unwrap(failure) instanceof RequestException);
    }
}
