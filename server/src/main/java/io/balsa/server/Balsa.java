package io.balsa.server;

import io.balsa.raft.internal.assembly.UnprotectedNodeException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.node.BalsaVersion;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.RuntimeModules;
import io.balsa.server.command.shared.DurationConverter;
import io.balsa.server.command.shared.PathConverter;
import io.balsa.server.logging.LogOnDemand;
import io.balsa.server.logging.QueuedOutput;
import io.balsa.server.terminal.PipeReader;
import io.balsa.server.terminal.PrintableText;
import io.balsa.server.terminal.StandardOutput;
import io.balsa.server.terminal.Terminal;
import io.balsa.statemachine.session.UnicodeText;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.IHelpFactory;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.UnmatchedArgumentException;

/** The command line of Balsa: one jar that is both server and client. */
@Command(
        name = "balsa",
        description = "Distributed locks, service discovery and a key-value store, replicated by Raft.",
        synopsisSubcommandLabel = "COMMAND",
        versionProvider = Balsa.Version.class,
        footer = {"", "Reference: docs/reference/commands.md", "Exit codes: docs/operations/troubleshooting.md"})
public final class Balsa {
    private static final int HELP_WIDTH = 80;
    /**
     * The exit code of a process that SIGPIPE ended. A JVM ignores that signal, so {@code balsa} ends with its code by itself.
     */
    private static final int EXIT_CODE_OF_SIGPIPE = 141;

    /** The commands that run nodes. All others should start quickly. */
    private static final Set<String> RUN_NODES = Set.of("serve", "simulate", "demo");

    /** Commands such as {@code perf}, {@code kv import} and {@code backup save}. */
    private static final Set<String> SEND_MUCH = Set.of("import", "export", "watch", "perf", "backup");

    static {
        // For each command, picocli would look by reflection for converters to types of java.time and java.sql. Options
        // of these types have the converters that are set below.
        System.setProperty("picocli.converters.excludes", "java.*");
        // It would search the jar for Groovy.
        System.setProperty("picocli.disable.closures", "true");
    }

    // picocli handles these two options.
    @SuppressWarnings("UnusedVariable")
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show this help.")
    private boolean helpRequested;

    @SuppressWarnings("UnusedVariable")
    @Option(names = "--version", versionHelp = true, description = "Print the version.")
    private boolean versionRequested;

    private Balsa() {}

    /** Runs one command line, and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(runProcess(arguments));
    }

    /** Runs one command line on the streams of this process, and gives its exit code. */
    static int runProcess(String... arguments) {
        if (arguments.length == 0 || !RUN_NODES.contains(arguments[0])) {
            LogOnDemand.use();
            // Netty would prepare events of the Flight Recorder for each buffer.
            System.setProperty("io.netty.jfr.enabled", "false");
            // A pool of buffers pays only after more requests than most commands send.
            if (Collections.disjoint(SEND_MUCH, List.of(arguments).subList(0, Math.min(2, arguments.length)))) {
                System.getProperties().putIfAbsent("io.netty.allocator.type", "unpooled");
            }
            TlsWarmUp.startIfLikely(List.of(arguments), System.getenv());
        }
        boolean isServer = arguments.length > 0 && arguments[0].equals("serve");
        if (isServer) {
            DnsCaching.shorten();
            QueuedOutput.replaceStandardStreams();
        }
        StandardOutput out = new StandardOutput(
                isServer ? System.out : new FileOutputStream(FileDescriptor.out),
                () -> Terminal.isTerminal(1) || StandardOutput.isDiscarded(),
                PipeReader::whenGone);
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        int exitCode = runTyped(out, err, arguments);
        if (exitCode == ExitCode.OK.code() && (out.checkError() || out.isUnread())) {
            exitCode = notWritten(out, err);
        }
        err.flush();
        return exitCode;
    }

    private static int runTyped(PrintWriter out, PrintWriter err, String[] arguments) {
        String[] typed;
        try {
            typed = TypedArguments.ofThisProcess(arguments);
        } catch (CommandFailure notText) {
            printError(err, notText.getMessage());
            return notText.exitCode().code();
        }
        try {
            return run(out, err, typed);
        } catch (LinkageError e) {
            printError(err, RuntimeModules.explain(e).orElseThrow(() -> e));
            return ExitCode.FAILURE.code();
        }
    }

    private static int notWritten(StandardOutput standardOutput, PrintWriter err) {
        if (standardOutput.isUnread()) {
            return EXIT_CODE_OF_SIGPIPE;
        }
        err.println("balsa: standard output cannot be written");
        return ExitCode.FAILURE.code();
    }

