package io.balsa.server.keyfiles;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The entries of a {@code .env} file. The format has no standard; quotes, escapes and comments follow the manual of Docker Compose. */
final class EnvSyntax {
    static final char NO_QUOTE = 0;

    private static final Pattern ASSIGNMENT =
            Pattern.compile("\\s*+(?:export\\s++)?(?![;!]|//)([^\\s=\"']++)\\s*+=(\\s*+)");
    private static final Pattern COMMENT = Pattern.compile("\\s#");
    private static final Pattern COMMENT_OR_BLANK = Pattern.compile("\\s*+(#.*)?", Pattern.DOTALL);
    private static final Pattern ESCAPE = Pattern.compile("\\\\([nrt\"$\\\\])");
    private static final Pattern SUBSTITUTION = Pattern.compile("(?<!\\\\)(\\$[{($A-Za-z_]|`)");

    /** @param hasSubstitution whether a shell would replace some of the value, such as {@code $HOME} */
    record Entry(String name, String value, boolean hasSubstitution) {}

    private EnvSyntax() {}

    /** The quote that the first line of an entry leaves open, or {@link #NO_QUOTE}. */
    static char openQuote(String line) {
        int start = assignment(line).end();
        char quote = quoteAt(line, start);
        return quote != NO_QUOTE && closingQuote(line, start + 1, quote) < 0 ? quote : NO_QUOTE;
    }

    /** The index of the next quote that is not escaped, or -1. */
    static int closingQuote(String text, int from, char quote) {
        int at = from;
        while (at < text.length() && text.charAt(at) != quote) {
            at += text.charAt(at) == '\\' ? 2 : 1;
        }
        return at < text.length() ? at : -1;
    }

    /** Parses all lines of one entry. Its errors never quote the value, which may be a secret. */
    static Entry parse(String text) {
        Matcher assignment = assignment(text);
        String name = assignment.group(1);
        char quote = quoteAt(text, assignment.end());
        if (quote == NO_QUOTE) {
            String value = COMMENT.split(text.substring(assignment.start(2)), 2)[0].strip();
            return new Entry(name, value, SUBSTITUTION.matcher(value).find());
        }
        int end = closingQuote(text, assignment.end() + 1, quote);
        if (end < 0 || !COMMENT_OR_BLANK.matcher(text.substring(end + 1)).matches()) {
            throw new IllegalArgumentException("the value of " + name
                    + (end < 0 ? " has no closing quote" : " continues after its closing quote")
                    + "; quote the whole value, and write \\" + quote
                    + " for a quote inside it, or add --properties to keep all quotes");
        }
        String quoted = text.substring(assignment.end() + 1, end);
        return quote == '\''
                ? new Entry(name, quoted.replace("\\'", "'"), false)
                : new Entry(
                        name, unescaped(quoted), SUBSTITUTION.matcher(quoted).find());
    }

    private static String unescaped(String quoted) {
        return ESCAPE.matcher(quoted).replaceAll(escape -> switch (escape.group(1)) {
            case "n" -> "\n";
            case "r" -> "\r";
            case "t" -> "\t";
            default -> "$1";
        });
    }

    private static Matcher assignment(String text) {
        Matcher assignment = ASSIGNMENT.matcher(text);
        if (!assignment.lookingAt()) {
            throw new IllegalArgumentException(
                    "a line of a .env file must be NAME=value or a # comment; for Java properties, add --properties");
        }
        return assignment;
    }

    private static char quoteAt(String text, int index) {
        return text.startsWith("\"", index) || text.startsWith("'", index) ? text.charAt(index) : NO_QUOTE;
    }
}
