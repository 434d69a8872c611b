package io.balsa.simulation.planted;

import io.balsa.simulation.Fault;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * A rule that is broken on purpose, by replacing text in the production sources.
 *
 * @param name the bug in a few words
 * @param cases the numbers of the cases in which the bug does harm
 * @param rule the rule that it breaks, in one sentence
 * @param edits the replacements. There are several if one layer would hide the bug in another
 * @param faults the faults under which the bug does harm; all if empty
 */
public record PlantedBug(String name, List<Integer> cases, String rule, List<Edit> edits, Set<Fault> faults) {
    /**
     * One replacement in a source file.
     *
     * @param source the file, relative to the root of the repository
     * @param find the original text, which occurs exactly once in the file
     * @param replacement the new text
     */
    public record Edit(String source, String find, String replacement) {}

    private record Place(int position, Edit edit) {}

    public PlantedBug {
        cases = List.copyOf(cases);
        edits = List.copyOf(edits);
        faults = Set.copyOf(faults);
    }

    /** What must be simulated to find a bug. */
    enum Scenario {
        CLUSTER,
        DEADLINES,
        READS,
        READ_BATCHES,
        FAILOVERS,
        STORES,
        LEADER_COMMANDS,
        PARTITIONS,
        GROUPS,
        GROUP_RESTORES,
        ROSTERS,
        GROWTH,
        RESTORES,
        ROLLOUTS,
        IDLE_GROUPS,
        SICKNESS,
        MEMBER_LISTS,
        AGREEMENT
    }

    Scenario scenario() {
        if (name.startsWith("quiet cluster ")) {
            return Scenario.DEADLINES;
        }
        if (name.startsWith("read index ")) {
            return Scenario.READS;
        }
        if (name.startsWith("read batch ")) {
            return Scenario.READ_BATCHES;
        }
        if (name.startsWith("closed connection ")) {
            return Scenario.FAILOVERS;
        }
        if (name.startsWith("store ")) {
            return Scenario.STORES;
        }
        if (name.startsWith("bound command ")) {
            return Scenario.LEADER_COMMANDS;
        }
        if (name.startsWith("growing cluster ")) {
            return Scenario.GROWTH;
        }
        if (name.startsWith("restored rival ")) {
            return Scenario.RESTORES;
        }
        if (name.startsWith("rollout ")) {
            return Scenario.ROLLOUTS;
        }
        if (name.startsWith("sick ")) {
            return Scenario.SICKNESS;
        }
        if (name.startsWith("group ")) {
            return Scenario.GROUPS;
        }
        if (name.startsWith("replaced group ") || name.startsWith("roster ")) {
            return Scenario.GROUP_RESTORES;
        }
        if (name.startsWith("host quorum ")) {
            return Scenario.ROSTERS;
        }
        if (name.startsWith("sleeping group ")) {
            return Scenario.IDLE_GROUPS;
        }
        if (name.startsWith("listed group ")) {
            return Scenario.MEMBER_LISTS;
        }
        if (name.startsWith("typed member ")) {
            return Scenario.AGREEMENT;
        }
        return sources().get(0).startsWith("lock/") ? Scenario.PARTITIONS : Scenario.CLUSTER;
    }

    /** The source files that the bug changes. */
    public List<String> sources() {
        return edits.stream().map(Edit::source).distinct().toList();
    }

    /** The text of a source file with the bug in it. */
    String plantedIn(String source, String text) {
        StringBuilder planted = new StringBuilder(text);
        edits.stream()
                .filter(edit -> edit.source().equals(source))
                .map(edit -> new Place(placeOf(edit, text), edit))
                .sorted(Comparator.comparingInt(Place::position).reversed())
                .forEach(place -> planted.replace(
                        place.position(),
                        place.position() + place.edit().find().length(),
                        place.edit().replacement()));
        return planted.toString();
    }

    private int placeOf(Edit edit, String text) {
        int position = text.indexOf(edit.find());
        if (position < 0 || text.indexOf(edit.find(), position + 1) >= 0) {
            throw new IllegalStateException("'" + edit.find() + "' must occur exactly once in " + edit.source()
                    + ", where the bug '" + name + "' is planted; the code has changed, so change the bug too");
        }
        return position;
    }

    @Override
    public String toString() {
        return name;
    }
}
