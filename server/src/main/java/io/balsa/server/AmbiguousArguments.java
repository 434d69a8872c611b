package io.balsa.server;

import java.util.List;
import java.util.Optional;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.OverwrittenOptionException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Rejects command lines in which an argument that was parsed as an option may have been meant as an operand: a name, a value, or a part of the
 * command of {@code lock run}. Otherwise a script would do something else than it says, or nothing, and exit with 0.
 */
final class AmbiguousArguments {
    private static final String END_OF_OPTIONS = "--";
    /** The label of operands that are the command line of another program. */
    private static final String FOREIGN_COMMAND = "COMMAND";

    private AmbiguousArguments() {}

    /** @throws ParameterException if the line has more than one plausible meaning */
    static void reject(ParseResult root) {
        for (ParseResult parsed = root; parsed != null; parsed = parsed.subcommand()) {
            // picocli ignores these once it has seen a request for help.
            if (!parsed.unmatched().isEmpty()) {
                throw new UnmatchedArgumentException(parsed.commandSpec().commandLine(), parsed.unmatched());
            }
            rejectOptionsInForeignCommand(parsed);
            if (parsed.isUsageHelpRequested()) {
                rejectHelpInPlaceOfOperand(parsed);
            }
        }
    }

    /** Scripts for earlier releases have options of balsa after the other program's last argument. That program may have the same ones. */
    static Optional<String> warning(ParseResult root) {
        ParseResult parsed = root;
        while (parsed.hasSubcommand()) {
            parsed = parsed.subcommand();
        }
        return parsed.matchedArgs().stream()
                .dropWhile(argument -> !isForeignCommand(argument))
                .filter(ArgSpec::isOption)
                .findFirst()
                .map(option -> "warning: " + ((OptionSpec) option).names()[0]
                        + " and what follows it are options of balsa, not of the command; write the options of balsa first, then --,"
                        + " then the command");
    }

    private static boolean isForeignCommand(ArgSpec argument) {
        return !argument.isOption() && argument.paramLabel().equals(FOREIGN_COMMAND);
    }

    /** No option and no {@code --} may be cut out of the other program's line, and a request for help must not replace it. */
    private static void rejectOptionsInForeignCommand(ParseResult parsed) {
        List<String> command = List.of();
        boolean hasLaterOption = false;
        boolean isSplit = false;
        for (ArgSpec argument : parsed.matchedArgs()) {
            if (argument.isOption()) {
                hasLaterOption |= !command.isEmpty();
            } else if (isForeignCommand(argument)) {
                command = argument.originalStringValues();
                isSplit |= hasLaterOption;
            }
        }
        List<String> typed = parsed.originalArgs();
        int afterEnd = typed.size() - typed.indexOf(END_OF_OPTIONS) - 1;
        if (isSplit || (hasLaterOption && parsed.isUsageHelpRequested()) || command.size() > afterEnd) {
            throw new Ambiguous(
                    parsed, "the arguments after '" + command.get(0) + "' may be meant for it or for balsa");
        }
    }

    /** Help is plainly meant if there are no operands, or if the command could take no further one. */
    private static void rejectHelpInPlaceOfOperand(ParseResult parsed) {
        long typed = 0;
        long capacity = 0;
        for (PositionalParamSpec operand : parsed.commandSpec().positionalParameters()) {
            typed += operand.originalStringValues().size();
            capacity += operand.isMultiValue() ? Integer.MAX_VALUE : 1;
        }
        List<String> words = parsed.originalArgs();
        // picocli also takes -h=true.
        boolean isWholeWord = words.contains("-h") || words.contains("--help");
        if (!isWholeWord || (typed > 0 && typed < capacity)) {
            throw new Ambiguous(parsed, "-h or --help may be meant as an argument here, so nothing was done");
        }
    }

    /** How to pass an operand that looks like an option; empty if that can't be the cause of the failure. */
    static String hint(ParameterException failure, String[] arguments) {
        CommandSpec command = failure.getCommandLine().getCommandSpec();
        List<PositionalParamSpec> operands = command.positionalParameters();
        if (operands.isEmpty() || !(failure instanceof Ambiguous || mayBeOperand(failure, List.of(arguments)))) {
            return "";
        }
        return operands.get(operands.size() - 1).paramLabel().equals(FOREIGN_COMMAND)
                ? "; write the options of balsa first, then --, then the command"
                : "; write -- before arguments that begin with - and are not options";
    }

    private static boolean mayBeOperand(ParameterException failure, List<String> arguments) {
        if (failure instanceof UnmatchedArgumentException unmatched) {
            return unmatched.getUnmatched().stream().anyMatch(word -> word.startsWith("-"));
        }
        return (failure instanceof MissingParameterException || failure instanceof OverwrittenOptionException)
                && arguments.stream().anyMatch(word -> word.startsWith("-") && !word.matches("--.+=.*"));
    }

    private static final class Ambiguous extends ParameterException {
        private static final long serialVersionUID = 1L;

        Ambiguous(ParseResult parsed, String message) {
            super(parsed.commandSpec().commandLine(), message);
        }
    }
}
