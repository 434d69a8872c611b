package io.balsa.bench.report;

import io.balsa.bench.report.Figures.Cell;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Draws scores as SVG: a panel per row with its own scale, a bar per product, and a line for its error. */
final class Chart {
    private static final int PANEL = 420;
    private static final int LEFT = 135;
    private static final int BAR = 200;
    private static final int LINE = 18;

    private Chart() {}

    static Markup draw(Map<String, Map<String, Cell>> rows) {
        List<Markup> panels = new ArrayList<>();
        int top = 0;
        int bottom = 0;
        for (Map.Entry<String, Map<String, Cell>> row : rows.entrySet()) {
            int side = panels.size() % 2;
            top = side == 0 ? bottom : top;
            bottom = Math.max(bottom, top + (row.getValue().size() + 2) * LINE);
            panels.add(Markup.of(
                    "g transform='translate(" + side * PANEL + " " + top + ")'", panel(row.getKey(), row.getValue())));
        }
        return Markup.of(
                "svg xmlns='http://www.w3.org/2000/svg' font-family='sans-serif' font-size='11' fill='#1f2933' width='"
                        + 2 * PANEL + "' viewBox='0 0 " + 2 * PANEL + " " + bottom + "'",
                Markup.of("rect width='100%' height='100%' fill='white'"),
                panels);
    }

    private static List<Markup> panel(String row, Map<String, Cell> cells) {
        String unit = cells.values().stream()
                .map(cell -> cell.unit(Figures.SCORE))
                .max(Comparator.naturalOrder())
                .orElse("");
        double max = cells.values().stream()
                .mapToDouble(cell -> cell.mean(Figures.SCORE))
                .filter(Double::isFinite)
                .max()
                .orElse(1);
        List<Markup> parts =
                new ArrayList<>(List.of(Markup.of("g font-weight='bold'", text(8, LINE, row + " (" + unit + ")"))));
        int y = LINE;
        for (Map.Entry<String, Cell> cell : cells.entrySet()) {
            y += LINE;
            Estimate score = cell.getValue().score();
            // NaN rounds to 0.
            long length = Math.round(BAR * score.value() / max);
            long error = Math.round(BAR * score.error() / max);
            long end = LEFT + Math.min(length + error, BAR + LINE);
            String colour = cell.getKey().equals(Figures.BALSA) ? "#e0a030" : "#b8c0c8";
            parts.add(text(8, y, Tables.title(cell.getKey())));
            parts.add(Markup.of(
                    "path d='M" + LEFT + " " + (y - 4) + "h" + length + "' stroke-width='13' stroke='" + colour + "'"));
            parts.add(Markup.of("path d='M" + (LEFT + Math.max(0, length - error)) + " " + (y - 4) + "H" + end
                    + "' stroke='#1f2933'"));
            parts.add(text(end + 5, y, Estimate.number(score.value()) + Tables.marks(cell.getValue())));
        }
        return parts;
    }

    private static Markup text(long x, int y, String text) {
        return Markup.of("text x='" + x + "' y='" + y + "'", text);
    }
}
