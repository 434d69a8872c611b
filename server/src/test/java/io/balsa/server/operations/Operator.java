package io.balsa.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Follows sections of the guides, and types their blocks of commands one after the other, as the users whom they name. */
final class Operator {
    private static final Map<String, List<Guide.Block>> SECTIONS = Stream.of(
                    "operations.md",
                    "membership.md",
                    "kubernetes.md",
                    "troubleshooting.md",
                    "backup.md",
                    "security.md",
                    "upgrading.md")
            .flatMap(name -> new Guide(name).sections().entrySet().stream())
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    /** What was typed as {@code export …} counts on all machines from then on. */
    private final List<String> exports = new ArrayList<>();

    private final Deque<Guide.Block> blocks = new ArrayDeque<>();

    /** The sections that have commands. */
    static List<String> sectionsWithCommands() {
        return SECTIONS.keySet().stream()
                .filter(name -> SECTIONS.get(name).stream().anyMatch(Guide.Block::hasCommands))
                .sorted()
                .toList();
    }

    /** Begins with the first block of these sections. */
    void begin(String... sections) {
        blocks.clear();
        for (String section : sections) {
            assertThat(SECTIONS).as("the sections of the guides").containsKey(section);
            blocks.addAll(SECTIONS.get(section));
        }
    }

    /** Types the next block of commands. They must succeed. Returns their output. */
    String typeNext(Machine machine) throws IOException, InterruptedException {
        return typeNext(machine, "");
    }

    /**
     * Types the next block of commands. They must succeed. Returns their output.
     *
     * @param input what the operator answers to questions, and types into an editor
     */
    String typeNext(Machine machine, String input) throws IOException, InterruptedException {
        return type(machine, next(), input);
    }

    /** Types the next block of commands on several machines. */
    void typeNext(List<Machine> machines) throws IOException, InterruptedException {
        Guide.Block block = next();
        for (Machine machine : machines) {
            type(machine, block, "");
        }
    }

    /** Leaves out blocks of commands that another operator has typed. */
    void skip(int count) {
        for (int i = 0; i < count; i++) {
            next();
        }
    }

    private Guide.Block next() {
        while (!blocks.isEmpty() && !blocks.peek().hasCommands()) {
            blocks.remove();
        }
        assertThat(blocks).as("blocks of commands that are left").isNotEmpty();
        return blocks.remove();
    }

    private String type(Machine machine, Guide.Block block, String input) throws IOException, InterruptedException {
        block.text().lines().filter(line -> line.startsWith("export ")).forEach(exports::add);
        return machine.type(block.user(), withExports(block.text()), input);
    }

    /** Types commands that are in no guide. Returns their end, also if they fail. */
    Machine.Result run(Machine machine, String commands) throws IOException, InterruptedException {
        return machine.run(Machine.ROOT, withExports(commands), "");
    }

    /** Takes back the export of a variable. */
    void forget(String variable) {
        exports.removeIf(line -> line.startsWith("export " + variable + "="));
    }

    private String withExports(String commands) {
        return String.join("\n", exports) + "\n" + commands;
    }

    /** The lines of the next block in another language than that of the shell. */
    String textIn(String language) {
        return blocks.stream()
                        .filter(block -> block.language().equals(language))
                        .findFirst()
                        .orElseThrow()
                        .text()
                + "\n";
    }

    /** Fails if a block of commands was not typed. */
    void end() {
        assertThat(blocks.stream().filter(Guide.Block::hasCommands).map(Guide.Block::text))
                .as("the commands that the test did not type")
                .isEmpty();
    }
}