    /**
     * Runs one command line, and gives its exit code.
     *
     * @param out gets the form for a terminal, unless it is a {@link StandardOutput} that is none
     */
    public static int run(PrintWriter out, PrintWriter err, String... arguments) {
        for (int i = 0; i < arguments.length; i++) {
            Optional<String> problem = UnicodeText.problem("argument " + (i + 1), arguments[i]);
            if (problem.isPresent()) {
                printError(err, problem.get());
                return ExitCode.USAGE.code();
            }
        }
        return commandLine(arguments).setOut(out).setErr(err).execute(arguments);
    }

    /** The part of the tree of commands that these arguments need. */
    static CommandLine commandLine(String[] arguments) {
        return configure(CommandTree.neededBy(arguments));
    }

    /** The whole tree of commands. */
    static CommandLine commandLine() {
        return configure(CommandTree.whole());
    }

    private static CommandLine configure(CommandLine root) {
        Handlers handlers = new Handlers();
        return root.registerConverter(Duration.class, new DurationConverter())
                .registerConverter(Path.class, new PathConverter())
                // A key that begins with @ is a key, not the name of a file with further arguments.
                .setExpandAtFiles(false)
                // Otherwise a value such as -hX9 would be -h and further options.
                .setPosixClusteredShortOptionsAllowed(false)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setUsageHelpWidth(HELP_WIDTH)
                .setHelpFactory(handlers)
                .setColorScheme(Help.defaultColorScheme(Help.Ansi.OFF))
                .setExecutionStrategy(handlers)
                .setParameterExceptionHandler(handlers)
                .setExecutionExceptionHandler(handlers);
    }

    /** A class instead of lambdas, since Java can't archive lambdas of these interfaces. */
    private static final class Handlers
            implements IExecutionStrategy, IParameterExceptionHandler, IExecutionExceptionHandler, IHelpFactory {
        @Override
        public Help create(CommandSpec command, Help.ColorScheme colors) {
            return new CommandHelp(command, colors);
        }

        @Override
        public int execute(ParseResult parsed) {
            AmbiguousArguments.reject(parsed);
            AmbiguousArguments.warning(parsed)
                    .ifPresent(line ->
                            printError(parsed.commandSpec().commandLine().getErr(), line));
            return new CommandLine.RunLast().execute(parsed);
        }

        @Override
        public int handleParseException(ParameterException failure, String[] arguments) {
            return printUsageError(failure, arguments);
        }

        @Override
        public int handleExecutionException(Exception failure, CommandLine command, ParseResult parsed) {
            return printFailure(failure, command.getErr());
        }
    }

    private static int printUsageError(ParameterException e, String[] arguments) {
        CommandLine command = e.getCommandLine();
        printError(command.getErr(), message(e, AmbiguousArguments.hint(e, arguments)));
        command.getErr()
                .println("Try '" + command.getCommandSpec().qualifiedName() + " --help' to see how it is " + "used.");
        return ExitCode.USAGE.code();
    }

    private static String message(ParameterException e, String hint) {
        if (e instanceof UnmatchedArgumentException unmatched) {
            List<String> meant = unmatched.getSuggestions();
            return unmatchedName(unmatched) + " is neither a command nor an option here" + hint
                    + (meant.isEmpty() ? "" : "; did you mean " + String.join(" or ", meant) + "?");
        }
        return e.getMessage().replaceAll("\\s*\\R\\s*", " ") + hint;
    }

    /** Quotes nothing that may be a password, as in {@code --password=…} and {@code user add alice …}. */
    private static String unmatchedName(UnmatchedArgumentException failure) {
        String word = failure.getUnmatched().get(0);
        if (word.contains("-----") || word.matches("[A-Za-z0-9+/=\\s]{60,}")) {
            // A shell splits a key in PEM or base64 into such words.
            return "an argument that may be part of a key";
        } else if (word.startsWith("-")) {
            return "'" + word.split("=", 2)[0] + "'";
        }
        boolean setsPassword = failure.getCommandLine().getCommandSpec().findOption("--new-password-file") != null;
        return setsPassword ? "the argument after the user's name" : "'" + word + "'";
    }

    private static int printFailure(Exception e, PrintWriter err) {
        Optional<ExitCode> exitCode = ExitCode.of(e);
        if (exitCode.isEmpty()) {
            printError(err, "unexpected error: " + e);
            e.printStackTrace(err);
            return ExitCode.FAILURE.code();
        }
        if (e instanceof UnprotectedNodeException) {
            // Its further lines are settings to paste.
            printError(err, e.getMessage().lines().findFirst().orElseThrow());
            e.getMessage().lines().skip(1).map(PrintableText::of).forEach(err::println);
        } else {
            printError(err, e.getMessage());
        }
        return exitCode.get().code();
    }

    private static void printError(PrintWriter err, String message) {
        // The warnings that explain an error come before it.
        Log.queue().flush();
        err.println("balsa: " + PrintableText.of(String.valueOf(message)));
    }

    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"balsa " + BalsaVersion.known().orElse("(not built by Maven)")};
        }
    }
}
