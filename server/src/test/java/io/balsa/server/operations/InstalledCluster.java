package io.balsa.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Machines on which Balsa is installed as the guide says. Node n1 is on the machine balsa-1.example.com, and so on. */
final class InstalledCluster implements AutoCloseable {
    private final Namespace network = Namespace.network();
    private final Operator operator = new Operator();
    private final Map<String, Machine> members = new LinkedHashMap<>();
    private final Map<String, String> values = new HashMap<>();
    private String id = "main";

    InstalledCluster() throws IOException {}

    /** Installs nodes that found a cluster, as the guide says. */
    void found(String... ids) throws IOException, InterruptedException {
        for (String id : ids) {
            install(id, false, List.of(ids));
        }
        operator.begin("operations.md: Install a cluster");
        operator.skip(3);
        operator.typeNext(first());
        operator.end();
    }

    /** Installs a node that joins the cluster, as the guide says. */
    Machine join(String id) throws IOException, InterruptedException {
        Collection<String> all = new TreeSet<>(members.keySet());
        all.add(id);
        return install(id, true, all);
    }

    private Machine install(String id, boolean isJoining, Collection<String> all)
            throws IOException, InterruptedException {
        Machine machine = new Machine(id, network);
        members.put(id, machine);
        // The archive that Maven makes beside the jar.
        try (DirectoryStream<Path> archives =
                Files.newDirectoryStream(JarProcess.jar().getParent(), "balsa-*.tar.gz")) {
            for (Path archive : archives) {
                Files.copy(archive, machine.path("/root/" + archive.getFileName()));
            }
        }
        Operator installer = new Operator();
        installer.begin("operations.md: Install a cluster");
        installer.typeNext(machine);
        if (machine == first()) {
            installer.typeNext(machine);
        } else {
            installer.skip(1);
            machine.copyFrom(first(), "/etc/balsa/cluster.key");
        }
        machine.configure(isJoining, all);
        machine.edit(text -> text.replace("id: main", "id: " + this.id));
        installer.typeNext(machine);
        return machine;
    }

    /** Restarts all nodes in plain text, and has the operator's commands use that. */
    void makeInsecure() throws IOException, InterruptedException {
        for (Machine machine : members.values()) {
            machine.type("systemctl stop balsa");
            machine.edit(text -> text.replace("  key: /etc/balsa/cluster.key\n", "") + "insecure: true\n");
        }
        for (Machine machine : members.values()) {
            machine.type("systemctl start balsa");
        }
        operator.forget("BALSA_CLUSTER_KEY");
        awaitHealth();
    }

    /** Writes the id of a new cluster into the configuration of each member. */
    void rename(String newId) throws IOException {
        for (Machine machine : members.values()) {
            machine.edit(text -> text.replace("id: " + id, "id: " + newId));
        }
        id = newId;
    }

    /** Types the commands of the guides, and keeps what was exported. */
    Operator operator() {
        return operator;
    }

    /** The machines of all members, by the ids of their nodes. */
    Map<String, Machine> members() {
        return members;
    }

    Machine machine(String id) {
        return members.get(id);
    }

    /** The machine on which the operator types what may be typed on any. */
    Machine first() {
        return members.values().iterator().next();
    }

    /** Runs a command on the first machine, against all members. */
    Machine.Result run(String command) throws IOException, InterruptedException {
        List<String> addresses =
                members.values().stream().map(Machine::clientAddress).toList();
        return operator.run(first(), "export BALSA_CLUSTER=" + String.join(",", addresses) + "\n" + command);
    }

    /** Writes a value that must never be lost. */
    void put(String key, String value) throws IOException, InterruptedException {
        Machine.Result result = run("balsa kv put '" + key + "' '" + value + "'");
        assertThat(result.exitCode()).as(result.output()).isZero();
        values.put(key, value);
    }

    /** The status of each node by its id, as {@code balsa status} shows it. */
    Map<String, Map<?, ?>> statuses() throws IOException, InterruptedException {
        Map<String, Map<?, ?>> statuses = new HashMap<>();
        for (Object node : (List<?>) status().get("nodes")) {
            Map<?, ?> status = (Map<?, ?>) node;
            if (status.get("id") != null) {
                statuses.put((String) status.get("id"), status);
            }
        }
        return statuses;
    }

    String leader() throws IOException, InterruptedException {
        return (String) status().get("leader");
    }

    private Map<String, Object> status() throws IOException, InterruptedException {
        return Cli.parseJson(
                run("balsa status --timeout 1m --output json 2>/dev/null").output());
    }

    /** Waits until all nodes work, and checks all values. */
    void awaitHealth() throws IOException, InterruptedException {
        Machine.Result health = run("balsa health --wait 3m");
        assertThat(health.exitCode()).as(health.output()).isZero();
        for (Map.Entry<String, String> value : values.entrySet()) {
            assertThat(run("balsa kv get '" + value.getKey() + "'").output()).isEqualTo(value.getValue() + "\n");
        }
    }

    @Override
    public void close() {
        members.values().forEach(Machine::close);
        network.close();
    }
}
