package io.balsa.server;

import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.statemachine.session.UnicodeText;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads the arguments of this process as UTF-8, whatever the locale.
 *
 * <p>A JVM decodes arguments by the locale. Containers and cron jobs often have no locale. All letters beyond ASCII then become
 * the same character, so different names become equal. Linux keeps the bytes in {@code /proc/self/cmdline}.
 */
final class TypedArguments {
    private static final String COMMAND_LINE = "/proc/self/cmdline";

    private TypedArguments() {}

    /**
     * The arguments as they were typed.
     *
     * @param decoded the arguments as the JVM decoded them. They are the result where the system does not keep the bytes
     * @throws CommandFailure if one is not UTF-8
     */
    static String[] ofThisProcess(String[] decoded) {
        byte[] commandLine;
        // Files would load some forty classes more.
        try (InputStream file = new FileInputStream(COMMAND_LINE)) {
            commandLine = file.readAllBytes();
        } catch (IOException notLinux) {
            return decoded;
        }
        return from(commandLine, decoded);
    }

    /** Takes the last arguments of a command line. Each argument ends with a zero byte. */
    static String[] from(byte[] commandLine, String[] decoded) {
        List<byte[]> all = split(commandLine);
        int first = all.size() - decoded.length;
        if (first < 1) {
            return decoded;
        }
        String[] typed = new String[decoded.length];
        for (int i = 0; i < typed.length; i++) {
            byte[] argument = all.get(first + i);
            if (isAscii(argument)) {
                if (!decoded[i].equals(new String(argument, StandardCharsets.US_ASCII))) {
                    return decoded; // Another program called main with arguments of its own.
                }
                typed[i] = decoded[i];
            } else {
                typed[i] = decode(argument, i + 1);
            }
        }
        return typed;
    }

    private static List<byte[]> split(byte[] commandLine) {
        List<byte[]> arguments = new ArrayList<>();
        int start = 0;
        for (int i = 0; i < commandLine.length; i++) {
            if (commandLine[i] == 0) {
                arguments.add(Arrays.copyOfRange(commandLine, start, i));
                start = i + 1;
            }
        }
        return arguments;
    }

    private static boolean isAscii(byte[] bytes) {
        for (byte b : bytes) {
            if (b < 0) {
                return false;
            }
        }
        return true;
    }

    private static String decode(byte[] argument, int number) {
        try {
            return UnicodeText.decode(
                    "argument " + number + ", '" + new String(argument, StandardCharsets.UTF_8) + "',", argument);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    e.getMessage() + "; names and values are UTF-8 text, whatever the locale"
                            + " (`kv put KEY -` reads any bytes from standard input)",
                    e);
        }
    }
}
