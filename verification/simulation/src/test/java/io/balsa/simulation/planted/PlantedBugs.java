package io.balsa.simulation.planted;

import io.balsa.simulation.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All bugs that the simulator must find, from the files in {@code src/test/resources/planted}. A bug is written like this:
 *
 * <pre>
 * its name (1, 15) under PARTITION, KILL
 * The rule that it breaks.
 * raft/core/Quorum
 * -the text that is replaced,
 * -which occurs once in this source
 * +the text in its place
 * </pre>
 *
 * <p>The numbers are those of cases. {@code under} names the only faults of the search. The last part is repeated for further
 * replacements.
 */
public final class PlantedBugs {
    private static final Path FILES = MutantCompiler.fileOf("verification/simulation/src/test/resources/planted");
    private static final List<String> TOPICS = List.of(
            "elections",
            "replication",
            "reads",
            "clock",
            "membership",
            "directories",
            "generations",
            "snapshots",
            "stores",
            "idle-groups",
            "sickness",
            "groups",
            "state-machine",
            "locks",
            "transactions",
            "sessions",
            "leader-commands",
            "admission",
            "links",
            "partitions",
            "agreement");
    private static final Pattern BUG = Pattern.compile("(.*) \\((.*)\\)(?: under (.*))?\n(.*)\n((?:.|\n)*)");
    private static final Pattern EDIT = Pattern.compile("(\\w+)(/.*)\n((?:-.*\n)+)((?:\\+.*\n)*)");

    private PlantedBugs() {}

    static List<PlantedBug> all() throws IOException {
        List<PlantedBug> bugs = new ArrayList<>();
        for (String topic : TOPICS) {
            bugs.addAll(in(topic + ".txt"));
        }
        return bugs;
    }

    /** Also the bugs that other tests than the simulator must find. */
    static List<PlantedBug> inAllFiles() throws IOException {
        List<PlantedBug> bugs = new ArrayList<>();
        try (Stream<Path> files = Files.list(FILES)) {
            for (Path file : files.sorted().toList()) {
                bugs.addAll(in(file.getFileName().toString()));
            }
        }
        return bugs;
    }

    /** The bugs of one file, whose first paragraph is a comment. */
    public static List<PlantedBug> in(String file) throws IOException {
        return Stream.of(Files.readString(FILES.resolve(file)).split("\n\n"))
                .skip(1)
                .map(PlantedBugs::parse)
                .toList();
    }

    private static PlantedBug parse(String text) {
        Matcher bug = BUG.matcher(text.stripTrailing() + "\n");
        if (!bug.matches()) {
            throw new IllegalArgumentException("this is no planted bug: " + text);
        }
        return new PlantedBug(
                bug.group(1),
                words(bug.group(2)).map(Integer::valueOf).toList(),
                bug.group(4),
                EDIT.matcher(bug.group(5)).results().map(PlantedBugs::edit).toList(),
                words(bug.group(3)).map(Fault::valueOf).collect(Collectors.toSet()));
    }

    private static Stream<String> words(String list) {
        return list == null || list.isEmpty() ? Stream.of() : Stream.of(list.split(", "));
    }

    private static PlantedBug.Edit edit(MatchResult edit) {
        String source = edit.group(1) + "/src/main/java/io/balsa/" + edit.group(1) + edit.group(2) + ".java";
        return new PlantedBug.Edit(source, textOf(edit.group(3)), textOf(edit.group(4)));
    }

    /** Lines without their first character, which says whether they are removed or added. */
    private static String textOf(String lines) {
        return lines.lines().map(line -> line.substring(1)).collect(Collectors.joining("\n"));
    }
}
