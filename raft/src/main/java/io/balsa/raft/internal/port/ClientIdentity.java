package io.balsa.raft.internal.port;

import io.balsa.raft.port.Credentials;
import java.util.Objects;
import java.util.Optional;

/**
 * What a server knows of a client that has connected.
 *
 * @param host the IP address from which it has connected
 * @param certificateName the common name of its certificate, which the server's authority has signed; empty without a certificate
 * @param isMember whether it is a member of the cluster, so that the rights of its user were checked there
 * @param credentials empty if it has sent none
 * @param isForwarded whether it is a member that forwards the requests of one client. Then {@code host} is the address of that client
 * @param needsUser whether it is admitted only as a user, and so not at all while the cluster has none
 */
public record ClientIdentity(
        String host,
        Optional<String> certificateName,
        boolean isMember,
        Optional<Credentials> credentials,
        boolean isForwarded,
        boolean needsUser) {
    public ClientIdentity {
        Objects.requireNonNull(host, "host");
        Objects.requireNonNull(certificateName, "certificateName");
        Objects.requireNonNull(credentials, "credentials");
    }

    /** A client that may do everything while the cluster has no users. */
    public ClientIdentity(
            String host,
            Optional<String> certificateName,
            boolean isMember,
            Optional<Credentials> credentials,
            boolean isForwarded) {
        this(host, certificateName, isMember, credentials, isForwarded, false);
    }

    /** A client that sends its own requests. */
    public ClientIdentity(
            String host, Optional<String> certificateName, boolean isMember, Optional<Credentials> credentials) {
        this(host, certificateName, isMember, credentials, false);
    }

    /** A client that has shown nothing. */
    public static ClientIdentity anonymous(String host) {
        return new ClientIdentity(host, Optional.empty(), false, Optional.empty());
    }

    /** A member of the cluster. */
    public static ClientIdentity member(String host) {
        return new ClientIdentity(host, Optional.empty(), true, Optional.empty());
    }

    /** The same client, which is admitted only as a user. */
    public ClientIdentity onlyAsUser() {
        return new ClientIdentity(host, certificateName, isMember, credentials, isForwarded, true);
    }
}
