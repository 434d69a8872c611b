package io.balsa.server.command.services;

import io.balsa.server.command.shared.Output;
import io.balsa.server.terminal.PrintableText;
import io.balsa.server.terminal.TextWidth;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats service instances as a table. In a terminal, the table is no wider than the terminal. */
final class ServiceTable {
    private static final List<String> HEAD =
            List.of("NAME", "ID", "ADDRESS", "VERSION", "STATUS", "METADATA", "REGISTERED AT");

    private static final int NAME = 0;
    private static final int ID = 1;
    private static final int ADDRESS = 2;
    private static final int VERSION = 3;
    private static final int METADATA = 5;
    /** These columns are shortened first. */
    private static final int[] MINOR = {METADATA, VERSION};

    /** Then the widest of these columns is shortened. */
    private static final int[] MAJOR = {NAME, ID, ADDRESS};

    private static final int SHORTEST = 8;
    private static final int GAP = 2;

    private ServiceTable() {}

    /** A table whose columns are as wide as their widest text. */
    static List<String> lines(List<RegisteredService> services) {
        return Output.table(rows(services));
    }

    /** A table of a limited width, without the log index. */
    static List<String> lines(List<RegisteredService> services, int width) {
        List<List<String>> rows = rows(services).stream()
                .map(row -> row.subList(0, HEAD.size() - 1))
                .map(row -> row.stream().map(PrintableText::of).toList())
                .toList();
        int[] widths = new int[HEAD.size() - 1];
        int total = GAP * (widths.length - 1);
        for (int column = 0; column < widths.length; column++) {
            int at = column;
            widths[column] = rows.stream()
                    .mapToInt(row -> TextWidth.of(row.get(at)))
                    .max()
                    .orElse(0);
            total += widths[column];
        }
        for (int column : MINOR) {
            int shorter = Math.max(Math.min(SHORTEST, widths[column]), widths[column] - Math.max(0, total - width));
            total -= widths[column] - shorter;
            widths[column] = shorter;
        }
        for (int widest = widest(widths); total > width && widths[widest] > SHORTEST; widest = widest(widths)) {
            widths[widest]--;
            total--;
        }
        return Output.table(rows.stream().map(row -> shortened(row, widths)).toList());
    }

    private static int widest(int[] widths) {
        int widest = NAME;
        for (int column : MAJOR) {
            widest = widths[column] > widths[widest] ? column : widest;
        }
        return widest;
    }

    private static List<String> shortened(List<String> row, int[] widths) {
        List<String> cells = new ArrayList<>();
        for (int column = 0; column < widths.length; column++) {
            cells.add(TextWidth.fitted(row.get(column), widths[column]));
        }
        return cells;
    }

    private static List<List<String>> rows(List<RegisteredService> services) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(HEAD);
        services.forEach(service -> rows.add(row(service)));
        return rows;
    }

    private static List<String> row(RegisteredService service) {
        ServiceInstance instance = service.instance();
        return List.of(
                instance.name(),
                instance.id(),
                instance.address() + ":" + instance.port(),
                instance.version(),
                service.status().name().toLowerCase(Locale.ROOT),
                metadata(instance),
                Long.toString(service.registrationIndex()));
    }

    private static String metadata(ServiceInstance instance) {
        List<String> pairs = new ArrayList<>();
        instance.metadata().forEach((key, value) -> pairs.add(key + "=" + value));
        return String.join(",", pairs);
    }
}
