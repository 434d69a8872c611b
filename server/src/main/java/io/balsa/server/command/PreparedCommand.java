package io.balsa.server.command;

import io.balsa.raft.port.SystemClock;
import io.balsa.server.CommandFailure;
import io.balsa.server.ExitCode;
import io.balsa.server.Subcommands;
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
            "Shows and finishes what transactions over several clusters have left in this one.",
            "Clients and servers do that by themselves. These commands are for a cluster that is gone for good, or that began anew "
                    + "with a backup; see docs/transactions-over-groups.md."
        },
        synopsisSubcommandLabel = "COMMAND",
        addMethodSubcommands = false)
@Subcommands({"list", "commit", "undo", "forget"})
public final class PreparedCommand {
    private PreparedCommand() {}

    @Command(
            name = "list",
            description = {
                "Lists transactions that are not finished, the oldest first.",
                "prepared: this cluster has locked keys for the transaction. committed: this cluster has decided that the "
                        + "transaction is committed, and remembers that until all others have finished it."
            })
    static void list(@Mixin Cluster cluster, @Mixin Output output) {
        UnfinishedTransactions all = cluster.request(
                client -> AvailableServices.await(client.participant().unfinished()));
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
        @Parameters(paramLabel = "ID", description = "The transaction, as balsa prepared list shows it.")
        private String text;

        /** Ends the transaction. Fails if the cluster has none with this id. */
        private void end(Cluster cluster, Ending ending) {
            TransactionId transaction = CommandFailure.unlessWrong("", () -> TransactionId.parse(text));
            boolean existed = cluster.request(client -> {
                Participant participant = client.participant();
                UnfinishedTransactions all = AvailableServices.await(participant.unfinished());
                return AvailableServices.await(ending.end(participant, all, transaction));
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
            description = "Makes the changes of a prepared transaction. Only if another cluster has made its own.")
    static void commit(@Mixin Id id, @Mixin Cluster cluster, @Mixin Output output) {
        id.end(cluster, (participant, all, transaction) -> participant
                .finish(all.group(), transaction, true)
                .thenApply(revision -> revision > 0));
    }

    @Command(
            name = "undo",
            description = "Drops the changes of a prepared transaction. Only if no other cluster has made its own.")
    static void undo(@Mixin Id id, @Mixin Cluster cluster, @Mixin Output output) {
        id.end(cluster, (participant, all, transaction) -> participant
                .finish(all.group(), transaction, false)
                .thenApply(revision -> revision > 0));
    }

    @Command(
            name = "forget",
            description =
                    "Forgets that a transaction was committed. Only if the clusters are gone that have not finished it.")
    static void forget(@Mixin Id id, @Mixin Cluster cluster, @Mixin Output output) {
        id.end(cluster, (participant, all, transaction) -> participant
                .forget(List.of(transaction))
                .thenApply(forgotten -> all.committed().stream()
                        .anyMatch(committed -> committed.id().equals(transaction))));
    }
}
