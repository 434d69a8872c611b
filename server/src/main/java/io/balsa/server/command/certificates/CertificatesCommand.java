package io.balsa.server.command.certificates;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.tls.CertificateAuthority;
import io.balsa.raft.internal.network.tls.CertificateHosts;
import io.balsa.raft.internal.network.tls.ClusterKey;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code certificates}: makes the files for TLS. */
@Command(
        name = "certificates",
        aliases = "certs",
        description = "Create TLS certificates.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands(value = "create", classes = CertificatesCommand.Create.class)
public final class CertificatesCommand {
    /** {@code certificates create}. */
    @Command(
            name = "create",
            description = {
                "Create a certificate and a private key for each given node.",
                "The first run also creates a certificate authority (CA) and a client certificate, "
                        + "client.pem. Later runs reuse the CA in the directory. Existing files are never overwritten."
            })
    static final class Create implements Callable<Integer> {
        private static final Duration AUTHORITY_LIFE = Duration.ofDays(3650);
        /** The clocks of other machines may be behind. */
        private static final Duration SKEW = Duration.ofHours(1);

        @Parameters(
                paramLabel = "NODE=HOST,…",
                arity = "0..*",
                description =
                        "A node ID, and the host names and IP addresses at which peers and clients reach it. Every "
                                + "certificate is also valid for localhost.")
        private List<String> nodes = List.of();

        @Option(
                names = "--client",
                paramLabel = "NAME",
                description = "Also create a client certificate with this name. Repeatable.")
        private List<String> clients = List.of();

        @Option(
                names = "--directory",
                paramLabel = "DIR",
                defaultValue = "certificates",
                description = "Output directory. Default: ${DEFAULT-VALUE}.")
        private Path path;

        @Option(
                names = "--days",
                paramLabel = "DAYS",
                defaultValue = "730",
                description = "Validity period in days. Default: ${DEFAULT-VALUE}.")
        private int days;

        @Mixin
        private Output output;

        @Override
        public Integer call() {
            CertificateDirectory directory = new CertificateDirectory(path);
            boolean isNew = !directory.hasAuthority();
            Map<String, List<String>> hosts = hostsOfNodes();
            Set<String> clientNames = new LinkedHashSet<>(clients);
            if (isNew) {
                clientNames.add("client");
            }
            check(directory, hosts, clientNames);
            Instant begin = Instant.now().minus(SKEW);
            Instant end = begin.plus(SKEW).plus(Duration.ofDays(days));
            if (isNew) {
                // Messages about a foreign certificate name both authorities, so each has another name.
                String name = "Balsa authority " + UUID.randomUUID().toString().substring(0, 8);
                directory.write(
                        "authority",
                        CertificateAuthority.create(name, begin, begin.plus(AUTHORITY_LIFE))
                                .own());
            }
            CertificateAuthority authority = directory.authority();
            if (!isNew && authority.notAfter().isBefore(end)) {
                output.note("the certificates expire with their CA, at " + authority.notAfter());
            }
            hosts.forEach((id, names) -> directory.write(id, authority.issueForNode(id, names, begin, end)));
            clientNames.forEach(name -> directory.write(name, authority.issueForClient(name, begin, end)));
            print(directory, hosts.keySet(), clientNames);
            return ExitCode.OK.code();
        }

        private Map<String, List<String>> hostsOfNodes() {
            Map<String, List<String>> hosts = new LinkedHashMap<>();
            for (String node : nodes) {
                int equals = node.indexOf('=');
                String id = equals < 0 ? node : node.substring(0, equals);
                Set<String> names = new LinkedHashSet<>();
                if (equals >= 0) {
                    names.addAll(Arrays.asList(node.substring(equals + 1).split(",", -1)));
                }
                names.forEach(name -> checkHost(node, name));
                names.addAll(ClusterKey.THIS_MACHINE);
                if (hosts.put(id, List.copyOf(names)) != null) {
                    throw usage("node " + id + " is named twice; give its hosts as " + id + "=HOST,HOST");
                }
            }
            return hosts;
        }

        private static void checkHost(String node, String host) {
            CertificateHosts.problem(host).ifPresent(problem -> {
                throw usage("'" + node + "': '" + host + "' " + problem);
            });
        }

        private void check(CertificateDirectory directory, Map<String, List<String>> hosts, Set<String> clientNames) {
            if (days < 1 || days > AUTHORITY_LIFE.toDays()) {
                throw usage("--days: must be from 1 to " + AUTHORITY_LIFE.toDays() + ", not " + days);
            }
            if (hosts.isEmpty() && clientNames.isEmpty()) {
                throw usage("name a node as NODE=HOST, or a client by --client");
            }
            List<String> names = new ArrayList<>(hosts.keySet());
            names.addAll(clientNames);
            for (String name : names) {
                checkName(name);
                if (names.indexOf(name) != names.lastIndexOf(name)) {
                    throw usage(
                            "'" + name + "' can't be both a node and a client: their files would have the same name");
                }
                directory.requireAbsent(name);
            }
        }

        private static void checkName(String name) {
            try {
                NodeId.of(name);
            } catch (IllegalArgumentException e) {
                throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
            }
            if (name.equals("authority") || name.endsWith("-key")) {
                throw usage(
                        "'" + name + "' would have the file of the authority or of another key; choose another name");
            }
        }

        private static CommandFailure usage(String line) {
            return new CommandFailure(ExitCode.USAGE, line);
        }

        private void print(CertificateDirectory directory, Set<String> nodeIds, Set<String> clientNames) {
            Map<String, Object> json = new JsonObject()
                    .with("event", "created")
                    .with("authority", directory.certificate("authority").toString())
                    .with("nodes", nodeIds)
                    .with("clients", clientNames)
                    .with(
                            "files",
                            directory.written().stream().map(Path::toString).toList());
            List<String> lines = new ArrayList<>();
            directory.written().forEach(file -> lines.add("created " + file));
            nodeIds.stream()
                    .findFirst()
                    .ifPresent(id -> lines.addAll(List.of(
                            "",
                            "In the configuration of " + id + ", and likewise of each other node:",
                            "  tls:",
                            "    certificate: " + directory.certificate(id),
                            "    key: " + directory.key(id),
                            "    authority: " + directory.certificate("authority"))));
            clientNames.stream()
                    .findFirst()
                    .ifPresent(name -> lines.addAll(List.of(
                            "",
                            "For commands of balsa:",
                            "  export BALSA_TLS_AUTHORITY=" + directory.certificate("authority"),
                            "  export BALSA_TLS_CERTIFICATE=" + directory.certificate(name),
                            "  export BALSA_TLS_KEY=" + directory.key(name))));
            lines.addAll(List.of(
                    "",
                    "Nodes and clients need only their own files and " + directory.certificate("authority") + ". Keep "
                            + directory.key("authority")
                            + " elsewhere: its owner can make certificates for anything."));
            output.print(json, lines);
        }
    }
}
