package io.balsa.server.command.keys;

import io.balsa.server.command.shared.Output;
import io.balsa.server.json.JsonObject;
import io.balsa.server.json.JsonWriter;
import io.balsa.server.json.KeyJson;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.UnicodeText;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The target of {@code kv import --dry-run}: checks the limits of each key, and prints it in the order of the file. */
final class DryRun implements KeyImport.Target {
    private final Optional<KeyValues> kept;
    private final Output output;
    /** With {@code --keep}, the first of two equal keys counts. */
    private final Set<String> seen = new HashSet<>();

    /** @param kept the keys that keep their values; empty without {@code --keep} */
    DryRun(Optional<KeyValues> kept, Output output) {
        this.kept = kept;
        this.output = output;
    }

    @Override
    public CompletableFuture<Boolean> write(String key, byte[] value, Optional<Lifetime> lifetime) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("the key is empty");
        }
        require("the key", UnicodeText.bytes(key), StateLimit.KEY_BYTES, "bytes");
        require("the value", value.length, StateLimit.VALUE_BYTES, "bytes");
        require(
                "the TTL",
                lifetime.flatMap(Lifetime::ttl).orElse(Duration.ZERO).toMillis(),
                StateLimit.LONGEST_LIFETIME_MILLIS,
                "ms");
        boolean isWritten = kept.isEmpty() || (seen.add(key) && kept.get().count(KeyRange.ofKey(key)) == 0);
        if (isWritten) {
            output.print(
                    new JsonObject().with("key", key).withAll(KeyJson.value(value)),
                    JsonWriter.write(key) + " = "
                            + KeyJson.textOf(value)
                                    .map(JsonWriter::write)
                                    .orElseGet(() ->
                                            "base64 " + Base64.getEncoder().encodeToString(value)));
        }
        return CompletableFuture.completedFuture(isWritten);
    }

    private static void require(String what, long amount, StateLimit limit, String unit) {
        if (amount > limit.value()) {
            throw new IllegalArgumentException(
                    what + " has " + amount + " " + unit + ", more than the limit of " + limit.value() + " " + unit);
        }
    }

    @Override
    public String soFar(long written) {
        return "nothing was written";
    }
}
