package io.balsa.spring.internal.jpa;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the text of a statement says about tables and columns. Hibernate reports neither which columns a bulk update assigns, nor whether a fetch
 * join has a condition. Hibernate names the tables of one join {@code i1_0}, {@code i1_1} and so on; {@code i1_} is their <i>stem</i>.
 */
record SqlText(String sql) {
    static final String OLD_VALUE = "\0";

    private static final Pattern QUOTES = pattern("[\"`\\[\\]]");
    private static final Pattern SPACE = pattern("(?:\\s++|/\\*.*?\\*/)++");
    private static final String COLUMN = "\\b(\\w+\\d_)\\d+\\.(\\w+)";
    private static final Pattern EQUALITY = pattern(COLUMN + "=" + COLUMN);
    private static final Pattern DECLARATION = pattern(" (\\w+\\d_)\\d+ ");
    private static final Pattern CLAUSE = pattern("(?= left join |(?<! left) join | where )");

    SqlText {
        sql = SPACE.matcher(unquoted(sql)).replaceAll(" ").strip();
    }

    private static Pattern pattern(String regex) {
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE | Pattern.DOTALL | Pattern.UNICODE_CHARACTER_CLASS);
    }

    private static String unquoted(String text) {
        return QUOTES.matcher(text).replaceAll("");
    }

    /** The expression for a table or column, with or without its qualifier. */
    private static String name(String name) {
        return "\\b(?:\\w+\\.)*" + Pattern.quote(unquoted(name.substring(name.lastIndexOf('.') + 1))) + "\\b";
    }

    private boolean has(String regex) {
        return pattern(regex).matcher(sql).find();
    }

    boolean mentions(String table) {
        return has(name(table));
    }

    boolean isQuery() {
        return !has("^(insert|update|delete|merge) ");
    }

    boolean isNativeQuery() {
        return isQuery() && has(" from ") && !has(COLUMN);
    }

    boolean updates(String table) {
        return has("\\bupdate " + name(table)) || (has("\\bupdate (\\w+_\\d+ )?set ") && mentions(table));
    }

    /** Whether an update gives a column a value that does not depend on its old one. */
    boolean replaces(String column) {
        String value = assignedTo(column);
        return !value.isEmpty() && !value.contains(OLD_VALUE);
    }

    boolean tests(String column) {
        return has(" where .*" + name(column));
    }

    boolean selects(String column) {
        return has("(" + name(column) + "|[ .]\\*).* from ");
    }

    /** Whether a native query returns something else under the name of a column. */
    boolean computes(String column) {
        Pattern aliased = pattern(".+ " + Pattern.quote(unquoted(column)));
        Pattern plain = pattern("(select )?(distinct )?" + name(column) + "( as)?( \\w+)?");
        return Stream.of(pattern(" from .*").matcher(sql).replaceFirst("").split(" ?, ?"))
                .anyMatch(item ->
                        aliased.matcher(item).matches() && !plain.matcher(item).matches());
    }

    /** The expression that an update assigns to a column, with {@link #OLD_VALUE} for the column itself. Empty if there is none. */
    String assignedTo(String column) {
        Matcher set = pattern("\\bset ").matcher(masked(sql, "'[^']*+'"));
        int start = set.find() ? set.start() : 0;
        String outline = outline(sql.substring(start));
        Matcher match = pattern("(?:^set |, ?)" + name(column) + " ?= ?(.*?)(?= ?[,;]| where | from | returning |$)")
                .matcher(outline);
        String value = match.find() ? sql.substring(start + match.start(1), start + match.end(1)) : "";
        return value.matches("'[^']*'")
                ? value
                : pattern(name(column)).matcher(value).replaceAll(OLD_VALUE);
    }

    /** Literals and parentheses may contain commas and keywords, so they are masked from the inside out. */
    private static String outline(String text) {
        String outline = masked(text, "'[^']*+'");
        for (String former = ""; !former.equals(outline); ) {
            former = outline;
            outline = masked(former, "\\([^()]*+\\)");
        }
        return outline;
    }

    private static String masked(String text, String regex) {
        return pattern(regex).matcher(text).replaceAll(match -> "#"
                .repeat(match.group().length()));
    }

    /**
     * Whether a query fetches a collection with its owner, and may omit elements.
     *
     * @param key a column of the foreign key to the owner
     * @param isAlwaysSet whether a column is a foreign key that each element has, so that an inner join on it omits none
     */
    boolean narrowsFetch(String key, Predicate<String> isAlwaysSet) {
        if (isNativeQuery()) {
            // The suffix of the aliases that Hibernate injects for a collection.
            return has("\\d__\\b");
        }
        for (MatchResult join : EQUALITY.matcher(sql).results().toList()) {
            int joined = declaration(join.group(1)) > declaration(join.group(3)) ? 1 : 3;
            if (join.group(joined + 1).equalsIgnoreCase(unquoted(key))
                    && isSelected(join.group(1))
                    && isSelected(join.group(3))
                    && restricts(sql.substring(join.end()), join.group(joined), isAlwaysSet)) {
                return true;
            }
        }
        return false;
    }

    private int declaration(String stem) {
        Matcher alias = pattern(" " + stem + "\\d+ ").matcher(sql);
        return alias.find() ? alias.start() : 0;
    }

    private boolean isSelected(String stem) {
        return uses(sql.substring(0, declaration(stem)), List.of(stem));
    }

    private static boolean uses(String text, Collection<String> stems) {
        return pattern("\\b(" + String.join("|", stems) + ")\\d+\\.")
                .matcher(text)
                .find();
    }

    /** The rest of the fetch's own join is skipped: it has only the restrictions of the mapping and of filters. */
    private static boolean restricts(String rest, String elements, Predicate<String> isAlwaysSet) {
        List<String> dependents = new ArrayList<>(List.of(elements));
        boolean isCondition = false;
        for (String clause : CLAUSE.split(rest.replaceFirst(" order by (?:[^()]|\\([^()]*+\\))*+$", ""), -1)) {
            isCondition |= clause.startsWith(" where ");
            Matcher joined = DECLARATION.matcher(clause);
            if (!uses(clause, dependents)) {
                continue;
            }
            if (isCondition) {
                return true;
            }
            if (joined.find() && !dependents.contains(joined.group(1))) {
                Matcher key = pattern("=" + elements + "\\d+\\.(\\w+)$").matcher(clause);
                if (clause.startsWith(" join ") && !(key.find() && isAlwaysSet.test(key.group(1)))) {
                    return true;
                }
                dependents.add(joined.group(1));
            }
        }
        return false;
    }
}
