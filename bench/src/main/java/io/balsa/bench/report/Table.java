package io.balsa.bench.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A table without its empty columns.
 *
 * @param labels how many columns are aligned to the left
 * @param lines the headings first
 */
record Table(int labels, List<List<String>> lines) {
    private List<Integer> columns() {
        return IntStream.range(0, lines.get(0).size())
                .filter(column -> lines.stream().skip(1).anyMatch(line -> !line.get(column)
                        .isEmpty()))
                .boxed()
                .toList();
    }

    Table without(List<String> headings) {
        List<List<String>> narrower = new ArrayList<>();
        for (List<String> line : lines) {
            narrower.add(IntStream.range(0, line.size())
                    .filter(column -> !headings.contains(lines.get(0).get(column)))
                    .mapToObj(line::get)
                    .toList());
        }
        return new Table(labels, narrower);
    }

    /** @param aligned whether cells are padded, for a terminal */
    String markdown(boolean aligned) {
        List<List<String>> all = new ArrayList<>(lines);
        all.add(
                1,
                IntStream.range(0, lines.get(0).size())
                        .mapToObj(column -> column < labels ? "---" : "--:")
                        .toList());
        StringBuilder format = new StringBuilder();
        for (int column : columns()) {
            int width = aligned
                    ? all.stream()
                            .mapToInt(line -> line.get(column).length())
                            .max()
                            .orElseThrow()
                    : 1;
            format.append("| %" + (column + 1) + "$" + (column < labels ? -width : width) + "s ");
        }
        return lines.size() == 1
                ? ""
                : all.stream()
                        .map(line -> String.format(Locale.ROOT, format.toString(), line.toArray()))
                        .collect(Collectors.joining("|\n", "", "|\n\n"));
    }

    Markup html() {
        List<Integer> columns = columns();
        List<Markup> rows = new ArrayList<>();
        for (List<String> line : lines) {
            String tag = rows.isEmpty() ? "th" : "td";
            rows.add(Markup.of(
                    line.get(1).equals("Balsa") ? "tr class='ours'" : "tr",
                    columns.stream()
                            .map(column -> Markup.of(column < labels ? tag : tag + " class='number'", line.get(column)))
                            .toList()));
        }
        return Markup.of("table", rows);
    }
}
