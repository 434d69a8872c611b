package io.balsa.server.command.keys;

import io.balsa.raft.client.RequestException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.Cursor;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.connection.ClusterCommand;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.ResumeFrom;
import io.balsa.server.command.shared.Signals;
import io.balsa.server.command.shared.WatchContact;
import io.balsa.server.json.JsonObject;
import io.balsa.server.json.KeyJson;
import io.balsa.server.terminal.TextWidth;
import io.balsa.statemachine.session.KeyChange;
import io.balsa.statemachine.session.KeyChangeListener;
import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.KeyWatch;
import io.balsa.statemachine.session.StateClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv watch}: prints keys and their changes. */
@Command(
        name = "watch",
        description = {
            "Watch a key or a prefix: print the current values, then every change, until SIGINT or " + "SIGTERM.",
            "The watch resumes automatically after a cluster outage. Use --from to resume an earlier " + "watch."
        })
final class KvWatchCommand extends ClusterCommand {
    private static final int SHORTEST_VALUE = 16;
    private static final int PREVIOUS_COLUMNS = 20;
    private static final int KEY_COLUMNS = 20;

    @Parameters(paramLabel = "KEY", description = "Key to watch, or the prefix with --prefix.")
    private String key;

    @Option(names = "--prefix", description = "Watch all keys with the prefix KEY, which may be empty.")
    private boolean isPrefix;

    @Option(
            names = "--from",
            paramLabel = "REVISION",
            converter = ResumeFrom.Converter.class,
            description =
                    "Skip the current values and print only the changes after this revision. Prefer the last cursor of the JSON output,"
                            + " which also detects a cluster that has lost its data.")
    private ResumeFrom from;

    @Option(names = "--previous", description = "Include the previous value in each change.")
    private boolean hasPrevious;

    @Option(names = "--keys-only", description = "Omit the values. Cannot be combined with --previous.")
    private boolean isKeysOnly;

    @SuppressWarnings("try") // the resources are only used by being open
    @Override
    public Integer call() throws InterruptedException {
        KeyRange keys = range();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        output.stopWatchBy(() -> ended.complete(null));
        try (Signals signals = Signals.handle(signal -> ended.complete(null));
                StateClient client = cluster.withoutSession();
                KeyWatch watch = begin(client, keys, new Printer(client, ended))) {
            KeyRange sample = keys.first(1);
            new WatchContact(
                            () -> client.keyValues().pageAsync(sample, ReadConsistency.LINEARIZABLE),
                            WatchContact.notesTo(output))
                    .checkUntil(ended);
            ended.get();
            return ExitCode.OK.code();
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            throw new CommandFailure(
                    ExitCode.of((RequestException) cause).orElse(ExitCode.NOT_APPLIED),
                    "the watch ended: " + cause.getMessage(),
                    e);
        }
    }

    private KeyRange range() {
        if (isKeysOnly && hasPrevious) {
            throw new CommandFailure(ExitCode.USAGE, "--keys-only omits all values, so it excludes --previous");
        }
        KeyRange keys = isPrefix ? KeyRange.of(key) : KeyRange.ofKey(key);
        if (isKeysOnly) {
            return keys.keysOnly();
        }
        return hasPrevious ? keys.withPrevious() : keys;
    }

    private KeyWatch begin(StateClient client, KeyRange keys, KeyChangeListener listener) {
        // The watch waits for the cluster as long as it takes. A wrong address must end the command instead.
        Cluster.explained(() -> client.keyValues().count(keys));
        OptionalLong after = from == null ? OptionalLong.empty() : from.indexFor(client, output);
        return after.isEmpty()
                ? client.keyValues().watch(keys, listener)
                : client.keyValues().watchFrom(keys, after.getAsLong(), listener);
    }

    /** Prints what a watch tells. */
    private final class Printer implements KeyChangeListener {
        private final CompletableFuture<Void> ended;

        private final StateClient client;

        Printer(StateClient client, CompletableFuture<Void> ended) {
            this.client = client;
            this.ended = ended;
        }

        @Override
        public void onChanges(KeyChanges changes) {
            if (changes.areAllKeys() && changes.kind() != KeyChanges.Kind.FIRST_STATE) {
                output.note(reason(changes.kind()) + ", so all keys follow again");
            }
            JsonObject json = new JsonObject()
                    .withAll(KeyJson.of(changes, isKeysOnly))
                    .with(
                            "cursor",
                            Cursor.of(changes.revision(), client.generation()).toString());
            if (!output.printNext(json, output.isJson() ? List.of() : lines(changes))) {
                ended.complete(null);
            }
        }

        @Override
        public void onEnd(RequestException cause) {
            ended.completeExceptionally(cause);
        }
    }

    private static String reason(KeyChanges.Kind kind) {
        return kind == KeyChanges.Kind.CLUSTER_RESTORED
                ? "the cluster was set up again"
                : "the cluster no longer has all changes since the last one";
    }

    private List<String> lines(KeyChanges changes) {
        List<List<String>> rows = new ArrayList<>();
        if (changes.areAllKeys()) {
            rows.add(row("REVISION", "CHANGE", "KEY", "BEFORE", "VALUE"));
        }
        for (KeyChange change : changes.changes()) {
            long revision = changes.areAllKeys()
                    ? change.value().map(KeyValue::revision).orElse(changes.revision())
                    : change.revision();
            rows.add(row(
                    // As wide as the head.
                    String.format(Locale.ROOT, "%-8d", revision),
                    String.format(Locale.ROOT, "%-7s", changes.areAllKeys() ? "present" : KeyJson.name(change.kind())),
                    change.key(),
                    hasPrevious ? previous(change) : "",
                    text(change.value())));
        }
        if (rows.isEmpty()) {
            return List.of();
        }
        // Only a value may be shortened.
        return isKeysOnly ? Output.table(rows) : output.fittedTable(rows, SHORTEST_VALUE);
    }

    private List<String> row(String revision, String change, String name, String before, String value) {
        if (isKeysOnly) {
            return List.of(revision, change, name);
        }
        // Each call of the listener has a table of its own, and these columns are mostly below those of the one before.
        String padded = padded(name, KEY_COLUMNS);
        return hasPrevious
                ? List.of(revision, change, padded, padded(before, PREVIOUS_COLUMNS), value)
                : List.of(revision, change, padded, value);
    }

    private static String padded(String text, int columns) {
        return text + " ".repeat(Math.max(0, columns - TextWidth.of(text)));
    }

    private String previous(KeyChange change) {
        String text = text(change.previous());
        return output.isForPeople() ? TextWidth.fitted(text, PREVIOUS_COLUMNS) : text;
    }

    private String text(Optional<KeyValue> value) {
        return value.map(found -> Output.cell(found.value())).orElse("");
    }
}
