package io.balsa.server.operations;

import io.balsa.server.support.Repository;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A document for operators. Below its headings are blocks of commands, and other blocks, such as the lines of a file. */
final class Guide {
    private static final Pattern USER = Pattern.compile("Run the commands as (\\w+)");
    private static final String FENCE = "```";

    private final Map<String, List<Block>> sections = new LinkedHashMap<>();

    /**
     * A block of a guide.
     *
     * @param user who types the commands
     * @param language empty for commands
     */
    record Block(String user, String language, String text) {
        boolean hasCommands() {
            return language.isEmpty();
        }
    }

    /** Reads a file of the directory {@code docs/operations}. */
    Guide(String name) {
        List<Block> section = new ArrayList<>();
        List<String> block = null;
        String language = "";
        List<String> lines = Repository.lines("docs/operations/" + name);
        String user = userIn(lines);
        for (String line : lines) {
            if (block != null && line.strip().equals(FENCE)) {
                section.add(new Block(user, language, String.join("\n", block).stripIndent()));
                block = null;
            } else if (block != null) {
                block.add(line);
            } else if (line.strip().startsWith(FENCE)) {
                language = line.strip().substring(FENCE.length());
                block = new ArrayList<>();
            } else if (line.startsWith("#")) {
                section = new ArrayList<>();
                sections.put(name + ": " + line.replaceFirst("#+ ", ""), section);
            }
        }
    }

    private static String userIn(List<String> lines) {
        Matcher named = USER.matcher(String.join(" ", lines));
        if (!named.find()) {
            throw new AssertionError("a guide says which user types the commands");
        }
        return named.group(1);
    }

    /** The blocks below each heading, by the name of the file and the heading. */
    Map<String, List<Block>> sections() {
        return sections;
    }
}
