package io.balsa.server.command.keys;

import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.FileTrouble;
import io.balsa.server.command.connection.ClusterCommand;
import io.balsa.server.command.shared.Signals;
import io.balsa.server.json.JsonObject;
import io.balsa.server.keyfiles.KeyFile;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv import}: writes keys from a file of {@code kv export} or of another program. */
@Command(
        name = "import",
        description = {
            "Import keys and values from a file. Other keys are not affected.",
            "Accepts the output of `kv export`, `consul kv export` and `etcdctl get --prefix -w json`, "
                    + "and .properties and .env files.",
            "A failed import reports the line number and is safe to run again.",
            "Keys with a TTL keep their remaining time. Keys bound to a session or an etcd lease are "
                    + "skipped, because those belong to the source cluster."
        })
final class KvImportCommand extends ClusterCommand {
    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            defaultValue = "-",
            description = "File to import. Default: standard input.")
    private Path file;

    @Option(
            names = {"--keep", "--no-overwrite"},
            description = "Skip keys that already exist instead of overwriting them.")
    private boolean keepsExisting;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            defaultValue = "",
            description = "Prepend this prefix to every key, for example config/shop/.")
    private String prefix;

    @Option(
            names = "--dry-run",
            description = "Validate the file and print its keys and values without writing them. Needs a cluster only "
                    + "with --keep.")
    private boolean isDryRun;

    @Option(
            names = "--properties",
            description = "Parse the input as Java properties. This is automatic if the file is named *.properties or "
                    + "every line has the form name=value.")
    private boolean isProperties;

    @Option(
            names = "--env",
            description = "Parse the input as a .env file, with quotes, comments and `export`. This is automatic if "
                    + "the file is named *.env or .env.*.")
    private boolean isEnv;

    @Override
    public Integer call() {
        if (isEnv && isProperties) {
            throw new CommandFailure(ExitCode.USAGE, "--env and --properties are mutually exclusive");
        }
        try (InputStream input = file.toString().equals("-") ? System.in : Files.newInputStream(file)) {
            if (!isDryRun) {
                // It repeats writes whose answer was lost, for example because the leader has failed.
                try (Session session = cluster.connect()) {
                    run(input, KeyImport.into(session.keyValues(), keepsExisting));
                }
            } else if (keepsExisting) {
                cluster.send(client -> run(input, new DryRun(Optional.of(client.keyValues()), output)));
            } else {
                run(input, new DryRun(Optional.empty(), output));
            }
            return ExitCode.OK.code();
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.INPUT_UNREADABLE, file + " cannot be read: " + FileTrouble.reasonOf(e), e);
        }
    }

    @SuppressWarnings("try") // the resource is only used by being open
    private void run(InputStream input, KeyImport.Target target) {
        KeyImport keys = new KeyImport(target, prefix);
        try (Signals signals = Signals.handle(signal -> stop(keys, signal))) {
            print(keys.run(new KeyFile(input, output::note), syntax()));
        }
    }

    private KeyFile.Syntax syntax() {
        if (isProperties) {
            return KeyFile.Syntax.PROPERTIES;
        }
        return isEnv ? KeyFile.Syntax.ENV : KeyFile.Syntax.ofName(String.valueOf(file.getFileName()));
    }

    private void print(KeyImport.Counts counts) {
        Map<String, Object> json = new JsonObject()
                .with("written", counts.written())
                .with("kept", counts.kept())
                .with("leftOut", counts.leftOut())
                .withIf(isDryRun, "dryRun", true);
        output.print(
                json,
                (isDryRun ? "would write " : "wrote ")
                        + counts.written()
                        + (counts.written() == 1 ? " key" : " keys")
                        + (counts.kept() == 0 ? "" : (isDryRun ? ", keep " : ", kept ") + counts.kept())
                        + (counts.leftOut() == 0
                                ? ""
                                : (isDryRun ? ", leave out " : ", left out ") + counts.leftOut() + " of sessions"));
        if (counts.withFlags() > 0) {
            output.note("Consul's flags are not imported; " + counts.withFlags() + " of the keys had some");
        }
    }

    /** The main thread may wait for input, which nothing can interrupt. */
    private void stop(KeyImport keys, Signals.Signal signal) {
        output.note("stopped: " + (isDryRun ? "" : "at least ") + keys.soFar());
        Runtime.getRuntime().halt(signal.exitCode());
    }
}
