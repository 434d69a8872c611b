package io.balsa.simulation.internal.history;

import io.balsa.simulation.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Draws operations as bars from call to return, with one lane for each client. The distance between two neighbouring
 * events is always the same, no matter how much time passed.
 */
final class TimelineSvg {
    private static final int LANE_NAME_PIXELS = 90;
    private static final int ROW_PIXELS = 34;
    private static final int BAR_PIXELS = 24;
    private static final int HEAD_PIXELS = 10;
    private static final int TEXT_OFFSET_PIXELS = 16;
    private static final int PADDING_PIXELS = 6;
    private static final double CHARACTER_PIXELS = 6.8;

    /** The meaning of a bar. */
    enum Kind {
        /** The operation has a place in the longest order. */
        PLACED,
        /** The operation was answered, but has no place. */
        STUCK,
        /** The operation is not part of the problem. */
        OTHER
    }

    /**
     * One operation in the drawing.
     *
     * @param label the visible text; the hover text says more
     */
    record Bar(Operation operation, Kind kind, String label, String hover) {}

    private final List<Bar> bars;
    private final int stepPixels;
    private final Map<Long, Integer> moments = new HashMap<>();
    private final TreeMap<String, List<List<Bar>>> lanes =
            new TreeMap<>(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));

    private TimelineSvg(List<Bar> bars, int stepPixels) {
        this.bars = bars;
        this.stepPixels = stepPixels;
        TreeSet<Long> sorted = new TreeSet<>();
        for (Bar bar : bars) {
            sorted.add(bar.operation().callNanos());
            if (!bar.operation().isUnknown()) {
                sorted.add(bar.operation().returnNanos());
            }
        }
        sorted.forEach(moment -> moments.put(moment, moments.size()));
    }

    /**
     * Draws the picture.
     *
     * @param bars in the order of their calls
     * @param stepPixels the distance between two neighbouring events
     */
    static String draw(List<Bar> bars, int stepPixels) {
        return new TimelineSvg(bars, stepPixels).draw();
    }

    private String draw() {
        bars.forEach(this::assignRow);
        int rows = lanes.values().stream().mapToInt(List::size).sum();
        int width = x(moments.size()) + PADDING_PIXELS;
        int height = HEAD_PIXELS + rows * ROW_PIXELS;
        StringBuilder svg = new StringBuilder();
        svg.append(String.format(
                Locale.ROOT,
                "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\" font-family=\"sans-serif\"",
                width,
                height));
        svg.append(" font-size=\"12\">\n");
        int y = HEAD_PIXELS;
        for (var lane : lanes.entrySet()) {
            int laneHeight = lane.getValue().size() * ROW_PIXELS;
            svg.append(String.format(
                    Locale.ROOT,
                    "<line x1=\"0\" y1=\"%1$d\" x2=\"%2$d\" y2=\"%1$d\" stroke=\"#dddddd\"/>\n",
                    y,
                    width));
            svg.append(String.format(
                    Locale.ROOT,
                    "<text x=\"4\" y=\"%d\" fill=\"#444444\">%s</text>\n",
                    y + laneHeight / 2 + 4,
                    Html.escape(shortened(lane.getKey(), LANE_NAME_PIXELS))));
            for (List<Bar> row : lane.getValue()) {
                int top = y + (ROW_PIXELS - BAR_PIXELS) / 2;
                row.forEach(bar -> draw(bar, top, width, svg));
                y += ROW_PIXELS;
            }
        }
        return svg.append("</svg>\n").toString();
    }

    /** Puts a bar into the first free row of its lane. An operation that never returns occupies its row to the end. */
    private void assignRow(Bar bar) {
        List<List<Bar>> rows = lanes.computeIfAbsent(bar.operation().client(), client -> new ArrayList<>());
        for (List<Bar> row : rows) {
            if (row.get(row.size() - 1).operation().returnNanos()
                    < bar.operation().callNanos()) {
                row.add(bar);
                return;
            }
        }
        rows.add(new ArrayList<>(List.of(bar)));
    }

    private void draw(Bar bar, int top, int width, StringBuilder svg) {
        Operation operation = bar.operation();
        int left = x(moments.get(operation.callNanos()));
        int right = operation.isUnknown()
                ? width - PADDING_PIXELS
                : x(moments.get(operation.returnNanos())) + PADDING_PIXELS;
        svg.append("<g><title>").append(Html.escape(bar.hover())).append("</title>");
        svg.append(String.format(
                Locale.ROOT,
                "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" rx=\"3\" fill=\"%s\" stroke=\"%s\"%s/>",
                left,
                top,
                right - left,
                BAR_PIXELS,
                fill(bar.kind()),
                stroke(bar.kind()),
                operation.isUnknown() ? " stroke-dasharray=\"5 4\"" : ""));
        svg.append(String.format(
                Locale.ROOT,
                "<text x=\"%d\" y=\"%d\" fill=\"#222222\">%s</text></g>\n",
                left + PADDING_PIXELS / 2,
                top + TEXT_OFFSET_PIXELS,
                Html.escape(shortened(bar.label(), right - left - PADDING_PIXELS))));
    }

    private int x(int moment) {
        return LANE_NAME_PIXELS + moment * stepPixels;
    }

    private static String fill(Kind kind) {
        return switch (kind) {
            case PLACED -> "#d4e8f8";
            case STUCK -> "#fbd5d0";
            case OTHER -> "#f2f2f2";
        };
    }

    private static String stroke(Kind kind) {
        return switch (kind) {
            case PLACED -> "#4a83b5";
            case STUCK -> "#c0392b";
            case OTHER -> "#bbbbbb";
        };
    }

    private static String shortened(String text, int pixels) {
        int room = Math.max(1, (int) (pixels / CHARACTER_PIXELS));
        return text.length() <= room ? text : text.substring(0, Math.max(0, room - 1)) + "\u2026";
    }
}
