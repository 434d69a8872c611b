package io.balsa.server.command.transactions;

import io.balsa.raft.internal.port.SystemClock;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.json.JsonObject;
import io.balsa.statemachine.transaction.Participant;
import io.balsa.statemachine.transaction.TransactionId;
import io.balsa.statemachine.transaction.UnfinishedTransactions;
import io.balsa.statemachine.transaction.UnfinishedTransactions.Unfinished;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code prepared}: shows and finishes what transactions over several clusters have left in this one. */
@Command(
        name = "prepared",
        description = {
            "List and resolve in-doubt two-phase commit transactions.",
            "Clients and servers normally resolve transactions across clusters automatically. Use these "
                    + "commands only if a participating cluster is permanently lost or was restored from a backup.",
            "See docs/reference/transactions.md."
        },
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({"list", "commit", "undo", "forget"})
public final class PreparedCommand {
    private PreparedCommand() {}

    @Command(
            name = "list",
            aliases = "ls",
            description = {
                "List unfinished transactions, oldest first.",
                "prepared: this cluster holds key locks for the transaction. committed: this cluster decided "
                        + "to commit, and keeps that decision until all other participants have applied it."
            })
    static void list(@Mixin Cluster cluster, @Mixin Output output) {
        UnfinishedTransactions all =
                cluster.request(client -> Cluster.await(client.participant().unfinished()));
        all.prepared().forEach(prepared -> print(output, "prepared", prepared));
        all.committed().forEach(committed -> print(output, "committed", committed));
    }

    private static void print(Output output, String state, Unfinished transaction) {
        Map<String, Object> json =
                new JsonObject().with("id", transaction.id().toString()).with("state", state);
        List<String> line = new ArrayList<>(List.of(transaction.id().toString(), state));
        // The clock of the cluster measures only durations.
        transaction.age().ifPresent(age -> {
            Instant since = SystemClock.INSTANCE.timeOfDay().minus(age);
            json.put("since", since.toString());
            line.add("since " + since);
        });
        if (!transaction.user().isEmpty()) {
            json.put("user", transaction.user());
            line.add("by " + transaction.user());
        }
        if (!transaction.participants().isEmpty()) {
            json.put("participants", transaction.participants());
            line.add("with " + String.join(", ", transaction.participants()));
        }
        output.print(json, String.join("  ", line));
    }

    /** The argument that names a transaction. */
    static final class Id {
        @Parameters(paramLabel = "ID", description = "Transaction ID, as shown by `prepared list`.")
        private String text;

        /** Ends the transaction. Fails if the cluster has none with this id. */
        private void end(Cluster cluster, Ending ending) {
            TransactionId transaction = CommandFailure.unlessWrong("", () -> TransactionId.parse(text));
            boolean existed = cluster.request(client -> {
                Participant participant = client.participant();
                UnfinishedTransactions all = Cluster.await(participant.unfinished());
                return Cluster.await(ending.end(participant, all, transaction));
            });
            if (!existed) {
                throw new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "there is no such transaction in this cluster; balsa prepared list shows them");
            }
        }
    }

    /** A way to end a transaction. */
    private interface Ending {
        /** @param all what is unfinished in the cluster */
        CompletableFuture<Boolean> end(Participant participant, UnfinishedTransactions all, TransactionId transaction);
    }

    @Command(
            name = "commit",
            description = "Commit a prepared transaction. Safe only if another participant has committed it.")
    static void commit(@Mixin Id id, @Mixin Cluster cluster, @Mixin Output output) {
        id.end(cluster, (participant, all, transaction) -> participant
                .finish(all.group(), transaction, true)
                .thenApply(revision -> revision > 0));
    }

    @Command(
            name = "undo",
            aliases = {"rollback", "abort"},
            description = "Roll back a prepared transaction. Safe only if no other participant has committed it.")
    static void undo(@Mixin Id id, @Mixin Cluster cluster, @Mixin Output output) {
        id.end(cluster, (participant, all, transaction) -> participant
                .finish(all.group(), transaction, false)
                .thenApply(revision -> revision > 0));
    }

    @Command(
            name = "forget",
            description = "Discard a commit decision. Safe only if the participants that have not applied it are "
                    + "permanently lost.")
    static void forget(@Mixin Id id, @Mixin Cluster cluster, @Mixin Output output) {
        id.end(cluster, (participant, all, transaction) -> participant
                .forget(List.of(transaction))
                .thenApply(forgotten -> all.committed().stream()
                        .anyMatch(committed -> committed.id().equals(transaction))));
    }
}
