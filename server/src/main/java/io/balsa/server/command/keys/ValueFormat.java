package io.balsa.server.command.keys;

import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.shared.Output;
import io.balsa.server.json.KeyJson;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The option {@code --raw}. Prints the value of a key as a line of text, or byte for byte. */
final class ValueFormat {
    @Option(names = "--raw", description = "Write the exact bytes of the value, without a trailing newline.")
    private boolean isRaw;

    /** Rejects options that contradict this one. */
    void check(Output output) {
        if (isRaw && output.isJson()) {
            throw new CommandFailure(ExitCode.USAGE, "--raw and --output json exclude each other");
        }
    }

    /** @param values several if a key of a map was written concurrently */
    void print(Output output, Map<String, ?> json, List<byte[]> values) {
        if (isRaw) {
            if (values.size() > 1) {
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        "--raw prints one value, but the key has " + values.size()
                                + "; --output json prints all of them");
            }
            values.forEach(output::printRaw);
            return;
        }
        boolean isExact = output.isJson()
                || values.stream().allMatch(value -> KeyJson.textOf(value).isPresent());
        if (!isExact && !output.isForPeople() && values.size() == 1) {
            output.printRaw(values.get(0));
            return;
        }
        output.printExactly(
                json,
                values.stream()
                        .map(value -> new String(value, StandardCharsets.UTF_8))
                        .toList());
        if (!isExact) {
            output.note(
                    "the value is not UTF-8, so the text lacks parts of it; --raw prints its bytes, and --output json prints it as base64");
        }
    }
}
