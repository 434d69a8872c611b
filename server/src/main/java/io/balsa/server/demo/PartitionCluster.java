package io.balsa.server.demo;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.demo.PartitionNode.Question;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Five processes of {@link PartitionNode}, and the network between them. Thread-safe. */
final class PartitionCluster implements AutoCloseable {
    static final List<String> NAMES = List.of("n1", "n2", "n3", "n4", "n5");

    private final DemoProcesses processes;
    private final PartitionNetwork network;
    private final Map<String, Node> nodes = new LinkedHashMap<>();

    /** Describes a cluster, and starts its network. The nodes are started by {@link #start}. */
    PartitionCluster(DemoProcesses processes) throws IOException {
        this.processes = processes;
        Map<String, Integer> ports = new LinkedHashMap<>();
        for (String name : NAMES) {
            ports.put(name, LocalPorts.free());
        }
        network = PartitionNetwork.start(ports);
        List<String> members = new ArrayList<>();
        ports.forEach((name, port) -> members.add(name + "=" + network.address(port)));
        for (String name : NAMES) {
            nodes.put(name, new Node(name, members));
        }
    }

    PartitionNetwork network() {
        return network;
    }

    /** Starts all nodes. Each future completes when its node serves, and fails when it ends. */
    List<CompletableFuture<Void>> start() {
        nodes.values().forEach(Node::start);
        return nodes.values().stream().map(node -> node.ready).toList();
    }

    /** Asks a node. The future fails if the node ends. */
    CompletableFuture<String> ask(String node, Question question, String argument) {
        return nodes.get(node).ask(question, argument);
    }

    /**
     * Asks a node, and waits for the answer.
     *
     * @throws DemoFailure if the node has ended
     */
    String answer(String node, Question question) {
        try {
            return ask(node, question, "").join();
        } catch (CompletionException e) {
            throw new DemoFailure(e.getCause().getMessage(), e);
        }
    }

    /** @throws DemoFailure if a node has ended */
    void requireAll() {
        for (Node node : nodes.values()) {
            if (node.ready.isCompletedExceptionally() || !node.process.isAlive()) {
                throw new DemoFailure("node " + node.name + " has ended");
            }
        }
    }

    /** Closes the network. The processes are ended with the others of the demo. */
    @Override
    public void close() {
        network.close();
    }

    private final class Node {
        private final String name;
        private final List<String> members;
        private final CompletableFuture<Void> ready = new CompletableFuture<>();
        private final Map<Long, CompletableFuture<String>> asked = new ConcurrentHashMap<>();
        private final AtomicLong lastRequest = new AtomicLong();
        private volatile Process process;
        private volatile PrintStream requests;

        Node(String name, List<String> members) {
            this.name = name;
            this.members = members;
        }

        private void start() {
            List<String> command = new ArrayList<>(ThisProgram.java());
            command.addAll(List.of("-cp", ThisProgram.jar().toString(), PartitionNode.class.getName(), name));
            command.add(processes.directory().resolve(name).toString());
            command.addAll(members);
            process = processes.start(name, command);
            requests = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
            Thread reader = new Thread(this::read, "demo-answers-" + name);
            reader.setDaemon(true);
            reader.start();
        }

        private CompletableFuture<String> ask(Question question, String argument) {
            long request = lastRequest.incrementAndGet();
            CompletableFuture<String> answer = new CompletableFuture<>();
            asked.put(request, answer);
            requests.println(request + " " + question + " " + argument);
            if (!process.isAlive()) {
                fail();
            }
            return answer;
        }

        private void read() {
            try (BufferedReader answers = process.inputReader(StandardCharsets.UTF_8)) {
                for (String line = answers.readLine(); line != null; line = answers.readLine()) {
                    int space = line.indexOf(' ');
                    if (line.equals(PartitionNode.READY)) {
                        ready.complete(null);
                    } else {
                        asked.remove(Long.parseLong(line.substring(0, space))).complete(line.substring(space + 1));
                    }
                }
            } catch (IOException e) {
                // The process was ended.
            }
            fail();
        }

        private void fail() {
            DemoFailure ended = new DemoFailure("node " + name + " has ended");
            ready.completeExceptionally(ended);
            asked.values().forEach(answer -> answer.completeExceptionally(ended));
        }
    }
}
