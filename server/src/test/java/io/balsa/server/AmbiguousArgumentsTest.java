package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** A command gets its operands as they were typed, or the line is rejected. */
class AmbiguousArgumentsTest {
    private static final long SEED = Long.getLong("arguments.seed", 44);
    private static final int LINES_PER_COMMAND = 60;
    private static final List<String> AWKWARD = List.of(
            "-h",
            "--help",
            "-hX9kQ2",
            "-hh",
            "-h=true",
            "--help=true",
            "--version",
            "-",
            "--",
            "-5",
            "-x",
            "--x",
            "-x=y",
            "@file",
            "",
            "a b",
            "'a'",
            "\"a\"",
            "a=b",
            "a,b",
            "${sys:user.name}",
            "get",
            "lock",
            "_NULL_");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lock run job du -h x",
                "lock run job du --help",
                "lock run job ls -l",
                "lock run job echo a --timeout 30s b",
                "lock run job git checkout -- file",
                "kv put password -hX9kQ2",
                "kv put password -h",
                "kv put -h value",
                "kv get -h=true",
                "counter add jobs -h"
            })
    void rejectsWithTheHint(String line) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.add(2, "--cluster=127.0.0.1:" + LocalPorts.free());
        Cli.Result result = Cli.run(words);
        assertThat(result.exitCode()).as("%s", result).isEqualTo(ExitCode.USAGE.code());
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).containsPattern("write -- before|then --, then the command");
    }

    @ParameterizedTest
    @CsvSource({
        "lock run job --ttl 10s -- du -h -- x, job du -h -- x",
        "lock run --ttl 10s job echo a b, job echo a b",
        "lock run job --ttl 10s echo a, job echo a",
        "lock run -- job du -h, job du -h",
        "kv put password -- -hX9kQ2, password -hX9kQ2",
        "kv put a b --ttl 10s, a b",
        "counter add jobs -- -1, jobs -1",
        "txn then put a -h, then put a -h"
    })
    void documentedFormsKeepTheirMeaning(String line, String operands) {
        ParseResult parsed = parse(List.of(line.split(" ")));
        assertThat(parsed.isUsageHelpRequested()).isFalse();
        assertThat(operands(parsed)).containsExactly(operands.split(" "));
    }

    @Test
    void optionsAfterTheWholeCommandWorkAsInEarlierReleasesAndAreAnnounced() {
        String line = "lock run job ./backup /data --ttl 1m --timeout=1ms --cluster=127.0.0.1:" + LocalPorts.free();
        ParseResult parsed = parse(List.of(line.split(" ")));
        assertThat(operands(parsed)).containsExactly("job", "./backup", "/data");
        assertThat(parsed.matchedOptionValue("--ttl", Duration.ZERO)).isEqualTo(Duration.ofMinutes(1));
        Cli.Result result = Cli.run(line.split(" "));
        assertThat(result.exitCode()).isNotEqualTo(ExitCode.USAGE.code());
        assertThat(result.err()).startsWith("balsa: warning: --ttl and what follows it are options of balsa");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-h", "kv --help", "kv put -h", "kv put a b --help", "lock run --ttl 1s --help"})
    void helpIsShownWhereItCannotBeAnOperand(String line) {
        assertThat(Cli.run(line.split(" ")).succeeded()).startsWith("Usage: balsa");
    }

    @Test
    @Tag("slow")
    void eachCommandGetsItsOperandsAsTypedOrRejectsTheLine() {
        Random random = new Random(SEED);
        List<CommandSpec> commands = all(Balsa.commandLine())
                .filter(command -> !command.positionalParameters().isEmpty())
                .toList();
        assertThat(commands).hasSizeGreaterThan(50);
        int rejected = 0;
        for (CommandSpec command : commands) {
            for (int i = 0; i < LINES_PER_COMMAND; i++) {
                List<String> operands = randomOperands(command, random);
                rejected += isRejected(command, operands) ? 1 : 0;
                List<String> line = line(command, List.of("--"), operands);
                assertThat(operands(parse(line))).as("seed %d: %s", SEED, line).isEqualTo(operands);
            }
        }
        assertThat(rejected).isBetween(commands.size(), commands.size() * (LINES_PER_COMMAND - 1));
    }

    /** Checks a line without {@code --}. */
    private static boolean isRejected(CommandSpec command, List<String> operands) {
        List<String> line = line(command, List.of(), operands);
        String description = "seed " + SEED + ": " + line;
        ParseResult parsed;
        try {
            parsed = parse(line);
        } catch (ParameterException failure) {
            // The message of an invalid value names the option that took it.
            if (failure.getValue() == null) {
                assertThat(AmbiguousArguments.hint(failure, line.toArray(String[]::new)))
                        .as("%s: %s", description, failure)
                        .contains(" --");
            }
            return true;
        }
        List<String> found = operands(parsed);
        int foreign = command.name().equals("run") ? 1 : operands.size();
        boolean hasOwnSyntax = operands.subList(0, Math.min(foreign + 1, operands.size())).stream()
                .anyMatch(word -> word.equals("--") || command.optionsMap().containsKey(word.split("=", -1)[0]));
        if (parsed.isUsageHelpRequested()) {
            // Only a line that is nothing but a request for help, such as `kv get -h`.
            assertThat(found).as(description).isEmpty();
            assertThat(operands).as(description).containsAnyOf("-h", "--help");
        } else if (AmbiguousArguments.warning(parsed).isPresent()) {
            assertThat(operands).as(description).containsSequence(found.subList(1, found.size()));
        } else if (!hasOwnSyntax) {
            assertThat(found).as(description).isEqualTo(operands);
        } else if (foreign < operands.size()) {
            assertThat(operands)
                    .as(description)
                    .endsWith(found.subList(1, found.size()).toArray(String[]::new));
        }
        return false;
    }

    private static List<String> randomOperands(CommandSpec command, Random random) {
        List<String> words = new ArrayList<>(AWKWARD);
        words.addAll(command.optionsMap().keySet());
        List<String> operands = new ArrayList<>();
        for (PositionalParamSpec operand : command.positionalParameters()) {
            boolean isText = operand.auxiliaryTypes()[0] == String.class;
            for (int count = operand.isMultiValue() ? 1 + random.nextInt(4) : 1; count > 0; count--) {
                boolean isAwkward = isText && random.nextBoolean();
                operands.add(isAwkward ? words.get(random.nextInt(words.size())) : isText ? "5s" : "5");
            }
        }
        return operands;
    }

    private static List<String> line(CommandSpec command, List<String> separator, List<String> operands) {
        List<String> line = new ArrayList<>(List.of(command.qualifiedName().split(" ")));
        line.remove(0);
        for (OptionSpec option : command.options()) {
            boolean isNeeded = option.group() == null
                    ? option.required()
                    : option.equals(option.group().options().get(0));
            if (isNeeded) {
                String value = option.type() == Duration.class ? "=5s" : "=5";
                line.add(option.longestName() + (option.arity().max() == 0 ? "" : value));
            }
        }
        line.addAll(separator);
        line.addAll(operands);
        return line;
    }

    /** Parses as {@link Balsa#run} does, without running the command. */
    private static ParseResult parse(List<String> line) {
        String[] arguments = line.toArray(String[]::new);
        ParseResult parsed = Balsa.commandLine(arguments).parseArgs(arguments);
        AmbiguousArguments.reject(parsed);
        while (parsed.hasSubcommand()) {
            parsed = parsed.subcommand();
        }
        return parsed;
    }

    private static List<String> operands(ParseResult parsed) {
        return parsed.commandSpec().positionalParameters().stream()
                .flatMap(operand -> operand.stringValues().stream())
                .toList();
    }

    private static Stream<CommandSpec> all(CommandLine command) {
        return Stream.concat(
                Stream.of(command.getCommandSpec()),
                command.getSubcommands().values().stream().distinct().flatMap(AmbiguousArgumentsTest::all));
    }
}
