package io.balsa.server.command.serve;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.FileTrouble;
import io.balsa.server.base.TemporaryDirectory;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.TemporaryFiles;
import io.balsa.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that say which node {@code serve} runs: that of a configuration file, or a development node. */
final class NodeOptions implements AutoCloseable {
    /** Where the other commands look for a cluster by default. */
    private static final int CLIENT_PORT = 7201;

    private static final int HTTP_PORT = 7301;
    private static final int MAX_PORT = 65_535;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Configuration file; see docs/reference/configuration.md.")
    private Path file;

    @Option(
            names = "--dev",
            description = "Run a single-node cluster for development, without a configuration file. It listens on "
                    + "127.0.0.1 only, serves the HTTP API and the console, and deletes its data when it stops. The "
                    + "other commands find it without options.")
    private boolean isDev;

    @Option(
            names = "--data-directory",
            paramLabel = "DIR",
            description = "With --dev: keep the data in this directory across restarts.")
    private Path dataDirectory;

    @Option(
            names = "--client-port",
            paramLabel = "PORT",
            description = "With --dev: the port for clients; 0 for any free one. Default: " + CLIENT_PORT + ".")
    private Integer clientPort;

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            description = "With --dev: the port of the HTTP API and the console; 0 for any free one. Default: "
                    + HTTP_PORT + ".")
    private Integer httpPort;

    private Optional<TemporaryFiles> temporary = Optional.empty();

    boolean isDev() {
        return isDev;
    }

    /** Whether the data is deleted by {@link #close}. */
    boolean isTemporary() {
        return temporary.isPresent();
    }

    /** Reads the file, or makes the configuration of a development node. */
    ServerConfig config(Output output) {
        if (isDev == (file != null)) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    isDev
                            ? "--dev and --config exclude each other"
                            : "give --config FILE, or --dev for a single development node");
        }
        if (!isDev) {
            if (dataDirectory != null || clientPort != null || httpPort != null) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        "--data-directory, --client-port and --http-port need --dev; a configuration file has the keys"
                                + " node.data_directory, node.client_port and http.endpoints");
            }
            return ServerConfig.read(file);
        }
        int client = port("--client-port", clientPort, CLIENT_PORT);
        int http = port("--http-port", httpPort, HTTP_PORT);
        // No other node connects, so the port for peers may differ at each start.
        return ServerConfig.development(directory(output), LocalPorts.free(), client, http);
    }

    private static int port(String option, Integer port, int byDefault) {
        if (port != null && (port < 0 || port > MAX_PORT)) {
            throw new CommandFailure(ExitCode.USAGE, option + ": must be from 0 to " + MAX_PORT + ", not " + port);
        }
        return port == null ? byDefault : port;
    }

    private Path directory(Output output) {
        if (dataDirectory != null) {
            return dataDirectory;
        }
        try {
            temporary = Optional.of(new TemporaryFiles(TemporaryDirectory.create("dev"), output));
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.CONFIGURATION,
                    "can't create a temporary directory: " + FileTrouble.reasonOf(e) + "; give --data-directory",
                    e);
        }
        // A node may write files beside its data directory.
        return temporary.orElseThrow().path().resolve("data");
    }

    /** The same failure, with the way out if a port of a development node is in use. */
    CommandFailure explained(CommandFailure failure) {
        return isDev && failure.exitCode() == ExitCode.CANNOT_LISTEN
                ? new CommandFailure(
                        failure.exitCode(),
                        failure.getMessage()
                                + "; stop the other node, or choose ports with --client-port and --http-port",
                        failure)
                : failure;
    }

    @Override
    public void close() {
        temporary.ifPresent(TemporaryFiles::close);
        temporary = Optional.empty();
    }
}
