package io.balsa.statemachine.internal.state.users;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.internal.access.AccessRules;
import io.balsa.statemachine.internal.access.Demands;
import io.balsa.statemachine.internal.access.UserRights;
import io.balsa.statemachine.internal.proto.AccessList;
import io.balsa.statemachine.internal.proto.AddToken;
import io.balsa.statemachine.internal.proto.ChangeAccess;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.PasswordHash;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.Role;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.proto.Token;
import io.balsa.statemachine.internal.proto.User;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.sessions.LiveSession;
import io.balsa.statemachine.internal.state.sessions.Results;
import io.balsa.statemachine.internal.state.tables.Checks;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.SnapshotSection;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.tables.StateTable;
import io.balsa.statemachine.internal.state.time.Deadlines;
import io.balsa.statemachine.internal.state.time.ReplicatedClock;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntSupplier;

/**
 * Stores users, roles and tokens, and checks the commands of users.
 *
 * <p>A server checks each command before it is in the log. This class checks it again, because that server may not have applied the newest
 * change of rights, for example right after it became leader.
 *
 * <p>A cluster without users can <em>prepare</em> some. They are stored and changed like any user, but authentication
 * stays off until a user is added. From that entry on, all of them count.
 */
public final class AccessTable {
    /** The owner of sessions that servers and their applications have opened. No user has this name. */
    private static final String SERVERS = "\n";

    private static final Demand ADMINISTER = new Demand("transaction finish", "", Set.of(Right.ADMINISTER));

    private static final int HASHED_TOKEN_BYTES = 32;
    private static final int MIN_SECRET_BYTES = 16;
    private static final int MAX_SECRET_BYTES = 64;

    /** More would let a login take many seconds. */
    private static final int MAX_ITERATIONS = 10_000_000;

    /** The heap of a record takes some times its bytes, also for the compiled rules. */
    private static final int HEAP_PER_BYTE = 8;

    private static final int RECORD_HEAP_BYTES = 600;

    private static final Comparator<io.balsa.statemachine.internal.proto.Grant> BY_RIGHT_AND_PREFIX =
            Comparator.comparingInt(io.balsa.statemachine.internal.proto.Grant::getRightValue)
                    .thenComparing(io.balsa.statemachine.internal.proto.Grant::getPrefix);

    private final StateMachineLimits limits;
    private final Checks checks;
    private final ReplicatedClock clock;
    private final Deadlines deadlines;
    private final IntSupplier usedFormat;
    private final StateTable<Long, LiveToken> tokens = StateTable.sorted();

    // A change replaces these two maps, so a snapshot can keep them.
    private NavigableMap<String, User> users = new TreeMap<>();
    private NavigableMap<String, Role> roles = new TreeMap<>();

    /** Whether all users are only prepared. False if there are none. */
    private boolean arePrepared;

    private AccessRules rules = AccessRules.OPEN;
    private long bytes;

    public AccessTable(StateMachineLimits limits, ReplicatedClock clock, Deadlines deadlines, IntSupplier usedFormat) {
        this.limits = limits;
        this.checks = new Checks(limits);
        this.clock = clock;
        this.deadlines = deadlines;
        this.usedFormat = usedFormat;
    }

    /** The present rights of all users. */
    public AccessRules rules() {
        return rules;
    }

    // ---- the commands of users -------------------------------------------------------------------------------------

    /** Refuses a command to which its user has no right. */
    public void check(Command command, byte[] payload) throws Refused {
        if (rules.isOpen() || command.getUser().isEmpty()) {
            return;
        }
        if (command.getUser().equals(UserRights.NO_USER)) {
            throw Refused.denied("this cluster has users, and this client has not said which one it is");
        }
        Optional<UserRights> rights = rules.ofUser(command.getUser());
        if (rights.isEmpty() || !rights.get().allow(Demands.ofCommand(payload))) {
            throw Refused.denied("the user may no longer do this");
        }
    }

    /**
     * Refuses a command that uses the session of another user. A session without an owner is from the time before the first user: each user may
     * make it its own.
     */
    public void checkOwner(Command command, LiveSession session) throws Refused {
        boolean isOwn = rules.isOpen()
                || command.getUser().isEmpty()
                || session.owner().equals(command.getUser())
                || (session.owner().isEmpty() && rules.ofUser(command.getUser()).isPresent());
        if (!isOwn) {
            throw Refused.denied("the session belongs to another user");
        }
    }

