package io.balsa.server.command.keys;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.json.KeyJson;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.session.CompareAndSetResult;
import io.balsa.statemachine.session.Expected;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.NoSuchKeyException;
import io.balsa.statemachine.session.UnicodeText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv}: reads and writes the cluster's key-values. */
@Command(name = "kv", description = "Read and write the key-value store.", synopsisSubcommandLabel = "COMMAND")
@Subcommands(
        value = {"get", "list", "put", "delete", "cas", "count", "watch", "export", "import"},
        classes = {KvListCommand.class, KvWatchCommand.class, KvExportCommand.class, KvImportCommand.class})
public final class KvCommand {
    private static final String STANDARD_INPUT = "-";
    /** The largest transaction fits, with all its characters escaped and in UTF-16. */
    private static final int MAX_INPUT_BYTES = 16 << 20;

    static final String REVISION_DESCRIPTION =
            "Read as of this revision. The cluster retains the last 100,000 changes, or fewer if they are large.";

    static final String VALUE_DESCRIPTION = "The value as UTF-8 text, or - to read it from standard input.";

    @Command(name = "get", description = "Print the value of a key.")
    static void get(
            @Parameters(paramLabel = "KEY", description = "Key to read.") String key,
            @Option(
                            names = "--consistency",
                            paramLabel = "linearizable|lease|local",
                            description = {
                                "Read consistency. Default: linearizable, unless the nodes' cap configuration sets another "
                                        + "level.",
                                "linearizable: the latest value; the leader first confirms its leadership.",
                                "lease: the same, but faster; the leader relies on its clock instead.",
                                "local: any node responds, even without a leader. The value may be stale and may not reflect "
                                        + "your previous write."
                            })
                    Consistency consistency,
            @Option(names = "--revision", paramLabel = "REVISION", description = REVISION_DESCRIPTION) Long revision,
            @Mixin ValueFormat format,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        if (revision != null && consistency != null) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--revision and --consistency exclude each other: a revision never changes");
        }
        format.check(output);
        Optional<KeyValue> found;
        if (revision != null) {
            found = cluster.request(client -> client.keyValues().getAt(key, revision));
        } else if (consistency != null) {
            found = cluster.request(client -> client.keyValues().get(key, consistency.level));
        } else {
            // The nodes choose the consistency.
            found = cluster.read(output, client -> client.keyValues().get(key));
        }
        if (found.isEmpty()) {
            throw absent(output, key);
        }
        format.print(output, KeyJson.of(key, found), List.of(found.get().value()));
    }

    /** How new the value must be. */
    enum Consistency {
        LINEARIZABLE(ReadConsistency.LINEARIZABLE),
        LEASE(ReadConsistency.LEASE),
        LOCAL(ReadConsistency.LOCAL);

        private final ReadConsistency level;

        Consistency(ReadConsistency level) {
            this.level = level;
        }
    }

    @Command(name = "put", aliases = "set", description = "Set the value of a key and print its new revision.")
    static void put(
            @Parameters(paramLabel = "KEY", description = "Key to write.") String key,
            @Parameters(paramLabel = "VALUE", description = VALUE_DESCRIPTION) String value,
            @Mixin Life life,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        byte[] bytes = bytesOf(value);
        Optional<Lifetime> lifetime = life.time();
        cluster.send(client -> {
            KeyValues values = client.keyValues();
            try {
                printWritten(
                        output,
                        key,
                        lifetime.isPresent() ? values.put(key, bytes, lifetime.get()) : values.put(key, bytes));
            } catch (NoSuchKeyException absent) {
                throw withJson(output, KeyJson.of(key, Optional.empty()), ExitCode.NOT_FOUND, absent.getMessage());
            }
        });
    }

    @Command(
            name = "delete",
            aliases = {"del", "rm"},
            description = "Delete a key, or all keys with a prefix.")
    static void delete(
            @Parameters(paramLabel = "KEY", description = "Key to delete, or the prefix with --prefix.") String key,
            @Option(
                            names = "--prefix",
                            description = "Delete all keys with the prefix KEY, in atomic batches of up to 10,000.")
                    boolean isPrefix,
            @Option(names = "--yes", description = "Allow an empty prefix, which deletes every key in the cluster.")
                    boolean confirmed,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        if (isPrefix) {
            if (key.isEmpty() && !confirmed) {
                throw new CommandFailure(
                        ExitCode.USAGE, "all keys of the cluster begin with an empty text. To delete them, add --yes");
            }
            long deleted = cluster.request(client -> client.keyValues().deletePrefix(key));
            output.print(KeyJson.deleted(key, deleted), "deleted " + deleted + (deleted == 1 ? " key" : " keys"));
        } else if (cluster.request(client -> client.keyValues().delete(key))) {
            output.print(Map.of("key", key), "deleted");
        } else {
            throw absent(output, key);
        }
    }

    @Command(name = "count", description = "Count all keys, or those with a prefix.")
    static void count(
            @Parameters(
                            paramLabel = "PREFIX",
                            arity = "0..1",
                            defaultValue = "",
                            description = "Count only keys with this prefix.")
                    String prefix,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        long count = cluster.read(output, client -> client.keyValues().count(KeyRange.of(prefix)));
        output.print(KeyJson.count(prefix, count), Long.toString(count));
    }

    @Command(
            name = "cas",
            description =
                    "Compare and swap: set a key only if it is in the expected state, and print its new revision.")
    static void cas(
            @Parameters(paramLabel = "KEY", description = "Key to write.") String key,
            @Parameters(paramLabel = "VALUE", description = VALUE_DESCRIPTION) String value,
            @ArgGroup(multiplicity = "1") Expectation expectation,
            @Mixin Life life,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        if (expectation.absent && life.keeps) {
            throw new CommandFailure(ExitCode.USAGE, "--expect-absent and --keep-lifetime exclude each other");
        }
        byte[] bytes = bytesOf(value);
        Optional<Lifetime> lifetime = life.time();
        cluster.send(client -> {
            KeyValues values = client.keyValues();
            Expected expected = expectation.toExpected();
            CompareAndSetResult result = lifetime.isPresent()
                    ? values.compareAndSet(key, expected, bytes, lifetime.get())
                    : values.compareAndSet(key, expected, bytes);
            if (result instanceof CompareAndSetResult.Mismatch mismatch) {
                throw withJson(
                        output,
                        KeyJson.of(key, mismatch),
                        ExitCode.COMPARE_FAILED,
                        mismatch.value().isPresent()
                                ? "'" + key + "' is not as expected; its revision is " + mismatch.revision()
                                : "'" + key + "' has no value");
            }
            printWritten(output, key, ((CompareAndSetResult.Set) result).revision());
        });
    }

    /** The options that say how long a value stays. */
    static final class Life {
        @Option(
                names = "--ttl",
                paramLabel = "DURATION",
                description = "Expire the key after this time. The next write replaces or clears the TTL. Default: no "
                        + "expiry.")
        private Duration ttl;

        @Option(
                names = "--keep-lifetime",
                description = "Keep the key's remaining TTL, or the session that owns it. Fails if the key does not "
                        + "exist.")
        private boolean keeps;

        Optional<Lifetime> time() {
            if (keeps && ttl != null) {
                throw new CommandFailure(ExitCode.USAGE, "--ttl and --keep-lifetime exclude each other");
            }
            return keeps
                    ? Optional.of(Lifetime.keep())
                    : Optional.ofNullable(ttl).map(Cluster::ttl).map(Lifetime::of);
        }
    }

    /** The options that say what {@code kv cas} expects. */
    static final class Expectation {
        @Option(names = "--expect-absent", description = "Require that the key does not exist.")
        private boolean absent;

        @Option(
                names = "--expect-revision",
                paramLabel = "REVISION",
                description = "Require that the key was last modified at this revision.")
        private Long revision;

        @Option(names = "--expect", paramLabel = "VALUE", description = "Require that the key has this value.")
        private String value;

        Expected toExpected() {
            if (absent) {
                return Expected.absent();
            }
            return revision == null ? Expected.value(value) : Expected.revision(revision);
        }
    }

    private KvCommand() {}

    /** The bytes of an argument, or of the standard input. */
    static byte[] bytesOf(String value) {
        if (!value.equals(STANDARD_INPUT)) {
            return UnicodeText.encode("the value", value);
        }
        byte[] input = standardInput();
        if (input.length == 0) {
            // A command that fails before a pipe leaves it empty, and the shell does not report that.
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "standard input is empty, so nothing was written; for an empty value, pass \"\" instead of -");
        }
        return input;
    }

    static byte[] standardInput() {
        try {
            byte[] input = System.in.readNBytes(MAX_INPUT_BYTES + 1);
            if (input.length > MAX_INPUT_BYTES) {
                throw new InvalidRequestException("standard input has more than " + MAX_INPUT_BYTES
                        + " bytes, and a value may have " + StateLimit.VALUE_BYTES.value());
            }
            return input;
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, "standard input cannot be read: " + e.getMessage(), e);
        }
    }

    private static void printWritten(Output output, String key, long revision) {
        output.print(KeyJson.written(key, revision), "revision " + revision);
    }

    /** The failure of a command whose key has no value. JSON is printed all the same. */
    private static CommandFailure absent(Output output, String key) {
        return withJson(output, KeyJson.of(key, Optional.empty()), ExitCode.NOT_FOUND, "'" + key + "' has no value");
    }

    private static CommandFailure withJson(Output output, Map<String, ?> json, ExitCode code, String reason) {
        if (output.isJson()) {
            output.print(json, "");
        }
        return new CommandFailure(code, reason);
    }
}
