package io.balsa.server.command.supervision;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Starts another program with arguments and environment in UTF-8, whatever the locale.
 *
 * <p>Java encodes arguments and environment by the locale, which may lack letters of a name. In that case a shell gets the text
 * as ASCII, decodes it, and then replaces itself with the program.
 */
final class EncodedCommand {
    /** Its arguments are the number of variables, the variables, and the command. Each byte of the texts is an octal number. */
    private static final String SCRIPT = "variables=$1; shift;"
            + " for encoded do text=$(printf '%bx' \"$1\"); shift; set -- \"$@\" \"${text%x}\"; done;"
            + " while [ \"$variables\" -gt 0 ]; do export \"$1\"; shift; variables=$((variables - 1)); done;"
            + " unset variables text encoded; exec \"$@\"";

    private EncodedCommand() {}

    /**
     * A builder of the process that runs a command.
     *
     * @param environment added to this process's own
     */
    static ProcessBuilder of(List<String> command, Map<String, String> environment) {
        // Windows takes them as UTF-16, whatever the locale.
        return of(command, environment, PlatformFiles.IS_WINDOWS || encodesAll());
    }

    static ProcessBuilder of(List<String> command, Map<String, String> environment, boolean localeIsUtf8) {
        boolean isAscii = command.stream().allMatch(EncodedCommand::isAscii)
                && environment.values().stream().allMatch(EncodedCommand::isAscii);
        if (localeIsUtf8 || isAscii) {
            ProcessBuilder direct = new ProcessBuilder(command);
            direct.environment().putAll(environment);
            return direct;
        }
        List<String> shell = new ArrayList<>(List.of("sh", "-c", SCRIPT, "sh", Integer.toString(environment.size())));
        environment.forEach((name, value) -> shell.add(octal(name + "=" + value)));
        command.forEach(argument -> shell.add(octal(argument)));
        return new ProcessBuilder(shell);
    }

    private static boolean encodesAll() {
        return "UTF-8".equalsIgnoreCase(System.getProperty("sun.jnu.encoding"));
    }

    private static boolean isAscii(String text) {
        return text.chars().allMatch(c -> c < 0x80);
    }

    private static String octal(String text) {
        StringBuilder octal = new StringBuilder();
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            octal.append(String.format(Locale.ROOT, "\\0%03o", b & 0xff));
        }
        return octal.toString();
    }
}