    /**
     * Refuses a command that would end the transaction of another user, unless its own user administers the cluster.
     *
     * @param owner as {@link #ownerOf} has said when the transaction began; empty if it began before the first user
     */
    public void requireOwner(Command command, String owner) throws Refused {
        if (rules.isOpen() || command.getUser().isEmpty() || owner.isEmpty() || owner.equals(command.getUser())) {
            return;
        }
        Optional<UserRights> rights = rules.ofUser(command.getUser());
        if (rights.isEmpty() || !rights.get().allow(ADMINISTER)) {
            throw Refused.denied("the transaction belongs to another user");
        }
    }

    /** The name of an owner for people; empty for servers, and while the cluster has no users. */
    public static String shownOwner(String owner) {
        return owner.equals(SERVERS) ? "" : owner;
    }

    /** The owner of a session that this command opens; empty while the cluster has no users. */
    public String ownerOf(Command command) {
        if (rules.isOpen()) {
            return "";
        }
        return command.getUser().isEmpty() ? SERVERS : command.getUser();
    }

    // ---- changes ---------------------------------------------------------------------------------------------------

    /** Makes a change, unless its result would be invalid. */
    public Result change(ChangeAccess change) throws Refused {
        NavigableMap<String, User> newUsers = new TreeMap<>(users);
        NavigableMap<String, Role> newRoles = new TreeMap<>(roles);
        boolean existed = true;
        switch (change.getChangeCase()) {
            case ADD_USER -> {
                if (rules.isOpen()) {
                    addFirst(change.getAddUser(), newUsers);
                } else {
                    add(change.getAddUser(), newUsers);
                }
            }
            case PREPARE_USER -> add(change.getPrepareUser(), newUsers);
            case SET_PASSWORD -> setPassword(change.getSetPassword(), newUsers);
            case REMOVE_USER -> existed = newUsers.remove(change.getRemoveUser()) != null;
            case GRANT_ROLES -> grant(change.getGrantRoles(), newUsers);
            case REVOKE_ROLES -> revoke(change.getRevokeRoles(), newUsers);
            case ADD_TOKEN -> {
                return add(change.getAddToken());
            }
            case REMOVE_TOKEN -> {
                return removeToken(change.getRemoveToken());
            }
            case ADD_ROLE -> add(change.getAddRole(), newRoles);
            case REMOVE_ROLE -> existed = removeRole(change.getRemoveRole(), newUsers, newRoles);
            case GRANT_RIGHTS -> grant(change.getGrantRights(), newRoles);
            case REVOKE_RIGHTS -> revoke(change.getRevokeRights(), newRoles);
            case CHANGE_NOT_SET -> throw Refused.invalid("a change of users without a change");
        }
        boolean staysOpen = rules.isOpen() && !change.hasAddUser();
        if (!staysOpen) {
            requireAdministrator(newUsers, newRoles);
        }
        requireRoom(sizeOf(newUsers, newRoles) + sizeOfTokens());
        users = newUsers;
        roles = newRoles;
        arePrepared = staysOpen && !users.isEmpty();
        for (LiveToken token : List.copyOf(tokens.values())) {
            if (!users.containsKey(token.record().getUser())) {
                remove(token);
            }
        }
        compile();
        return Results.accessChanged(existed, 0);
    }

    /**
     * Adds the user that turns authentication on. It must administer, so that a forgotten --prepare locks out no
     * client.
     */
    private void addFirst(User user, NavigableMap<String, User> newUsers) throws Refused {
        if (newUsers.containsKey(user.getName())) {
            throw Refused.invalid(
                    "there is a prepared user '" + user.getName() + "' already; to turn authentication on,"
                            + " add an administrator with another name, or remove this user first");
        }
        add(user, newUsers);
        // Until all members can prepare users, all must store the result that requireAdministrator gives.
        if (usedFormat.getAsInt() >= FormatVersions.WITH_PREPARED_USERS && !administers(user, roles)) {
            throw Refused.invalid("this user would turn authentication on, so it needs the role '" + AccessRules.ADMIN
                    + "', and a password or a certificate; to add a user while authentication stays off, prepare it:"
                    + " balsa user add NAME --prepare");
        }
    }

    private void add(User user, NavigableMap<String, User> newUsers) throws Refused {
        checkName("the user's name", user.getName());
        if (newUsers.containsKey(user.getName())) {
            throw Refused.invalid("there is a user '" + user.getName() + "' already");
        }
        if (user.hasPassword()) {
            checkPassword(user.getPassword());
        }
        for (String role : user.getRolesList()) {
            requireRole(role);
        }
        newUsers.put(user.getName(), withRoles(user, user.getRolesList()));
    }

