package io.balsa.bench.report;

import java.util.Collection;

/** Markup of a page or a drawing. What is put into it as text stays text, whatever characters it has. */
record Markup(String source) {
    /**
     * An element.
     *
     * @param start what stands in its start tag: the name, and attributes without text of others
     * @param content markup, collections of it, and text
     */
    static Markup of(String start, Object... content) {
        return new Markup("<" + start + ">" + all(content).source + "</" + start.split(" ", 2)[0] + ">");
    }

    /** One after the other. */
    static Markup all(Object... content) {
        StringBuilder source = new StringBuilder();
        for (Object each : content) {
            if (each instanceof Collection<?> more) {
                source.append(all(more.toArray()).source);
            } else {
                source.append(each instanceof Markup markup ? markup.source : escaped(each.toString()));
            }
        }
        return new Markup(source.toString());
    }

    /** There is no way to write control characters, which messages of failures may contain. */
    private static String escaped(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cs}\\p{Cn}&&[^\n\t]]", "\uFFFD")
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;");
    }
}
