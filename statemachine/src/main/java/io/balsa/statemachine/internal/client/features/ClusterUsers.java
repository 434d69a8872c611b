package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.internal.access.AccessRules;
import io.balsa.statemachine.internal.access.Secrets;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.engine.Operation;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.AccessChanged;
import io.balsa.statemachine.internal.proto.AccessList;
import io.balsa.statemachine.internal.proto.AddToken;
import io.balsa.statemachine.internal.proto.ChangeAccess;
import io.balsa.statemachine.internal.proto.ListAccess;
import io.balsa.statemachine.internal.proto.PasswordHash;
import io.balsa.statemachine.internal.proto.Right;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.Users;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The users of the cluster of a session. */
public final class ClusterUsers implements Users {
    private final Engine engine;

    public ClusterUsers(Engine engine) {
        this.engine = engine;
    }

    @Override
    public All list() {
        return all(read());
    }

    @Override
    public List<User> listPrepared() {
        return users(read().getPreparedUsersList());
    }

    private AccessList read() {
        String what = "list users";
        return engine.commands()
                .await(
                        engine.read(
                                        ReadConsistency.LINEARIZABLE,
                                        query -> query.setListAccess(ListAccess.getDefaultInstance()),
                                        what)
                                .thenApply(answer -> {
                                    if (!answer.hasAccessList()) {
                                        throw Wire.unexpected(what, answer.getAnswerCase());
                                    }
                                    return answer.getAccessList();
                                }),
                        what);
    }

    private static All all(AccessList list) {
        Map<String, io.balsa.statemachine.internal.proto.Role> roles = new HashMap<>();
        list.getRolesList().forEach(role -> roles.put(role.getName(), role));
        return new All(
                users(list.getUsersList()),
                list.getRolesList().stream()
                        .map(role -> new Role(role.getName(), AccessRules.grantsOf(role.getName(), roles)))
                        .toList(),
                list.getTokensList().stream()
                        .map(token -> new Token(token.getId(), token.getUser(), remaining(token, list.getNowMillis())))
                        .toList());
    }

    private static List<User> users(List<io.balsa.statemachine.internal.proto.User> records) {
        return records.stream()
                .map(user -> new User(
                        user.getName(), List.copyOf(user.getRolesList()), user.hasPassword(), user.getByCertificate()))
                .toList();
    }

    private static Optional<Duration> remaining(io.balsa.statemachine.internal.proto.Token token, long nowMillis) {
        return token.getExpiresMillis() == 0
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(Math.max(0, token.getExpiresMillis() - nowMillis)));
    }

    @Override
    public void add(String name, Optional<String> password, Set<String> roles, boolean byCertificate) {
        change(
                "add user '" + name + "'",
                ChangeAccess.newBuilder().setAddUser(user(name, password, roles, byCertificate)));
    }

    @Override
    public void prepare(String name, Optional<String> password, Set<String> roles, boolean byCertificate) {
        change(
                "prepare user '" + name + "'",
                ChangeAccess.newBuilder().setPrepareUser(user(name, password, roles, byCertificate)));
    }

    private static io.balsa.statemachine.internal.proto.User.Builder user(
            String name, Optional<String> password, Set<String> roles, boolean byCertificate) {
        io.balsa.statemachine.internal.proto.User.Builder user = io.balsa.statemachine.internal.proto.User.newBuilder()
                .setName(name)
                .addAllRoles(roles)
                .setByCertificate(byCertificate);
        password.ifPresent(secret -> user.setPassword(hashOf(secret)));
        return user;
    }

    @Override
    public void setPassword(String name, String password) {
        change(
                "change the password of '" + name + "'",
                ChangeAccess.newBuilder()
                        .setSetPassword(io.balsa.statemachine.internal.proto.User.newBuilder()
                                .setName(name)
                                .setPassword(hashOf(password))));
    }

    private static PasswordHash hashOf(String password) {
        if (password.isEmpty()) {
            throw new InvalidRequestException("the password is empty");
        }
        try {
            return Secrets.hash(password);
        } catch (IllegalArgumentException rejected) {
            throw new InvalidRequestException(rejected.getMessage());
        }
    }

    @Override
    public void grant(String name, String role) {
        change(
                "grant role '" + role + "' to '" + name + "'",
                ChangeAccess.newBuilder().setGrantRoles(withRole(name, role)));
    }

    @Override
    public void revoke(String name, String role) {
        change(
                "revoke role '" + role + "' of '" + name + "'",
                ChangeAccess.newBuilder().setRevokeRoles(withRole(name, role)));
    }

    private static io.balsa.statemachine.internal.proto.User.Builder withRole(String name, String role) {
        return io.balsa.statemachine.internal.proto.User.newBuilder()
                .setName(name)
                .addRoles(role);
    }

    @Override
    public boolean remove(String name) {
        return change("remove user '" + name + "'", ChangeAccess.newBuilder().setRemoveUser(name))
                .getExisted();
    }

    @Override
    public NewToken addToken(String user, Optional<Duration> validity) {
        String text = Secrets.newToken();
        AccessChanged added = change(
                "make a token of '" + user + "'",
                ChangeAccess.newBuilder()
                        .setAddToken(AddToken.newBuilder()
                                .setUser(user)
                                .setHash(Secrets.hashOfToken(text))
                                .setValidMillis(validity.map(Durations::atLeastOneMilli)
                                        .map(Duration::toMillis)
                                        .orElse(0L))));
        return new NewToken(added.getToken(), text);
    }

    @Override
    public boolean removeToken(long id) {
        return change("remove token " + id, ChangeAccess.newBuilder().setRemoveToken(id))
                .getExisted();
    }

    @Override
    public void addRole(String name, List<Grant> grants) {
        change("add role '" + name + "'", ChangeAccess.newBuilder().setAddRole(role(name, grants)));
    }

    @Override
    public boolean removeRole(String name) {
        return change("remove role '" + name + "'", ChangeAccess.newBuilder().setRemoveRole(name))
                .getExisted();
    }

    @Override
    public void grantRights(String role, List<Grant> grants) {
        change("grant rights to role '" + role + "'", ChangeAccess.newBuilder().setGrantRights(role(role, grants)));
    }

    @Override
    public void revokeRights(String role, List<Grant> grants) {
        change("revoke rights of role '" + role + "'", ChangeAccess.newBuilder().setRevokeRights(role(role, grants)));
    }

    private static io.balsa.statemachine.internal.proto.Role.Builder role(String name, List<Grant> grants) {
        io.balsa.statemachine.internal.proto.Role.Builder role =
                io.balsa.statemachine.internal.proto.Role.newBuilder().setName(name);
        for (Grant grant : grants) {
            role.addGrants(io.balsa.statemachine.internal.proto.Grant.newBuilder()
                    .setRight(
                            switch (grant.right()) {
                                case READ -> Right.RIGHT_READ;
                                case WRITE -> Right.RIGHT_WRITE;
                                case LOCK -> Right.RIGHT_LOCK;
                                case REGISTER -> Right.RIGHT_REGISTER;
                                case ADMINISTER -> Right.RIGHT_ADMINISTER;
                            })
                    .setPrefix(grant.prefix()));
        }
        return role;
    }

    private AccessChanged change(String what, ChangeAccess.Builder change) {
        ChangeAccess built = change.build();
        Outcome outcome = engine.commands().call(new Operation(what, command -> command.setChangeAccess(built)));
        if (!outcome.result().hasAccessChanged()) {
            throw Wire.unexpected(what, outcome.result().getOutcomeCase());
        }
        return outcome.result().getAccessChanged();
    }
}