    private void setPassword(User change, NavigableMap<String, User> newUsers) throws Refused {
        checkPassword(change.getPassword());
        User user = existing(change.getName(), newUsers);
        newUsers.put(
                user.getName(),
                user.toBuilder().setPassword(change.getPassword()).build());
    }

    private void grant(User change, NavigableMap<String, User> newUsers) throws Refused {
        User user = existing(change.getName(), newUsers);
        TreeSet<String> all = new TreeSet<>(user.getRolesList());
        for (String role : change.getRolesList()) {
            requireRole(role);
            all.add(role);
        }
        newUsers.put(user.getName(), withRoles(user, all));
    }

    private void revoke(User change, NavigableMap<String, User> newUsers) throws Refused {
        User user = existing(change.getName(), newUsers);
        TreeSet<String> left = new TreeSet<>(user.getRolesList());
        for (String role : change.getRolesList()) {
            if (!left.remove(role)) {
                throw Refused.invalid("user '" + user.getName() + "' does not have the role '" + role + "'");
            }
        }
        newUsers.put(user.getName(), withRoles(user, left));
    }

    private static User withRoles(User user, Collection<String> roles) {
        return user.toBuilder().clearRoles().addAllRoles(new TreeSet<>(roles)).build();
    }

    private static User existing(String name, NavigableMap<String, User> users) throws Refused {
        User user = users.get(name);
        if (user == null) {
            throw Refused.invalid("there is no user '" + name + "'");
        }
        return user;
    }

    private void add(Role role, NavigableMap<String, Role> newRoles) throws Refused {
        checkName("the role's name", role.getName());
        if (role.getName().equals(AccessRules.ADMIN) || newRoles.containsKey(role.getName())) {
            throw Refused.invalid("there is a role '" + role.getName() + "' already");
        }
        newRoles.put(role.getName(), withGrants(role, role.getGrantsList()));
    }

    private void grant(Role change, NavigableMap<String, Role> newRoles) throws Refused {
        Role role = changeable(change.getName(), newRoles);
        TreeSet<io.balsa.statemachine.internal.proto.Grant> all = new TreeSet<>(BY_RIGHT_AND_PREFIX);
        all.addAll(role.getGrantsList());
        all.addAll(change.getGrantsList());
        newRoles.put(role.getName(), withGrants(role, all));
    }

    private void revoke(Role change, NavigableMap<String, Role> newRoles) throws Refused {
        Role role = changeable(change.getName(), newRoles);
        TreeSet<io.balsa.statemachine.internal.proto.Grant> left = new TreeSet<>(BY_RIGHT_AND_PREFIX);
        left.addAll(role.getGrantsList());
        for (io.balsa.statemachine.internal.proto.Grant grant : change.getGrantsList()) {
            if (!left.remove(grant)) {
                throw Refused.invalid("role '" + role.getName() + "' does not have this right for '" + grant.getPrefix()
                        + "'; revoke a right with the beginning of names with which it was granted");
            }
        }
        newRoles.put(role.getName(), withGrants(role, left));
    }

    private Role withGrants(Role role, Collection<io.balsa.statemachine.internal.proto.Grant> grants) throws Refused {
        TreeSet<io.balsa.statemachine.internal.proto.Grant> sorted = new TreeSet<>(BY_RIGHT_AND_PREFIX);
        for (io.balsa.statemachine.internal.proto.Grant grant : grants) {
            checkGrant(grant);
            sorted.add(grant);
        }
        return role.toBuilder().clearGrants().addAllGrants(sorted).build();
    }

    private static Role changeable(String name, NavigableMap<String, Role> roles) throws Refused {
        if (name.equals(AccessRules.ADMIN)) {
            throw Refused.invalid("the role '" + name + "' always allows everything");
        }
        Role role = roles.get(name);
        if (role == null) {
            throw Refused.invalid("there is no role '" + name + "'");
        }
        return role;
    }

    /** Removes a role, also from its users. */
    private static boolean removeRole(
            String name, NavigableMap<String, User> newUsers, NavigableMap<String, Role> newRoles) throws Refused {
        if (name.equals(AccessRules.ADMIN)) {
            throw Refused.invalid("the role '" + name + "' always exists");
        }
        newUsers.replaceAll((user, record) -> record.getRolesList().contains(name)
                ? withRoles(
                        record,
                        record.getRolesList().stream()
                                .filter(role -> !role.equals(name))
                                .toList())
                : record);
        return newRoles.remove(name) != null;
    }

