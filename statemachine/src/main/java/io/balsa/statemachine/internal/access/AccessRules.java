package io.balsa.statemachine.internal.access;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.internal.proto.PasswordHash;
import io.balsa.statemachine.internal.proto.Role;
import io.balsa.statemachine.internal.proto.Token;
import io.balsa.statemachine.internal.proto.User;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The users of a cluster with their rights, compiled from the replicated state at one log index. Each change of users, roles or tokens gives
 * another object. Immutable.
 */
public final class AccessRules {
    /** The rules of a cluster without users: each client may do everything. */
    public static final AccessRules OPEN = new AccessRules(Map.of(), Map.of(), Optional.empty());

    /** The role that each cluster has. It allows everything, and can't be changed. */
    public static final String ADMIN = "admin";

    private final Map<String, Known> users;
    private final Map<ByteString, UserRights> tokens;
    private final Optional<AccessRules> prepared;

    private record Known(User record, UserRights rights) {}

    private AccessRules(Map<String, Known> users, Map<ByteString, UserRights> tokens, Optional<AccessRules> prepared) {
        this.users = users;
        this.tokens = tokens;
        this.prepared = prepared;
    }

    /** Compiles the rights of all users. */
    public static AccessRules of(Collection<User> users, Map<String, Role> roles, Collection<Token> tokens) {
        if (users.isEmpty()) {
            return OPEN;
        }
        Map<String, Known> known = new HashMap<>();
        for (User user : users) {
            List<Grant> grants = new ArrayList<>();
            for (String role : user.getRolesList()) {
                grants.addAll(grantsOf(role, roles));
            }
            List<String> changeable = user.getRolesList().stream()
                    .filter(role -> !role.equals(ADMIN))
                    .toList();
            known.put(user.getName(), new Known(user, UserRights.of(user.getName(), changeable, grants)));
        }
        Map<ByteString, UserRights> byHash = new HashMap<>();
        for (Token token : tokens) {
            byHash.put(token.getHash(), known.get(token.getUser()).rights);
        }
        return new AccessRules(known, byHash, Optional.empty());
    }

    /** The rules of a cluster that is open, and has prepared these for the time when authentication is on. */
    public static AccessRules preparing(AccessRules prepared) {
        return new AccessRules(Map.of(), Map.of(), Optional.of(prepared));
    }

    /** The rules of the prepared users, which permit and deny nothing yet; empty if there are none. */
    public Optional<AccessRules> prepared() {
        return prepared;
    }

    /** The rights that a role gives. A role that does not exist gives none. */
    public static List<Grant> grantsOf(String role, Map<String, Role> roles) {
        if (role.equals(ADMIN)) {
            return List.of(Grant.administer());
        }
        Role record = roles.get(role);
        if (record == null) {
            return List.of();
        }
        List<Grant> grants = new ArrayList<>();
        for (io.balsa.statemachine.internal.proto.Grant grant : record.getGrantsList()) {
            rightOf(grant.getRight()).ifPresent(right -> grants.add(new Grant(right, grant.getPrefix())));
        }
        return grants;
    }

    /** Empty for a right that this version does not know. */
    private static Optional<Right> rightOf(io.balsa.statemachine.internal.proto.Right right) {
        return switch (right) {
            case RIGHT_READ -> Optional.of(Right.READ);
            case RIGHT_WRITE -> Optional.of(Right.WRITE);
            case RIGHT_LOCK -> Optional.of(Right.LOCK);
            case RIGHT_REGISTER -> Optional.of(Right.REGISTER);
            case RIGHT_ADMINISTER -> Optional.of(Right.ADMINISTER);
            case RIGHT_UNSPECIFIED, UNRECOGNIZED -> Optional.empty();
        };
    }

    /** Whether the cluster has no users, or only prepared ones, so that each client may do everything. */
    public boolean isOpen() {
        return users.isEmpty();
    }

    /** The rights of a user; empty if there is no such user. */
    public Optional<UserRights> ofUser(String name) {
        return Optional.ofNullable(users.get(name)).map(Known::rights);
    }

    /** The password of a user; empty if there is no such user, or it has none. */
    public Optional<PasswordHash> passwordOf(String name) {
        return Optional.ofNullable(users.get(name))
                .filter(known -> known.record.hasPassword())
                .map(known -> known.record.getPassword());
    }

    /** The rights of the user to whom a certificate of this common name belongs. */
    public Optional<UserRights> ofCertificate(String commonName) {
        return Optional.ofNullable(users.get(commonName))
                .filter(known -> known.record.getByCertificate())
                .map(Known::rights);
    }

    /** The rights of the user to whom a token belongs. */
    public Optional<UserRights> ofToken(String token) {
        return Optional.ofNullable(tokens.get(Secrets.hashOfToken(token)));
    }
}
