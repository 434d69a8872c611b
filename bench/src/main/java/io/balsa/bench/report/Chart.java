package io.balsa.bench.report;

import io.balsa.bench.report.Figures.Cell;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Draws results as SVG: a panel per row with its own scale, a bar per product, and a line for its error. */
final class Chart {
    static final String LEGEND =
            "Each panel has its own scale. Lines are 95 % confidence intervals. † Incomplete warm-up. ‡ The client may be the limit. § Busy while idle.";

    private static final int PANEL = 420;
    private static final int LEFT = 172;
    private static final int BAR = 168;
    private static final int LINE = 18;
    private static final Pattern TITLE_LINE = Pattern.compile("\\S.{0,51}(?= |$)|\\S+");

    private record Panel(List<Markup> parts, int height) {}

    private Chart() {}

    /** One image, with two panels side by side and the legend. */
    static Markup draw(Map<String, Map<String, Cell>> rows) {
        List<Markup> parts = new ArrayList<>();
        int top = 0;
        int bottom = 0;
        for (Panel panel : rows.entrySet().stream().map(Chart::panel).toList()) {
            int side = parts.size() % 2;
            top = side == 0 ? bottom : top;
            bottom = Math.max(bottom, top + panel.height());
            parts.add(Markup.of("g transform='translate(" + side * PANEL + " " + top + ")'", panel.parts()));
        }
        parts.add(text(8, bottom + LINE / 2, LEGEND));
        return svg(2 * PANEL, bottom + LINE, parts);
    }

    /** An image per panel, so that a narrow page can stack them. */
    static List<Markup> drawEach(Map<String, Map<String, Cell>> rows) {
        return rows.entrySet().stream()
                .map(Chart::panel)
                .map(panel -> svg(PANEL, panel.height(), panel.parts()))
                .toList();
    }

    private static Markup svg(int width, int height, List<Markup> parts) {
        return Markup.of(
                "svg xmlns='http://www.w3.org/2000/svg' font-family='sans-serif' font-size='12' fill='#1f2933' width='"
                        + width + "' viewBox='0 0 " + width + " " + height + "'",
                Markup.of("rect width='100%' height='100%' fill='white'"),
                parts);
    }

    private static Panel panel(Map.Entry<String, Map<String, Cell>> row) {
        Map<String, Cell> cells = row.getValue();
        boolean isFixedRate = FixedRate.of(row.getKey()).isPresent();
        Function<Cell, Estimate> shown = cell -> FixedRate.compared(row.getKey(), cell);
        String unit = cells.values().stream()
                .map(cell -> isFixedRate ? "median latency in µs" : cell.unit(Figures.SCORE))
                .max(Comparator.naturalOrder())
                .orElse("");
        double max = cells.values().stream()
                .map(shown)
                .mapToDouble(each -> each.value() + (Double.isFinite(each.error()) ? each.error() : 0))
                .filter(Double::isFinite)
                .max()
                .orElse(1);
        List<Markup> parts = new ArrayList<>();
        TITLE_LINE
                .matcher(row.getKey())
                .results()
                .forEach(line ->
                        parts.add(Markup.of("g font-weight='bold'", text(8, LINE * (parts.size() + 1), line.group()))));
        int y = LINE * (parts.size() + 1);
        if (!unit.isEmpty()) {
            String better = unit.startsWith("ops/") ? "higher" : "lower";
            parts.add(Markup.of("g fill='#5b6770'", text(8, y - 2, unit + ", " + better + " is better")));
        }
        for (Map.Entry<String, Cell> cell : cells.entrySet()) {
            y += LINE;
            Estimate figure = shown.apply(cell.getValue());
            // NaN rounds to 0.
            long length = Math.round(BAR * figure.value() / max);
            long error = Math.round(BAR * figure.error() / max);
            long end = LEFT + length + error;
            String title = Tables.title(cell.getKey());
            boolean isBalsa = cell.getKey().startsWith(Figures.BALSA) || title.startsWith("Balsa");
            String colour = isBalsa ? "#e0a030" : "#b8c0c8";
            parts.add(text(8, y, title));
            parts.add(Markup.of(
                    "path d='M" + LEFT + " " + (y - 4) + "h" + length + "' stroke-width='13' stroke='" + colour + "'"));
            parts.add(Markup.of("path d='M" + (LEFT + Math.max(0, length - error)) + " " + (y - 4) + "H" + end
                    + "' stroke='#1f2933'"));
            parts.add(text(
                    end + 5,
                    y,
                    Estimate.number(figure.value())
                            + Tables.marks(cell.getValue())
                            + FixedRate.mark(row.getKey(), cell.getValue())));
        }
        return new Panel(parts, y + LINE);
    }

    private static Markup text(long x, int y, String text) {
        return Markup.of("text x='" + x + "' y='" + y + "'", text);
    }
}