    private Result add(AddToken change) throws Refused {
        existing(change.getUser(), users);
        if (change.getHash().size() != HASHED_TOKEN_BYTES) {
            throw Refused.invalid("the hash of the token does not have " + HASHED_TOKEN_BYTES + " bytes");
        }
        if (change.getValidMillis() < 0 || clock.millis() + change.getValidMillis() < 0) {
            throw Refused.invalid("valid_millis is too large");
        }
        Token token = Token.newBuilder()
                .setId(clock.index())
                .setUser(change.getUser())
                .setHash(change.getHash())
                .setExpiresMillis(change.getValidMillis() == 0 ? 0 : clock.millis() + change.getValidMillis())
                .build();
        requireRoom(bytes + token.getSerializedSize());
        put(token);
        compile();
        return Results.accessChanged(false, token.getId());
    }

    private void put(Token record) {
        LiveToken token = new LiveToken(record);
        Invariant.check(tokens.put(token.id(), token) == null, "the id of a token is used once");
        if (record.getExpiresMillis() != 0) {
            deadlines.put(token, record.getExpiresMillis());
        }
    }

    private Result removeToken(long id) {
        LiveToken token = tokens.get(id);
        if (token != null) {
            remove(token);
            compile();
        }
        return Results.accessChanged(token != null, 0);
    }

    private void remove(LiveToken token) {
        tokens.remove(token.id());
        deadlines.remove(token);
    }

    /** Ends a token at its deadline. {@link #tokensExpired} must follow. */
    public void expire(LiveToken token) {
        tokens.remove(token.id());
    }

    /** Called once for all tokens that an entry has ended, since it looks at all users and tokens. */
    public void tokensExpired() {
        compile();
    }

    private void compile() {
        AccessRules ofUsers = AccessRules.of(users.values(), roles, records());
        rules = arePrepared ? AccessRules.preparing(ofUsers) : ofUsers;
        bytes = sizeOf(users, roles) + sizeOfTokens();
    }

    private List<Token> records() {
        return tokens.values().stream().map(LiveToken::record).toList();
    }

    // ---- checks ----------------------------------------------------------------------------------------------------

    /** A token does not count, since it may expire. */
    private static boolean administers(User user, NavigableMap<String, Role> roles) {
        return (user.hasPassword() || user.getByCertificate())
                && user.getRolesList().stream()
                        .flatMap(role -> AccessRules.grantsOf(role, roles).stream())
                        .anyMatch(grant -> grant.right() == Right.ADMINISTER);
    }

    private static void requireAdministrator(NavigableMap<String, User> users, NavigableMap<String, Role> roles)
            throws Refused {
        if (!users.isEmpty() && users.values().stream().noneMatch(user -> administers(user, roles))) {
            throw Refused.invalid("no user could administer the cluster then; one user needs the role '"
                    + AccessRules.ADMIN + "', and a password or a certificate");
        }
    }

    private void requireRoom(long newBytes) throws Refused {
        if (newBytes > limits.of(StateLimit.ACCESS_BYTES) && newBytes > bytes) {
            throw Refused.limit("users, roles and tokens have " + limits.of(StateLimit.ACCESS_BYTES) + " bytes");
        }
    }

    private static long sizeOf(NavigableMap<String, User> users, NavigableMap<String, Role> roles) {
        return users.values().stream().mapToLong(User::getSerializedSize).sum()
                + roles.values().stream().mapToLong(Role::getSerializedSize).sum();
    }

    private long sizeOfTokens() {
        return tokens.values().stream()
                .mapToLong(token -> token.record().getSerializedSize())
                .sum();
    }

    /** HTTP can't carry a user name with a colon. */
    private void checkName(String what, String name) throws Refused {
        checks.name(what, name);
        if (name.chars().anyMatch(c -> c == ':' || Character.isISOControl(c))) {
            throw Refused.invalid(what + " has a colon or a control character");
        }
    }

    private void requireRole(String role) throws Refused {
        if (!role.equals(AccessRules.ADMIN) && !roles.containsKey(role)) {
            throw Refused.invalid("there is no role '" + role + "'");
        }
    }

    private static void checkPassword(PasswordHash password) throws Refused {
        if (password.getIterations() <= 0
                || password.getIterations() > MAX_ITERATIONS
                || !isSecret(password.getSalt().size())
                || !isSecret(password.getHash().size())) {
            throw Refused.invalid("the hash of the password is invalid");
        }
    }

    private static boolean isSecret(int size) {
        return size >= MIN_SECRET_BYTES && size <= MAX_SECRET_BYTES;
    }

