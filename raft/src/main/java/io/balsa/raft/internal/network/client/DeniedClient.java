package io.balsa.raft.internal.network.client;

import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.port.Credentials;

/** Explains to users why a server does not know them, and the way out. */
final class DeniedClient {
    private DeniedClient() {}

    /**
     * The server refuses the credentials.
     *
     * @param reason of the server, without control characters
     */
    static String refused(HostAndPort server, Credentials credentials, String reason) {
        return server + " refuses " + nameOf(credentials) + ": " + reason + "; "
                + (credentials.user().isEmpty()
                        ? "an administrator can make a new token by `balsa user token`"
                        : "check the name and the password; an administrator can see and change users by `balsa user`");
    }

    /** The client does not send the credentials. */
    static String inPlainText(HostAndPort server, Credentials credentials) {
        return nameOf(credentials) + " is not sent to " + server
                + ", since other machines could read it on the way: connect by TLS (balsa: --tls-authority)";
    }

    private static String nameOf(Credentials credentials) {
        return credentials.user().isEmpty() ? "the token" : credentials.toString();
    }
}
