package io.balsa.server.command.users;

import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.health.HealthText;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.json.JsonObject;
import io.balsa.statemachine.session.Users;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code user}: shows and changes the users of the cluster and their tokens. */
@Command(
        name = "user",
        description = {
            "Manage users and access tokens for authentication.",
            "A cluster without users gives every client full access. The first user must have the admin "
                    + "role: balsa user add NAME --role admin. Permissions come from roles; see `balsa role`.",
            "If applications are running, first add their users with --prepare."
        },
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({"add", "passwd", "grant", "revoke", "list", "remove", "token", "tokens", "revoke-token"})
public final class UserCommand {
    private static final String STILL_OPEN = "authentication is off, so each client may still do everything; to turn"
            + " it on for the prepared users, run: balsa user add NAME --role admin";

    private UserCommand() {}

    @Command(name = "add", aliases = "create", description = "Create a user, by default with a password.")
    static void add(
            @Parameters(paramLabel = "NAME", description = "User name.") String name,
            @Option(
                            names = "--role",
                            paramLabel = "ROLE",
                            description = "Role to assign. Repeatable. The admin role has full access.")
                    Set<String> roles,
            @Option(
                            names = "--certificate",
                            description =
                                    "Authenticate by mTLS: a client certificate with the common name NAME identifies this user, "
                                            + "who then needs no password.")
                    boolean byCertificate,
            @Option(names = "--no-password", description = "Authenticate only by token; see `user token`.")
                    boolean withoutPassword,
            @Option(
                            names = "--prepare",
                            description =
                                    "Leave authentication off. Nodes log the requests that they would deny, until the "
                                            + "first user without this option turns it on.")
                    boolean prepare,
            @Mixin NewPassword password,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        if (withoutPassword && password.isInFile()) {
            throw new CommandFailure(ExitCode.USAGE, "--no-password and " + NewPassword.OPTION + " exclude each other");
        }
        boolean needsPassword = password.isInFile() || !(withoutPassword || byCertificate);
        Optional<String> read = needsPassword ? Optional.of(password.read(name)) : Optional.empty();
        cluster.send(client -> {
            Users users = client.users();
            Set<String> assigned = roles == null ? Set.of() : roles;
            boolean wasOpen = users.list().users().isEmpty();
            if (prepare && wasOpen) {
                users.prepare(name, read, assigned, byCertificate);
                output.print(new JsonObject().with("user", name).with("prepared", true), "prepared " + name);
                output.note(STILL_OPEN);
                return;
            }
            // Once authentication is on, this client may no longer be allowed to ask.
            List<Users.User> prepared = wasOpen ? users.listPrepared() : List.of();
            users.add(name, read, assigned, byCertificate);
            output.print(Map.of("user", name), "added " + name);
            if (wasOpen) {
                output.note("from now on, each client must log in as a user; docs/operations/security.md says how");
            }
            if (!prepared.isEmpty()) {
                output.note("the prepared users are active now: "
                        + String.join(
                                ", ", prepared.stream().map(Users.User::name).toList()));
            }
        });
    }

    @Command(
            name = "passwd",
            description = {
                "Change a user's password.",
                "Clients that logged in with the old password must log in again. Tokens remain valid."
            })
    static void passwd(
            @Parameters(paramLabel = "NAME", description = "User name.") String name,
            @Mixin NewPassword password,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        String read = password.read(name);
        cluster.send(client -> client.users().setPassword(name, read));
        output.print(Map.of("user", name), "changed the password of " + name);
    }

    @Command(name = "grant", description = "Assign a role to a user.")
    static void grant(
            @Parameters(paramLabel = "NAME", description = "User name.") String name,
            @Parameters(paramLabel = "ROLE", description = "Role name.") String role,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        cluster.send(client -> client.users().grant(name, role));
        output.print(withRole(name, role), name + " has the role " + role);
    }

    @Command(name = "revoke", description = "Revoke a role from a user.")
    static void revoke(
            @Parameters(paramLabel = "NAME", description = "User name.") String name,
            @Parameters(paramLabel = "ROLE", description = "Role name.") String role,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        cluster.send(client -> client.users().revoke(name, role));
        output.print(withRole(name, role), name + " no longer has the role " + role);
    }

    private static Map<String, Object> withRole(String name, String role) {
        return new JsonObject().with("user", name).with("role", role);
    }

    @Command(name = "list", aliases = "ls", description = "List users and their roles.")
    static void list(@Mixin Cluster cluster, @Mixin Output output) {
        cluster.send(client -> {
            List<Users.User> users = client.users().list().users();
            print(users, users.isEmpty() ? client.users().listPrepared() : List.of(), output);
        });
    }

    private static void print(List<Users.User> users, List<Users.User> prepared, Output output) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("NAME", "ROLES", "LOGIN"));
        users.forEach(user -> rows.add(List.of(user.name(), String.join(", ", user.roles()), waysIn(user))));
        prepared.forEach(
                user -> rows.add(List.of(user.name(), String.join(", ", user.roles()), waysIn(user) + " (prepared)")));
        output.print(
                new JsonObject()
                        .with("users", users.stream().map(UserCommand::json).toList())
                        .with(
                                "prepared",
                                prepared.stream().map(UserCommand::json).toList()),
                Output.table(rows));
        if (!prepared.isEmpty()) {
            output.note(STILL_OPEN);
        } else if (users.isEmpty()) {
            output.note("there are no users, so each client may do everything");
        }
    }

    private static Map<String, Object> json(Users.User user) {
        return new JsonObject()
                .with("name", user.name())
                .with("roles", user.roles())
                .with("password", user.hasPassword())
                .with("certificate", user.byCertificate());
    }

    private static String waysIn(Users.User user) {
        if (user.hasPassword()) {
            return user.byCertificate() ? "password, certificate" : "password";
        }
        return user.byCertificate() ? "certificate" : "token";
    }

    @Command(
            name = "remove",
            aliases = {"delete", "rm"},
            description = {
                "Delete a user and all its tokens. Its clients are rejected from then on.",
                "Deleting the last user disables authentication: every client has full access again."
            })
    static void remove(
            @Parameters(paramLabel = "NAME", description = "User name.") String name,
            @Option(names = "--yes", description = "Allow deleting the last user.") boolean confirmed,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        cluster.send(client -> {
            List<Users.User> users = client.users().list().users();
            boolean isLast = users.size() == 1 && users.get(0).name().equals(name);
            if (isLast && !confirmed) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        name + " is the last user; without users, each client may do everything. To go on, add --yes");
            }
            printRemoved(output, "user", name, client.users().remove(name));
        });
    }

    /** @param kind a user, a role or a token */
    static void printRemoved(Output output, String kind, String name, boolean existed) {
        if (!existed) {
            throw new CommandFailure(ExitCode.NOT_FOUND, "there is no " + kind + " " + name);
        }
        output.print(Map.of(kind, name), "removed " + name);
    }

    @Command(
            name = "token",
            description = {
                "Create and print an access token, with which a program authenticates as a user.",
                "The token is shown only once. Revoke it with `user revoke-token ID`."
            })
    static void token(
            @Parameters(paramLabel = "NAME", description = "User name.") String name,
            @Option(
                            names = "--expires",
                            paramLabel = "DURATION",
                            converter = Lifetime.class,
                            description = "Token lifetime, for example 12h or 90d. Default: no expiry.")
                    Duration validity,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        cluster.send(client -> {
            boolean isOpen = client.users().list().users().isEmpty();
            Users.NewToken token = client.users().addToken(name, Optional.ofNullable(validity));
            output.print(
                    new JsonObject().with("id", token.id()).with("user", name).with("token", token.text()),
                    token.text());
            if (isOpen) {
                output.note(STILL_OPEN);
            }
        });
    }

    /** Tokens may last longer than all other things that have a duration. */
    static final class Lifetime implements ITypeConverter<Duration> {
        private static final Pattern DAYS = Pattern.compile("\\d{1,5}d");

        @Override
        public Duration convert(String text) {
            try {
                Duration duration = DAYS.matcher(text).matches()
                        ? Duration.ofDays(Long.parseLong(text.substring(0, text.length() - 1)))
                        : Durations.parse(text);
                return Cluster.positive("--expires", duration);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    @Command(name = "tokens", description = "List the tokens of all users, without their secrets.")
    static void tokens(@Mixin Cluster cluster, @Mixin Output output) {
        Users.All all = cluster.request(client -> client.users().list());
        List<Users.Token> tokens = all.tokens();
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("ID", "USER", "EXPIRES"));
        tokens.forEach(token -> rows.add(List.of(
                Long.toString(token.id()),
                token.user(),
                token.remaining().map(rest -> "in " + HealthText.round(rest)).orElse("never"))));
        output.print(Map.of("tokens", tokens.stream().map(UserCommand::json).toList()), Output.table(rows));
        if (!tokens.isEmpty() && all.users().isEmpty()) {
            output.note(STILL_OPEN);
        }
    }

    private static Map<String, Object> json(Users.Token token) {
        return new JsonObject()
                .with("id", token.id())
                .with("user", token.user())
                .withPresent("expiresInMillis", token.remaining().map(rest -> rest.toMillis()));
    }

    @Command(name = "revoke-token", description = "Revoke a token. Its clients are rejected from then on.")
    static void revokeToken(
            @Parameters(paramLabel = "ID", description = "Token ID, as shown by `user tokens`.") long id,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        printRemoved(output, "token", Long.toString(id), cluster.request(client -> client.users()
                .removeToken(id)));
    }
}
