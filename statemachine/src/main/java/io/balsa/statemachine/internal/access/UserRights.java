package io.balsa.statemachine.internal.access;

import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.internal.proto.Command;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What one user may do: the rights of all its roles. Immutable. */
public final class UserRights {
    /** The user in the commands of clients that have proved none. No user has this name. */
    public static final String NO_USER = "\r";

    /** The right to everything, of servers. */
    public static final UserRights EVERYTHING =
            new UserRights("", List.of(), List.of(Grant.administer()), Optional.empty(), mark(""));

    /**
     * The right to everything, of each client while the cluster has no users. Its commands carry {@link #NO_USER}: if the cluster has users that
     * the server does not know yet, the state machine refuses them.
     */
    public static final UserRights UNCHECKED =
            new UserRights("", List.of(), List.of(Grant.administer()), Optional.empty(), mark(NO_USER));

    /** The rights of a client that has proved no user. */
    public static final UserRights NOTHING =
            unproven("this cluster has users, and this client has not said which one it"
                    + " is; log in as a user who may: with a name and password, a token, or a certificate");

    private static final Pattern PLAIN_IN_A_SHELL = Pattern.compile("[\\w./:@%+=,-]+");

    private final String user;
    private final List<String> roles;
    private final Grant[] grants;

    /** Why the client is no user, and the way out; empty if it is one. */
    private final Optional<String> whyUnproven;

    /** The field of a command that names the user; empty for servers. */
    private final byte[] mark;

    private UserRights(
            String user, List<String> roles, Collection<Grant> grants, Optional<String> whyUnproven, byte[] mark) {
        this.user = user;
        this.roles = roles;
        this.grants = new TreeSet<>(grants).toArray(new Grant[0]);
        this.whyUnproven = whyUnproven;
        this.mark = mark;
    }

    private static byte[] mark(String user) {
        return Command.newBuilder().setUser(user).build().toByteArray();
    }

    /** The rights of a user with these roles. */
    static UserRights of(String user, List<String> roles, Collection<Grant> grants) {
        return new UserRights(user, roles, grants, Optional.empty(), mark(user));
    }

    /** The rights of a client that has proved no user. Each of its requests is denied with this reason. */
    public static UserRights unproven(String reason) {
        return new UserRights("", List.of(), List.of(), Optional.of(reason), mark(NO_USER));
    }

    /** The name of the user; empty for servers and unknown clients. */
    public String user() {
        return user;
    }

    /** The permissions of all its roles, sorted. */
    public List<Grant> grants() {
        return List.of(grants);
    }

    /** Whether the user may do this. */
    public boolean allow(Demand demand) {
        if (!demand.parts().isEmpty()) {
            return demand.parts().stream().allMatch(this::allow);
        }
        if (demand.rights().isEmpty()) {
            return whyUnproven.isEmpty();
        }
        for (Grant grant : grants) {
            if (covers(grant, demand)) {
                return true;
            }
        }
        return false;
    }

    private static boolean covers(Grant grant, Demand demand) {
        return grant.right() == Right.ADMINISTER
                || (demand.rights().contains(grant.right()) && demand.name().startsWith(grant.prefix()));
    }

    /** The part of a transaction that the user may not do; the demand itself if it has none. */
    public Demand deniedIn(Demand demand) {
        return demand.parts().stream().filter(part -> !allow(part)).findFirst().orElse(demand);
    }

    /** Whether the client has shown who it is, so that a denial is about its permissions. */
    public boolean isProven() {
        return whyUnproven.isEmpty();
    }

    /** Whether {@link #mark} changes commands. Those of servers stay as they are. */
    public boolean marksCommands() {
        return mark.length > 0;
    }

    /**
     * A command with the name of this user, by which the state machine checks the rights again. If the client has named another user, that does
     * not count: of a field that is there twice, protobuf takes the last one.
     */
    public byte[] mark(byte[] command) {
        if (mark.length == 0) {
            return command;
        }
        byte[] marked = Arrays.copyOf(command, command.length + mark.length);
        System.arraycopy(mark, 0, marked, command.length, mark.length);
        return marked;
    }

    /** Why the user may not do this, and the way out. For its client. */
    public String refusalOf(Demand request) {
        Demand demand = deniedIn(request);
        if (whyUnproven.isPresent()) {
            return whyUnproven.get();
        }
        if (demand.rights().isEmpty() || demand.rights().contains(Right.ADMINISTER)) {
            return "user " + user + " may not administer the cluster, which '" + demand.operation() + "' needs: "
                    + has() + "; an administrator can run: balsa user grant " + inShell(user) + " " + AccessRules.ADMIN;
        }
        // To read is the least of several rights.
        String right = demand.rights().stream()
                .sorted()
                .findFirst()
                .orElseThrow()
                .name()
                .toLowerCase(Locale.ROOT);
        String what = demand.name().isEmpty() ? "all names" : "'" + demand.name() + "'";
        return "user " + user + " may not " + right + " " + what + ": " + has() + "; an administrator can run: "
                + remedy("--" + right + " " + inShell(demand.name()));
    }

    private String has() {
        return grants.length == 0
                ? "it has no rights"
                : "it has "
                        + Arrays.stream(grants)
                                .map(grant -> grant.right().name().toLowerCase(Locale.ROOT)
                                        + (grant.prefix().isEmpty() ? "" : " " + grant.prefix()))
                                .collect(Collectors.joining(", "));
    }

    private String remedy(String option) {
        return roles.isEmpty()
                ? "balsa role add ROLE " + option + ", and balsa user grant " + inShell(user) + " ROLE"
                : "balsa role grant " + inShell(roles.get(0)) + " " + option;
    }

    /** Names may have any characters, and users copy these commands. */
    public static String inShell(String text) {
        return PLAIN_IN_A_SHELL.matcher(text).matches() && !text.startsWith("-")
                ? text
                : "'" + text.replace("'", "'\\''") + "'";
    }
}
