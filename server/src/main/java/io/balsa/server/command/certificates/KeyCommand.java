package io.balsa.server.command.certificates;

import io.balsa.raft.internal.network.tls.ClusterKey;
import io.balsa.raft.internal.network.tls.KeyIds;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.FileTrouble;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.json.JsonObject;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code key}: makes a cluster key, and the files of its clients. */
@Command(
        name = "key",
        description = "Create a cluster key, and files for its clients.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands(
        value = {"create", "public", "client", "ids"},
        classes = {KeyCommand.Create.class, KeyCommand.Public.class, KeyCommand.Client.class, KeyCommand.Ids.class})
public final class KeyCommand {
    private static void write(Path file, String text) {
        try {
            CertificateDirectory.createFile(file, text, "rw-------");
        } catch (FileAlreadyExistsException e) {
            throw new CommandFailure(ExitCode.USAGE, file + " exists, and is not overwritten; name another file", e);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILURE, "can't write " + file + ": " + FileTrouble.reasonOf(e), e);
        }
    }

    /** {@code key create}. */
    @Command(
            name = "create",
            description = {
                "Create a cluster key.",
                "Give the same file to every node. Its holder has all rights. An existing file is"
                        + " never overwritten."
            })
    static final class Create implements Callable<Integer> {
        @Parameters(paramLabel = "FILE", description = "The new key. Only its owner can read it.")
        private Path file;

        @Mixin
        private Output output;

        @Override
        public Integer call() {
            write(file, ClusterKey.create());
            output.print(
                    new JsonObject().with("event", "created").with("file", file.toString()),
                    List.of(
                            "created " + file,
                            "Copy it to every node, and set cluster.key to its path. Keep it secret."));
            return ExitCode.OK.code();
        }
    }

    /** {@code key public}. */
    @Command(
            name = "public",
            description = {
                "Print the public part of a cluster key.",
                "It is no secret. With it, clients that have a password or token, curl and browsers verify the nodes."
            })
    static final class Public implements Callable<Integer> {
        @Parameters(paramLabel = "FILE", description = "The cluster key.")
        private Path file;

        @Mixin
        private Output output;

        @Override
        public Integer call() {
            String text = ClusterKey.read(file).publicPart();
            output.print(new JsonObject().with("pem", text), text.lines().toList());
            return ExitCode.OK.code();
        }
    }

    /** {@code key ids}. */
    @Command(
            name = "ids",
            description = {
                "Print the IDs of the keys in a file.",
                "These are the keys that its holder trusts, and the one that signs its certificate. `balsa status`"
                        + " shows the same IDs for each node. They are no secret."
            })
    static final class Ids implements Callable<Integer> {
        @Parameters(
                paramLabel = "FILE",
                description = "A cluster key, its public part, a client's file, or a file of CAs.")
        private Path file;

        @Mixin
        private Output output;

        @Override
        public Integer call() {
            KeyIds ids = KeyIds.read(file);
            output.print(
                    new JsonObject()
                            .with("trustedKeys", ids.trusted())
                            .with("signingKey", ids.signing().orElse(null)),
                    List.of(
                            "trusts " + String.join(",", ids.trusted()),
                            "signs " + ids.signing().orElse("-")));
            return ExitCode.OK.code();
        }
    }

    /** {@code key client}. */
    @Command(
            name = "client",
            description = {
                "Create the file of a client, NAME.pem.",
                "It has a certificate, its private key, and the public part of the cluster key. Its holder"
                        + " can't act as a node."
            })
    static final class Client implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "FILE", description = "The cluster key.")
        private Path key;

        @Parameters(
                index = "1",
                paramLabel = "NAME",
                description = "The client. Once the cluster has users, it is the user of this name.")
        private String name;

        @Option(names = "--file", paramLabel = "FILE", description = "The new file. Default: NAME.pem.")
        private Path file;

        @Option(
                names = "--days",
                paramLabel = "DAYS",
                description = "Validity period in days. Default: as long as the key.")
        private Integer days;

        @Mixin
        private Output output;

        @Override
        public Integer call() {
            if (!name.matches("[A-Za-z0-9._@-]{1,64}")) {
                throw new CommandFailure(ExitCode.USAGE, "NAME must be 1 to 64 letters, digits, '.', '_', '@' or '-'");
            }
            if (days != null && days < 1) {
                throw new CommandFailure(ExitCode.USAGE, "--days: must be at least 1, not " + days);
            }
            Path target = file == null ? Path.of(name + ".pem") : file;
            write(
                    target,
                    ClusterKey.read(key)
                            .issueForClient(name, Optional.ofNullable(days).map(Duration::ofDays)));
            output.print(
                    new JsonObject().with("event", "created").with("file", target.toString()), "created " + target);
            return ExitCode.OK.code();
        }
    }
}
