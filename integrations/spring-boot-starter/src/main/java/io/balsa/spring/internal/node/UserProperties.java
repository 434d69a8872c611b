package io.balsa.spring.internal.node;

import io.balsa.raft.port.Credentials;
import io.balsa.spring.BalsaProperties;
import io.balsa.spring.internal.startup.StartFailure;
import java.util.Optional;

/** Reads the properties {@code balsa.user}, {@code balsa.password} and {@code balsa.token}. */
final class UserProperties {
    private UserProperties() {}

    /**
     * The user as which a client connects; empty for a client without a name, and for an embedded node, which is part of the cluster.
     *
     * @throws StartFailure if the properties do not fit together. The message has no secret
     */
    static Optional<Credentials> of(BalsaProperties properties) {
        boolean hasUser = isSet(properties.user());
        boolean hasPassword = isSet(properties.password());
        boolean hasToken = isSet(properties.token());
        if (properties.mode() == BalsaProperties.Mode.EMBEDDED || !(hasUser || hasPassword || hasToken)) {
            return Optional.empty();
        }
        if (hasToken && (hasUser || hasPassword)) {
            throw new StartFailure(
                    "balsa.token is set beside balsa.user or balsa.password.",
                    "Set either balsa.user and balsa.password, or balsa.token, which belongs to one user.");
        }
        if (hasUser != hasPassword) {
            throw new StartFailure(
                    (hasUser ? "balsa.password" : "balsa.user") + " is missing.",
                    "Set both balsa.user and balsa.password, or balsa.token instead of them.");
        }
        try {
            return Optional.of(
                    hasToken
                            ? Credentials.token(properties.token())
                            : Credentials.password(properties.user(), properties.password()));
        } catch (IllegalArgumentException e) {
            throw new StartFailure(
                    "balsa.user, balsa.password or balsa.token can't be used: " + e.getMessage() + ".",
                    "Correct the property.",
                    e);
        }
    }

    /** An empty text is what an unset variable leaves in {@code ${BALSA_TOKEN:}}. */
    private static boolean isSet(String property) {
        return property != null && !property.isEmpty();
    }
}
