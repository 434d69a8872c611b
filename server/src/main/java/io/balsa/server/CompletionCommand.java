package io.balsa.server;

import io.balsa.server.base.ExitCode;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code completion}: prints the script by which a shell completes commands and options. */
@Command(
        name = "completion",
        description = {
            "Print a shell completion script for bash and zsh.",
            "To enable it in the current shell: source <(balsa completion). To enable it system-wide, "
                    + "save it in /etc/bash_completion.d."
        })
final class CompletionCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Override
    public Integer call() {
        command.commandLine().getOut().print(AutoComplete.bash("balsa", Balsa.commandLine()));
        command.commandLine().getOut().flush();
        return ExitCode.OK.code();
    }
}
