package io.balsa.server;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.base.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Lists the classes that a node and client commands need, by running both, each in a JVM of its own. The launcher runs it, and Java
 * archives these classes.
 */
public final class TrainingRun {
    private static final String NODE = "--node";
    private static final String CLIENT = "--client";

    private static final List<String> COMMANDS = List.of(
            "status",
            "status --output json",
            "health",
            "kv put a b",
            "kv get a",
            "kv get a --output json",
            "kv list",
            "kv delete a",
            "txn then put a b",
            "counter add c 1",
            "lock acquire l --ttl 10s",
            "lock run r -- true",
            "lock list",
            "member list",
            "service list s");

    private TrainingRun() {}

    /**
     * Starts two nodes, one of them with TLS, and runs the commands against them. A command that fails has loaded its classes too.
     *
     * @param arguments the directory for the lists {@code node} and {@code client} and for the nodes' data, and the options with which the
     *     launcher runs client commands
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        switch (arguments[0]) {
            case NODE -> serve(arguments[1]);
            case CLIENT -> runCommands(Arrays.asList(arguments).subList(1, arguments.length));
            default -> train(Path.of(arguments[0]), Arrays.asList(arguments).subList(1, arguments.length));
        }
        System.exit(ExitCode.OK.code());
    }

    private static void train(Path directory, List<String> clientOptions) throws IOException, InterruptedException {
        List<Integer> ports = LocalPorts.free(4);
        Path certificates = directory.resolve("certificates");
        Balsa.runProcess("certificates", "create", "--directory=" + certificates, "n1=127.0.0.1,localhost");
        List<Process> nodes = new ArrayList<>();
        try {
            // Only the node without TLS lists its classes for the archive, since each archived class takes memory of an
            // idle node.
            nodes.add(startNode(directory, "node", "data", ports.subList(0, 2), ""));
            nodes.add(startNode(
                    directory,
                    "tls-node",
                    "tls-data",
                    ports.subList(2, 4),
                    String.format(
                            Locale.ROOT,
                            "tls:\n  certificate: %s\n  key: %s\n  authority: %s\n",
                            quoted(certificates.resolve("n1.pem")),
                            quoted(certificates.resolve("n1-key.pem")),
                            quoted(certificates.resolve("authority.pem")))));
            for (Process node : nodes) {
                // It prints a line when it is ready.
                if (node.getInputStream().read() < 0) {
                    throw new IOException("the node did not start");
                }
            }
            // A cluster without users accepts any password.
            Path password = Files.writeString(directory.resolve("password"), "training");
            ProcessBuilder client = process(
                    directory.resolve("client"),
                    clientOptions,
                    CLIENT,
                    "--cluster=" + addresses(ports.get(2)),
                    "--tls-ca=" + certificates.resolve("authority.pem"),
                    "--tls-certificate=" + certificates.resolve("client.pem"),
                    "--tls-key=" + certificates.resolve("client-key.pem"),
                    "--user=training",
                    "--password-file=" + password);
            client.environment().put("BALSA_CLUSTER", addresses(ports.get(0)));
            awaitEnd(client.start());
        } finally {
            for (Process node : nodes) {
                node.getOutputStream().close();
            }
            for (Process node : nodes) {
                awaitEnd(node);
            }
        }
    }

    /** Two addresses of one node. A client with several addresses first asks each for its cluster. */
    private static String addresses(int port) {
        return "127.0.0.1:" + port + ",localhost:" + port;
    }

    private static Process startNode(Path directory, String name, String data, List<Integer> ports, String tls)
            throws IOException {
        Path configuration = directory.resolve(name + ".yaml");
        Files.writeString(
                configuration,
                String.format(
                        Locale.ROOT,
                        """
                cluster:
                  id: training
                node:
                  id: n1
                  data_directory: %s
                  client_port: %d
                nodes:
                  - id: n1
                    address: 127.0.0.1
                    port: %d
                %s""",
                        quoted(directory.resolve(data)),
                        ports.get(0),
                        ports.get(1),
                        tls));
        return process(directory.resolve(name), List.of("-XX:TieredStopAtLevel=1"), NODE, configuration.toString())
                .redirectOutput(ProcessBuilder.Redirect.PIPE)
                .start();
    }

    private static String quoted(Path path) {
        return "'" + path.toString().replace("'", "''") + "'";
    }

    /** @param secured the options for the node with TLS */
    private static void runCommands(List<String> secured) {
        COMMANDS.forEach(command -> Balsa.runProcess(command.split(" ")));
        for (List<String> command : List.of(List.of("status"), List.of("kv", "list"))) {
            Balsa.runProcess(Stream.concat(command.stream(), secured.stream()).toArray(String[]::new));
        }
    }

    /** A process that fails has loaded classes too. */
    private static void awaitEnd(Process process) throws InterruptedException {
        int unused = process.waitFor();
    }

    private static ProcessBuilder process(Path classes, List<String> options, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.add("-XX:DumpLoadedClassList=" + classes);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), TrainingRun.class.getName()));
        command.addAll(List.of(arguments));
        ProcessBuilder process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        // The user and the files for TLS of the caller do not fit this node.
        process.environment().keySet().removeIf(name -> name.startsWith("BALSA_"));
        return process;
    }

    /** Runs a node until it fails, or until the process that has started it closes its input or is killed. */
    private static void serve(String configuration) throws IOException {
        Thread server = new Thread(() -> System.exit(Balsa.runProcess("serve", "--config", configuration)), "serve");
        server.setDaemon(true);
        server.start();
        int unused = System.in.read();
    }
}
