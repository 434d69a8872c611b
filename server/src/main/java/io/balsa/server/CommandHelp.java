package io.balsa.server;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Lays out the help of a command: its own options first, then those that all client commands share. */
final class CommandHelp extends Help {
    static final String CLIENT_OPTIONS_HEADING = "Client options:";

    private static final Set<String> CLIENT_OPTIONS = Set.of(
            "--cluster",
            "--cluster-id",
            "--timeout",
            "--cluster-key",
            "--tls-ca",
            "--tls-cert",
            "--tls-key",
            "--user",
            "--password-file",
            "--token-file",
            "--output");

    private final List<OptionSpec> own = new ArrayList<>();
    private final List<OptionSpec> shared = new ArrayList<>();

    CommandHelp(CommandSpec command, ColorScheme colors) {
        super(command, colors);
        boolean isClient = command.findOption("--cluster") != null;
        for (OptionSpec option : command.options()) {
            if (isClient && CLIENT_OPTIONS.contains(option.shortestName())) {
                shared.add(option);
            } else if (!option.inherited()) {
                own.add(option);
            }
        }
    }

    @Override
    protected Ansi.Text createDetailedSynopsisOptionsText(
            Collection<ArgSpec> done, Comparator<OptionSpec> order, boolean clustersBooleans) {
        Ansi.Text text = createDetailedSynopsisOptionsText(done, own, order, clustersBooleans);
        return shared.isEmpty() ? text : text.concat(" [CLIENT-OPTIONS]");
    }

    @Override
    public String optionList() {
        return optionListExcludingGroups(own);
    }

    @Override
    public String footer(Object... parameters) {
        return shared.isEmpty()
                ? super.footer(parameters)
                : System.lineSeparator() + CLIENT_OPTIONS_HEADING + System.lineSeparator() + clientOptions();
    }

    /** Has its own column width, so it is the same text for each command. */
    private String clientOptions() {
        Layout layout = createDefaultLayout(shared, List.of(), colorScheme());
        return optionListExcludingGroups(shared, layout, createDefaultOptionSort(), parameterLabelRenderer());
    }
}
