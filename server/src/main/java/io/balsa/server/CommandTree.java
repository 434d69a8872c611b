package io.balsa.server;

import io.balsa.server.command.backups.BackupCommand;
import io.balsa.server.command.backups.DataCommand;
import io.balsa.server.command.backups.RecoverCommand;
import io.balsa.server.command.cap.CapCommand;
import io.balsa.server.command.certificates.CertificatesCommand;
import io.balsa.server.command.certificates.KeyCommand;
import io.balsa.server.command.keys.CounterCommand;
import io.balsa.server.command.keys.KvCommand;
import io.balsa.server.command.keys.MapCommand;
import io.balsa.server.command.keys.TxnCommand;
import io.balsa.server.command.locks.LockCommand;
import io.balsa.server.command.locks.PartitionCommand;
import io.balsa.server.command.members.HostCommand;
import io.balsa.server.command.members.LeaderCommand;
import io.balsa.server.command.members.MemberCommand;
import io.balsa.server.command.perf.PerfCommand;
import io.balsa.server.command.serve.ServeCommand;
import io.balsa.server.command.services.ServiceCommand;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.command.simulation.HistoryCommand;
import io.balsa.server.command.simulation.SimulateCommand;
import io.balsa.server.command.status.HealthCommand;
import io.balsa.server.command.status.StatusCommand;
import io.balsa.server.command.status.VerifyCommand;
import io.balsa.server.command.storage.LogCommand;
import io.balsa.server.command.storage.SnapshotCommand;
import io.balsa.server.command.transactions.PreparedCommand;
import io.balsa.server.command.transactions.SagaCommand;
import io.balsa.server.command.users.RoleCommand;
import io.balsa.server.command.users.UserCommand;
import io.balsa.server.demo.DemoCommand;
import java.lang.reflect.AnnotatedElement;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** The commands of {@code balsa}, in the order of its help. */
final class CommandTree {
    private static final List<Class<?>> COMMANDS = List.of(
            DemoCommand.class,
            ServeCommand.class,
            LockCommand.class,
            ServiceCommand.class,
            KvCommand.class,
            TxnCommand.class,
            MapCommand.class,
            CounterCommand.class,
            PreparedCommand.class,
            SagaCommand.class,
            PartitionCommand.class,
            StatusCommand.class,
            HealthCommand.class,
            VerifyCommand.class,
            PerfCommand.class,
            CapCommand.class,
            SimulateCommand.class,
            LogCommand.class,
            SnapshotCommand.class,
            DataCommand.class,
            BackupCommand.class,
            RecoverCommand.class,
            MemberCommand.class,
            HostCommand.class,
            UserCommand.class,
            RoleCommand.class,
            KeyCommand.class,
            CertificatesCommand.class,
            LeaderCommand.class,
            HistoryCommand.class,
            CompletionCommand.class);

    private CommandTree() {}

    /** All commands with their options. */
    static CommandLine whole() {
        CommandLine root = new CommandLine(Balsa.class);
        COMMANDS.forEach(type -> root.addSubcommand(command(type, "")));
        return root;
    }

    /**
     * The commands that a command line may run, and only the names and descriptions of the others. Reading the options of all commands would
     * take longer than most commands run. If the line begins with a command, the others are left out.
     */
    static CommandLine neededBy(String... arguments) {
        CommandLine root = new CommandLine(Balsa.class);
        for (Class<?> type : COMMANDS) {
            if (arguments.length > 0 && nameOf(type).equals(arguments[0])) {
                return root.addSubcommand(command(type, arguments.length > 1 ? arguments[1] : ""));
            }
        }
        for (Class<?> type : COMMANDS) {
            CommandSpec outline = outline(type);
            boolean mayRun = !Collections.disjoint(outline.names(), List.of(arguments));
            root.addSubcommand(mayRun ? command(type, "") : new CommandLine(outline));
        }
        return root;
    }

    /** The name of a command, read from the name of its class: {@code kv} for {@code KvCommand}. */
    private static String nameOf(Class<?> type) {
        return type.getSimpleName().replace("Command", "").toLowerCase(Locale.ROOT);
    }

    /** Builds a command. Of its subcommands, adds only the one that the next argument names, or else all. */
    private static CommandLine command(Class<?> type, String nextArgument) {
        // A group that can't run has no options. Given its class, picocli would add all its methods as subcommands.
        CommandLine command = new CommandLine(Callable.class.isAssignableFrom(type) ? type : outline(type));
        Subcommands group = type.getAnnotation(Subcommands.class);
        if (group != null) {
            List<String> all = List.of(group.value());
            for (String name : all.contains(nextArgument) ? List.of(nextArgument) : all) {
                command.addSubcommand(new CommandLine(subcommand(name, type, group)));
            }
        }
        return command;
    }

    /** The method or the class of a subcommand. */
    private static AnnotatedElement subcommand(String name, Class<?> parent, Subcommands group) {
        return Stream.<AnnotatedElement>concat(Stream.of(parent.getDeclaredMethods()), Stream.of(group.classes()))
                .filter(element -> element.isAnnotationPresent(Command.class)
                        && element.getAnnotation(Command.class).name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(parent.getName() + " has no command " + name));
    }

    /** The names and the help of a command, without its options and subcommands. */
    private static CommandSpec outline(Class<?> type) {
        Command command = type.getAnnotation(Command.class);
        CommandSpec outline = CommandSpec.create().name(command.name()).aliases(command.aliases());
        outline.usageMessage()
                .description(command.description())
                .footer(command.footer())
                .synopsisSubcommandLabel(command.synopsisSubcommandLabel());
        return outline;
    }
}
