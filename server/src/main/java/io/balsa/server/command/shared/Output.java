package io.balsa.server.command.shared;

import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.json.JsonWriter;
import io.balsa.server.json.KeyJson;
import io.balsa.server.terminal.PrintableText;
import io.balsa.server.terminal.StandardOutput;
import io.balsa.server.terminal.TextWidth;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The option {@code --output}. Prints results in that format. */
public final class Output {
    private static final String COLUMN_GAP = "  ";
    private static final int WIDTH = 80;

    /** The formats of results. */
    public enum Format {
        TEXT,
        JSON
    }

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--output",
            paramLabel = "text|json",
            description = "Output format. json prints one object per line. Default: text.")
    private Format format = Format.TEXT;

    private volatile boolean hasNotedEscapes;

    private PrintWriter out() {
        return command.commandLine().getOut();
    }

    private PrintWriter err() {
        return command.commandLine().getErr();
    }

    /** Whether a person reads the results. Only then may they be shortened. */
    public boolean isForPeople() {
        return !(out() instanceof StandardOutput standard) || standard.isTerminal();
    }

    /** Stops a watch when its reader exits. {@code main} finds the exit code. */
    public void stopWatchBy(Runnable stop) {
        if (out() instanceof StandardOutput standard) {
            standard.whenUnread(stop);
        }
    }

    public boolean isJson() {
        return format == Format.JSON;
    }

    /**
     * Prints one result: the object as JSON, or else the lines in a form for people, see {@link PrintableText}.
     *
     * @throws CommandFailure if standard output can't be written, for example because a disk is full or the reader of a pipe
     *     has ended
     */
    public void print(Map<String, ?> object, List<String> lines) {
        List<String> printable = lines.stream().map(PrintableText::of).toList();
        printExactly(object, printable);
        if (!isJson() && !printable.equals(lines) && !hasNotedEscapes) {
            // Another command would take the escapes for a part of the name. A failure would let any writer stop
            // scripts.
            hasNotedEscapes = true;
            note("hidden characters are printed as escapes; --output json has the exact text");
        }
    }

    /**
     * Like {@link #print(Map, List)}, for one of many results. Returns false if the reader of the output has gone, or it can't be written. Then
     * the command ends, and {@code main} finds the exit code.
     */
    public boolean printNext(Map<String, ?> object, List<String> lines) {
        try {
            print(object, lines);
            return true;
        } catch (CommandFailure notWritten) {
            return false;
        }
    }

    /** Like {@link #print(Map, List)}, for texts that a shell hands on, such as the value of a key. They keep all characters. */
    public void printExactly(Map<String, ?> object, List<String> lines) {
        if (isJson()) {
            printLine(JsonWriter.write(object));
        } else {
            lines.forEach(this::printLine);
        }
    }

    /** Prints a value byte for byte, without a line break after it. */
    public void printRaw(byte[] value) {
        if (out() instanceof StandardOutput standard) {
            standard.writeBytes(value);
        } else {
            out().print(new String(value, StandardCharsets.UTF_8));
        }
        requireWritten();
    }

    /** A value as a cell of a table that will be printed. */
    public static String cell(byte[] value) {
        return cell(KeyJson.textOf(value));
    }

    /**
     * Returns the text of a value for a table.
     *
     * @param text empty if the value is not UTF-8
     */
    public static String cell(Optional<String> text) {
        return text.orElse("(not text)");
    }

    /** Prints one result: the object as JSON, or else the line. */
    public void print(Map<String, ?> object, String line) {
        print(object, List.of(line));
    }

    /** Prints a message on standard error, which is not a result. */
    public void note(String line) {
        err().println("balsa: " + PrintableText.of(line));
        err().flush();
    }

    private void printLine(String line) {
        out().println(line);
        requireWritten();
    }

    private void requireWritten() {
        // This also flushes.
        if (out().checkError()) {
            throw new CommandFailure(ExitCode.FAILURE, "standard output cannot be written, so a result is not shown");
        }
    }

    /**
     * Lines of a table like {@link #table}. In a terminal, its last column gets the rest of a line of 80 columns. A file or a pipe gets all of it.
     *
     * @param shortestLast how many columns the last one gets at least
     */
    public List<String> fittedTable(List<List<String>> rows, int shortestLast) {
        if (!isForPeople()) {
            return table(rows);
        }
        int last = rows.get(0).size() - 1;
        int left = WIDTH;
        for (int column = 0; column < last; column++) {
            int at = column;
            left -= COLUMN_GAP.length()
                    + rows.stream().mapToInt(row -> widthOf(row.get(at))).max().orElse(0);
        }
        int columns = Math.max(shortestLast, left);
        return table(rows.stream()
                .map(row -> {
                    List<String> shortened =
                            new ArrayList<>(row.stream().map(PrintableText::of).toList());
                    shortened.set(last, TextWidth.fitted(shortened.get(last), columns));
                    return shortened;
                })
                .toList());
    }

    /** Lines of a table whose first row is its head. The columns are aligned once {@link #print} has escaped hidden characters. */
    public static List<String> table(List<List<String>> rows) {
        int[] widths = new int[rows.get(0).size() - 1];
        for (List<String> row : rows) {
            for (int column = 0; column < widths.length; column++) {
                widths[column] = Math.max(widths[column], widthOf(row.get(column)));
            }
        }
        List<String> lines = new ArrayList<>();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < widths.length; column++) {
                String cell = row.get(column);
                line.append(cell)
                        .append(" ".repeat(widths[column] - widthOf(cell)))
                        .append(COLUMN_GAP);
            }
            // Spaces at the end of the last cell belong to it.
            String last = row.get(widths.length);
            while (last.isEmpty() && !line.isEmpty() && line.charAt(line.length() - 1) == ' ') {
                line.setLength(line.length() - 1);
            }
            lines.add(line.append(last).toString());
        }
        return lines;
    }

    private static int widthOf(String cell) {
        return TextWidth.of(PrintableText.of(cell));
    }
}
