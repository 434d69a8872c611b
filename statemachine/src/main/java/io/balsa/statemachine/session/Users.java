package io.balsa.statemachine.session;

import io.balsa.statemachine.access.Grant;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The users of a cluster with their roles and tokens. A cluster without users lets each client do everything. All methods need the right to
 * administer. The cluster refuses a change after which there are users, but none that could administer.
 *
 * <p>The first {@link #add} turns authentication on at once. If applications are running, {@link #prepare} their users
 * before.
 *
 * <p>Each method waits for the cluster. It throws an {@link InvalidRequestException} if the cluster refuses the change, and the other
 * exceptions of {@link Session}. Thread-safe.
 */
public interface Users {
    /** The role that always exists. It allows everything. */
    String ADMIN = io.balsa.statemachine.internal.access.AccessRules.ADMIN;

    /**
     * A user.
     *
     * @param roles sorted
     * @param hasPassword whether it can log in with a password
     * @param byCertificate whether a client with a certificate of this common name is the user
     */
    record User(String name, List<String> roles, boolean hasPassword, boolean byCertificate) {}

    /** A role with its rights, sorted. */
    record Role(String name, List<Grant> grants) {}

    /**
     * A token, without its secret.
     *
     * @param id by which it can be removed
     * @param remaining the time until it expires; empty if it does not. Time without a leader does not count
     */
    record Token(long id, String user, Optional<Duration> remaining) {}

    /** A new token. Its text is the secret with which a client logs in. The cluster can't show it again. */
    record NewToken(long id, String text) {
        /** Never has the secret. */
        @Override
        public String toString() {
            return "token " + id;
        }
    }

    /** Everything that a cluster knows of its users, each sorted by name or id. */
    record All(List<User> users, List<Role> roles, List<Token> tokens) {}

    /** Lists users, roles and tokens. It has no users while authentication is off; see {@link #listPrepared}. */
    All list();

    /** Lists the {@linkplain #prepare prepared} users by name. There are none once authentication is on. */
    default List<User> listPrepared() {
        return List.of();
    }

    /**
     * Adds a user. The password is hashed here, so the cluster never sees it. The first user must administer. It turns
     * authentication on, also for the {@linkplain #prepare prepared} users.
     *
     * @param password empty for a user who logs in only by certificate or token
     * @param roles which exist
     * @param byCertificate whether a client with a certificate of this common name is the user
     */
    void add(String name, Optional<String> password, Set<String> roles, boolean byCertificate);

    /**
     * Like {@link #add}, but does not turn authentication on. <b>The cluster stays open to each client that it
     * admits.</b> The other methods change a prepared user like any other, and nodes log the requests that they would
     * deny. Once authentication is on, this is the same as {@code add}.
     *
     * @throws InvalidRequestException also while a member of the cluster has a version that can't prepare users
     */
    default void prepare(String name, Optional<String> password, Set<String> roles, boolean byCertificate) {
        throw new UnsupportedOperationException("this client can't prepare users");
    }

    /** Gives a user another password. Clients that have logged in with the former one must log in again. */
    void setPassword(String name, String password);

    /** Gives a role to a user. */
    void grant(String name, String role);

    /** Takes a role from a user. */
    void revoke(String name, String role);

    /**
     * Removes a user with all tokens. After the last user was removed, each client may do everything again.
     *
     * @return whether there was such a user
     */
    boolean remove(String name);

    /**
     * Makes a token, with which a client can log in as a user.
     *
     * @param validity after which the token expires; empty for a token that does not
     */
    NewToken addToken(String user, Optional<Duration> validity);

    /**
     * Removes a token. It counts no more, also for clients that have logged in with it.
     *
     * @return whether there was such a token
     */
    boolean removeToken(long id);

    /** Adds a role. */
    void addRole(String name, List<Grant> grants);

    /**
     * Removes a role, also from its users.
     *
     * @return whether there was such a role
     */
    boolean removeRole(String name);

    /** Adds rights to a role. */
    void grantRights(String role, List<Grant> grants);

    /** Takes rights from a role. Each must be there with this beginning of names. */
    void revokeRights(String role, List<Grant> grants);
}
