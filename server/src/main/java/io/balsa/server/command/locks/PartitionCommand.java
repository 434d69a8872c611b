package io.balsa.server.command.locks;

import io.balsa.lock.internal.partition.GroupChanges;
import io.balsa.lock.internal.partition.GroupChanges.Change;
import io.balsa.lock.internal.partition.GroupKeys;
import io.balsa.lock.internal.partition.GroupReport;
import io.balsa.raft.internal.health.HealthText;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.json.JsonObject;
import io.balsa.server.json.PartitionJson;
import io.balsa.statemachine.session.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code partition}: shows which instances own the partitions of a group, and changes that. */
@Command(name = "partition", description = "Inspect and manage partitioned work.", synopsisSubcommandLabel = "COMMAND")
@Subcommands({"list", "show", "resize", "evict"})
public final class PartitionCommand {
    @Command(name = "list", aliases = "ls", description = "List partition groups.")
    static void list(
            @Parameters(
                            paramLabel = "PREFIX",
                            arity = "0..1",
                            defaultValue = "",
                            description = "List only groups with this prefix.")
                    String prefix,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        List<GroupReport> groups = read(cluster, GroupKeys.ROOT + prefix);
        List<List<String>> rows = new ArrayList<>();
        rows.add(row("GROUP", "PARTITIONS", "INSTANCES", "UNOWNED", "FAILING", "MOVES"));
        groups.forEach(group -> rows.add(row(
                group.name(), group.count(), group.liveInstances(), group.unowned(), group.failing(), group.moves())));
        output.print(
                new JsonObject()
                        .with(
                                "groups",
                                groups.stream().map(PartitionJson::listed).toList()),
                Output.table(rows));
    }

    @Command(name = "show", description = "Show a group's instances, owners, tokens and checkpoints.")
    static void show(
            @Parameters(paramLabel = "NAME", description = "Name of the group.") String name,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        GroupKeys keys;
        try {
            keys = new GroupKeys(name);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage());
        }
        GroupReport group = read(cluster, keys.all()).stream()
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.NOT_FOUND, "there is no partition group '" + name + "'; see `balsa partition list`"));
        output.print(PartitionJson.of(group), lines(group));
    }

    @Command(name = "resize", description = "Change the number of partitions.")
    static void resize(
            @Parameters(paramLabel = "NAME", description = "Name of the group.") String name,
            @Parameters(paramLabel = "COUNT", description = "New number of partitions.") int count,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        change(name, group -> group.resize(count), cluster, output);
    }

    @Command(name = "evict", description = "Reassign an instance's partitions, or end its restart wait.")
    static void evict(
            @Parameters(paramLabel = "NAME", description = "Name of the group.") String name,
            @Parameters(paramLabel = "INSTANCE", description = "ID of the instance.") String id,
            @Option(
                            names = "--for",
                            paramLabel = "DURATION",
                            description = "How long it gets no partitions; 0s ends an eviction. Default: 1h.")
                    Duration duration,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        change(
                name,
                group -> group.evict(id, duration == null ? GroupChanges.DEFAULT_EVICTION : duration),
                cluster,
                output);
    }

    private static void change(String name, Function<GroupChanges, Change> request, Cluster cluster, Output output) {
        try {
            GroupKeys keys = new GroupKeys(name);
            cluster.send(client -> {
                Change change =
                        request.apply(new GroupChanges(keys, client.keyValues().get(keys.plan())));
                client.transaction().then(change.action()).commit();
                change.warning().ifPresent(output::note);
                output.print(PartitionJson.of(change), change.summary());
            });
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage());
        } catch (NoSuchElementException e) {
            throw new CommandFailure(ExitCode.NOT_FOUND, e.getMessage());
        }
    }

    private static List<GroupReport> read(Cluster cluster, String prefix) {
        return GroupReport.of(cluster.request(
                client -> client.keyValues().list(KeyRange.of(prefix).withValues())));
    }

    private static List<String> lines(GroupReport group) {
        List<List<String>> instances = new ArrayList<>();
        instances.add(row("INSTANCE", "STATE", "OWNS", "ASKS FOR"));
        group.instances()
                .forEach(instance -> instances.add(row(
                        instance.id(),
                        instance.state()
                                + instance.remaining()
                                        .map(rest -> ", " + HealthText.round(rest) + " left")
                                        .orElse(""),
                        instance.owned(),
                        instance.count())));
        List<List<String>> partitions = new ArrayList<>();
        partitions.add(row("PARTITION", "OWNER", "TOKEN", "CHECKPOINT", "MOVES", "NOTE"));
        group.partitions()
                .forEach(partition -> partitions.add(row(
                        partition.number(),
                        partition.owner().orElse("-"),
                        partition.token().map(String::valueOf).orElse("-"),
                        partition.checkpoint().orElse("-"),
                        partition.moves(),
                        partition
                                .next()
                                .map(next -> "assigned to " + next)
                                .or(partition::failure)
                                .orElse(""))));
        List<String> lines = new ArrayList<>(Output.table(instances));
        lines.add("");
        lines.addAll(Output.table(partitions));
        return lines;
    }

    private static List<String> row(Object... cells) {
        return Stream.of(cells).map(String::valueOf).toList();
    }
}