    private void checkGrant(io.balsa.statemachine.internal.proto.Grant grant) throws Refused {
        checks.nameOrEmpty("the beginning of names", grant.getPrefix());
        switch (grant.getRight()) {
            case RIGHT_READ, RIGHT_WRITE, RIGHT_LOCK, RIGHT_REGISTER -> {}
            case RIGHT_ADMINISTER -> {
                if (!grant.getPrefix().isEmpty()) {
                    throw Refused.invalid("the right to administer has no beginning of names");
                }
            }
            case RIGHT_UNSPECIFIED, UNRECOGNIZED -> throw Refused.invalid("the right is unknown");
        }
    }

    // ---- lists and snapshots ---------------------------------------------------------------------------------------

    /** Lists everything but the hashes. */
    public AccessList list() {
        AccessList.Builder list = AccessList.newBuilder()
                .setNowMillis(clock.presentMillis())
                .addAllTokens(records().stream()
                        .map(token -> token.toBuilder().clearHash().build())
                        .toList());
        List<User> shown = users.values().stream()
                .map(user -> user.hasPassword()
                        ? user.toBuilder()
                                .setPassword(PasswordHash.getDefaultInstance())
                                .build()
                        : user)
                .toList();
        if (arePrepared) {
            list.addAllPreparedUsers(shown);
        } else {
            list.addAllUsers(shown);
        }
        NavigableMap<String, Role> all = new TreeMap<>(roles);
        all.put(
                AccessRules.ADMIN,
                Role.newBuilder()
                        .setName(AccessRules.ADMIN)
                        .addGrants(io.balsa.statemachine.internal.proto.Grant.newBuilder()
                                .setRight(io.balsa.statemachine.internal.proto.Right.RIGHT_ADMINISTER))
                        .build());
        return list.addAllRoles(all.values()).build();
    }

    /** Fixes the current roles, users and tokens for a snapshot. */
    public List<SnapshotSection> cut() {
        return List.of(
                SnapshotSection.of(
                        roles.values(),
                        role -> SnapshotRecord.newBuilder().setRole(role).build()),
                SnapshotSection.of(
                        users.values(),
                        arePrepared
                                ? user -> SnapshotRecord.newBuilder()
                                        .setPreparedUser(user)
                                        .build()
                                : user -> SnapshotRecord.newBuilder()
                                        .setUser(user)
                                        .build()),
                tokens.cut((id, token) -> List.of(
                        SnapshotRecord.newBuilder().setToken(token.record()).build())));
    }

    /** All tokens by id. */
    List<Token> tokens() {
        return records();
    }

    /** Adds a role from a snapshot. Roles come before users. */
    public void restore(Role role) {
        Invariant.check(!roles.containsKey(role.getName()), "a role is there once");
        Invariant.check(isValid(() -> add(role, roles)), "a role is valid");
        Invariant.check(roles.get(role.getName()).equals(role), "the rights of a role are sorted");
    }

    /** Adds a user from a snapshot. Users come before tokens. */
    public void restore(User user) {
        Invariant.check(!arePrepared, "all users are prepared, or none");
        restoreUser(user);
    }

    /** Adds a prepared user from a snapshot. */
    public void restorePrepared(User user) {
        Invariant.check(arePrepared || users.isEmpty(), "all users are prepared, or none");
        Invariant.check(usedFormat.getAsInt() >= FormatVersions.WITH_PREPARED_USERS, "users can be prepared");
        arePrepared = true;
        restoreUser(user);
    }

    private void restoreUser(User user) {
        Invariant.check(isValid(() -> add(user, users)), "a user is valid, and is there once");
        Invariant.check(users.get(user.getName()).equals(user), "the roles of a user are sorted");
    }

    /** Adds a token from a snapshot. */
    public void restore(Token token) {
        Invariant.check(users.containsKey(token.getUser()), "the user of a token exists");
        Invariant.check(token.getHash().size() == HASHED_TOKEN_BYTES, "a token has a hash");
        put(token);
    }

    /** Called when all records of a snapshot were added. */
    public void restored() {
        compile();
    }

    private interface Check {
        void run() throws Refused;
    }

    private static boolean isValid(Check check) {
        try {
            check.run();
            return true;
        } catch (Refused refused) {
            return false;
        }
    }

    public long heapBytes() {
        return bytes * HEAP_PER_BYTE + (long) (users.size() + roles.size() + tokens.size()) * RECORD_HEAP_BYTES;
    }

    /** For the oldest format of a snapshot. */
    public boolean isEmpty() {
        return users.isEmpty() && roles.isEmpty();
    }
}
