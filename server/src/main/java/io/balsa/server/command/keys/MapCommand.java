package io.balsa.server.command.keys;

import io.balsa.cap.CapClient;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.json.JsonObject;
import io.balsa.server.json.KeyJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code map}: reads and writes the maps that need no quorum. */
@Command(
        name = "map",
        description = {
            "Read and write eventually consistent maps (CRDTs), which need no quorum.",
            "These are the maps with the strategy ap in the nodes' cap configuration. They stay writable "
                    + "on every side of a partition and are merged when it heals."
        },
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({"get", "put", "delete", "list"})
public final class MapCommand {
    @Command(
            name = "get",
            description = {
                "Print the value of a key. Another node may have a newer one.",
                "With data_merge_strategy: version_vector, concurrent writes yield several values."
            })
    static void get(
            @Parameters(paramLabel = "MAP", description = "Map name.") String map,
            @Parameters(paramLabel = "KEY", description = "Key to read.") String key,
            @Mixin ValueFormat format,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        format.check(output);
        List<byte[]> values = send(cluster, client -> client.get(map, key));
        Map<String, Object> json = new JsonObject()
                .with("key", key)
                .with("exists", !values.isEmpty())
                .withAll(entry(key, values));
        if (!values.isEmpty() || output.isJson()) {
            format.print(output, json, values);
        }
        if (values.isEmpty()) {
            throw new CommandFailure(ExitCode.NOT_FOUND, "'" + key + "' has no value in the map '" + map + "'");
        }
    }

    @Command(name = "put", aliases = "set", description = "Set the value of a key.")
    static void put(
            @Parameters(paramLabel = "MAP", description = "Map name.") String map,
            @Parameters(paramLabel = "KEY", description = "Key to write.") String key,
            @Parameters(paramLabel = "VALUE", description = KvCommand.VALUE_DESCRIPTION) String value,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        byte[] bytes = KvCommand.bytesOf(value);
        send(cluster, client -> client.put(map, key, bytes));
        output.print(Map.of("key", key), "written");
    }

    @Command(
            name = "delete",
            aliases = {"del", "rm"},
            description = "Delete a key. Succeeds even if the key does not exist.")
    static void delete(
            @Parameters(paramLabel = "MAP", description = "Map name.") String map,
            @Parameters(paramLabel = "KEY", description = "Key to delete.") String key,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        send(cluster, client -> client.remove(map, key));
        output.print(Map.of("key", key), "deleted");
    }

    @Command(name = "list", aliases = "ls", description = "List a map's keys and values.")
    static void list(
            @Parameters(paramLabel = "MAP", description = "Map name.") String map,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        List<Map<String, Object>> json = new ArrayList<>();
        List<List<String>> table = new ArrayList<>(List.of(List.of("KEY", "VALUE")));
        send(cluster, client -> client.entries(map)).forEach((key, values) -> {
            json.add(entry(key, values));
            values.forEach(value -> table.add(List.of(key, Output.cell(value))));
        });
        output.print(Map.of("entries", json), Output.table(table));
    }

    private MapCommand() {}

    private static <T> T send(Cluster cluster, Function<CapClient, CompletableFuture<T>> request) {
        try (CapClient client = cluster.available()) {
            return Cluster.await(request.apply(client));
        }
    }

    private static Map<String, Object> entry(String key, List<byte[]> values) {
        return new JsonObject()
                .with("key", key)
                .withAll(values.size() == 1 ? KeyJson.value(values.get(0)) : Map.of())
                .withIf(
                        values.size() > 1,
                        "values",
                        values.stream().map(KeyJson::value).toList());
    }
}
