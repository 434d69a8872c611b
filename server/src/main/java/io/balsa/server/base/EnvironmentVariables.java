package io.balsa.server.base;

import io.balsa.statemachine.session.UnicodeText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * Reads the environment of this process as UTF-8, whatever the locale. A JVM decodes it by the locale, like its
 * {@code TypedArguments}.
 */
public final class EnvironmentVariables {
    private static final Path ENVIRONMENT = Path.of("/proc/self/environ");

    private EnvironmentVariables() {}

    /**
     * The value of a variable; null if it is not set.
     *
     * @throws CommandFailure if it is not UTF-8. The message does not have the value, which may be a secret
     */
    public static String get(String name) {
        String decoded = System.getenv(name);
        if (decoded == null || decoded.chars().allMatch(c -> c < 0x80)) {
            return decoded;
        }
        try {
            return find(name, Files.readAllBytes(ENVIRONMENT)).orElse(decoded);
        } catch (IOException notLinux) {
            return decoded;
        }
    }

    /** @param environment each variable ends with a zero byte */
    static Optional<String> find(String name, byte[] environment) {
        byte[] beginning = (name + "=").getBytes(StandardCharsets.UTF_8);
        for (int start = 0, end; start < environment.length; start = end + 1) {
            end = start;
            while (end < environment.length && environment[end] != 0) {
                end++;
            }
            int value = start + beginning.length;
            if (value <= end && Arrays.equals(environment, start, value, beginning, 0, beginning.length)) {
                try {
                    return Optional.of(UnicodeText.decode(
                            "the environment variable " + name, Arrays.copyOfRange(environment, value, end)));
                } catch (IllegalArgumentException notText) {
                    throw new CommandFailure(ExitCode.USAGE, notText.getMessage(), notText);
                }
            }
        }
        return Optional.empty();
    }
}
