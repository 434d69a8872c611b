package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.server.support.Cli;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The command line behaves the same, whichever commands are added in full. */
class CommandTreeTest {
    @Test
    void eachCommandShowsTheHelpThatItHasInTheWholeTree() {
        List<CommandLine> commands = new ArrayList<>();
        collect(Balsa.commandLine(), commands);
        assertThat(commands).hasSizeGreaterThan(30).allSatisfy(command -> {
            List<String> arguments = new ArrayList<>(
                    Arrays.asList(command.getCommandSpec().qualifiedName().split(" ")));
            arguments.remove(0);
            arguments.add("--help");
            assertThat(Cli.run(arguments.toArray(String[]::new)))
                    .isEqualTo(new Cli.Result(0, command.getUsageMessage(), ""));
        });
    }

    @Test
    void anAliasNamesTheSameCommand() {
        List<CommandLine> commands = new ArrayList<>();
        collect(Balsa.commandLine(), commands);
        List<String> tried = new ArrayList<>();
        for (CommandLine command : commands) {
            for (String alias : command.getCommandSpec().aliases()) {
                String line = (command.getParent().getCommandSpec().qualifiedName() + " " + alias)
                        .replaceFirst("^balsa ", "");
                assertThat(Cli.run((line + " --help").split(" ")))
                        .isEqualTo(new Cli.Result(0, command.getUsageMessage(), ""));
                tried.add(line);
            }
        }
        assertThat(tried).contains("certs", "kv ls", "kv del", "member rejoin", "prepared rollback");
    }

    private static void collect(CommandLine command, List<CommandLine> all) {
        all.add(command);
        command.getSubcommands().values().stream().distinct().forEach(subcommand -> collect(subcommand, all));
    }

    @Test
    void aGroupTakesOnlyOneOption() {
        for (String second : List.of("--expect=b", "--expect-absent", "--expect-revision=1")) {
            String[] line = {"kv", "cas", "key", "value", "--expect=a", second};
            assertThatThrownBy(() -> Balsa.commandLine(line).parseArgs(line))
                    .as(second)
                    .isInstanceOf(CommandLine.ParameterException.class)
                    .hasMessageContaining("--expect");
        }
    }

    /** An argument may have the name of another command. */
    @Test
    void aValueMayBeTheNameOfACommand() {
        Cli.run("kv", "put", "lock", "get", "--help").succeeded();
    }
}
