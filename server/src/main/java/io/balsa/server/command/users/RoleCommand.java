package io.balsa.server.command.users;

import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.json.JsonObject;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.session.Users;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code role}: shows and changes what users may do. */
@Command(
        name = "role",
        description = {
            "Manage roles for role-based access control (RBAC).",
            "A permission applies to all names with a prefix: balsa role add shop --read config/ --lock " + "jobs/."
        },
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({"add", "grant", "revoke", "list", "remove"})
public final class RoleCommand {
    private RoleCommand() {}

    /** The options that name rights. */
    static final class Rights {
        @Option(
                names = "--read",
                paramLabel = "PREFIX",
                description =
                        "Read keys, counters, barriers, maps, locks and services with this prefix. In any of these "
                                + "options, '' matches all names.")
        private List<String> read = List.of();

        @Option(
                names = "--write",
                paramLabel = "PREFIX",
                description = "Read and write keys, counters, barriers and maps with this prefix.")
        private List<String> write = List.of();

        @Option(
                names = "--lock",
                paramLabel = "PREFIX",
                description = "Acquire, release and read locks with this prefix.")
        private List<String> lock = List.of();

        @Option(
                names = "--register",
                paramLabel = "PREFIX",
                description = "Register, deregister and read instances of services with this prefix.")
        private List<String> register = List.of();

        @Option(
                names = {"--administer", "--admin"},
                description = "Full access, including membership, users, roles and backups.")
        private boolean administer;

        List<Grant> grants() {
            List<Grant> grants = new ArrayList<>();
            read.forEach(prefix -> grants.add(new Grant(Right.READ, prefix)));
            write.forEach(prefix -> grants.add(new Grant(Right.WRITE, prefix)));
            lock.forEach(prefix -> grants.add(new Grant(Right.LOCK, prefix)));
            register.forEach(prefix -> grants.add(new Grant(Right.REGISTER, prefix)));
            if (administer) {
                grants.add(Grant.administer());
            }
            return grants;
        }

        List<Grant> atLeastOne() {
            List<Grant> grants = grants();
            if (grants.isEmpty()) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        "name a right: --read PREFIX, --write PREFIX, --lock PREFIX, --register PREFIX or --administer");
            }
            return grants;
        }
    }

    @Command(
            name = "add",
            aliases = "create",
            description = "Create a role. Assign it with `balsa user grant USER ROLE`.")
    static void add(
            @Parameters(paramLabel = "ROLE", description = "Role name.") String name,
            @Mixin Rights rights,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        cluster.send(client -> client.users().addRole(name, rights.grants()));
        output.print(Map.of("role", name), "added " + name);
    }

    @Command(name = "grant", description = "Grant permissions to a role. They apply to its users immediately.")
    static void grant(
            @Parameters(paramLabel = "ROLE", description = "Role name.") String name,
            @Mixin Rights rights,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        List<Grant> grants = rights.atLeastOne();
        cluster.send(client -> client.users().grantRights(name, grants));
        output.print(Map.of("role", name), "changed " + name);
    }

    @Command(
            name = "revoke",
            description = "Revoke permissions from a role. Give each PREFIX exactly as `role list` shows it.")
    static void revoke(
            @Parameters(paramLabel = "ROLE", description = "Role name.") String name,
            @Mixin Rights rights,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        List<Grant> grants = rights.atLeastOne();
        cluster.send(client -> client.users().revokeRights(name, grants));
        output.print(Map.of("role", name), "changed " + name);
    }

    @Command(name = "list", aliases = "ls", description = "List roles and their permissions.")
    static void list(@Mixin Cluster cluster, @Mixin Output output) {
        List<Users.Role> roles = cluster.request(client -> client.users().list().roles());
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("ROLE", "RIGHTS"));
        roles.forEach(role -> rows.add(List.of(
                role.name(), role.grants().stream().map(RoleCommand::text).collect(Collectors.joining(", ")))));
        output.print(Map.of("roles", roles.stream().map(RoleCommand::json).toList()), Output.table(rows));
    }

    private static String text(Grant grant) {
        String prefix = grant.prefix().isEmpty() ? "''" : grant.prefix();
        return right(grant) + (grant.right() == Right.ADMINISTER ? "" : " " + prefix);
    }

    private static Map<String, Object> json(Users.Role role) {
        return new JsonObject()
                .with("name", role.name())
                .with(
                        "rights",
                        role.grants().stream()
                                .map(grant -> new JsonObject()
                                        .with("right", right(grant))
                                        .with("prefix", grant.prefix()))
                                .toList());
    }

    private static String right(Grant grant) {
        return grant.right().name().toLowerCase(Locale.ROOT);
    }

    @Command(
            name = "remove",
            aliases = {"delete", "rm"},
            description = "Delete a role and revoke it from its users.")
    static void remove(
            @Parameters(paramLabel = "ROLE", description = "Role name.") String name,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        UserCommand.printRemoved(
                output, "role", name, cluster.request(client -> client.users().removeRole(name)));
    }
}
