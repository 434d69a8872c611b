package io.balsa.server.demo;

import io.balsa.server.demo.PartitionNode.Question;
import io.balsa.server.demo.PartitionTraffic.Acknowledged;
import io.balsa.server.terminal.Terminal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Runs {@code demo cap} on a prepared cluster: requests to all nodes, a partition, the heal, and the checks at the end. */
final class PartitionDemo {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    /** How long the table shows each state at least. */
    private static final Duration CONNECTED = Duration.ofSeconds(3);

    private static final Duration PARTITIONED = Duration.ofSeconds(7);
    private static final Duration HEALED = Duration.ofSeconds(3);
    private static final long POLL_MILLIS = 200;

    private final PartitionCluster cluster;
    private final Terminal terminal;
    private final int cutOffCount;
    private final Acknowledged acknowledged = new Acknowledged();
    private final Map<String, PartitionTraffic> traffic = new LinkedHashMap<>();
    private final PartitionTable table;
    private final DemoReport report = new DemoReport();
    private final long began = System.nanoTime();

    PartitionDemo(PartitionCluster cluster, Terminal terminal, int cutOffCount) {
        this.cluster = cluster;
        this.terminal = terminal;
        this.cutOffCount = cutOffCount;
        PartitionCluster.NAMES.forEach(name -> traffic.put(name, new PartitionTraffic(cluster, name, acknowledged)));
        table = new PartitionTable(terminal, traffic);
    }

    /** Runs it to the end. */
    DemoReport run() throws IOException, InterruptedException {
        startCluster();
        traffic.values().forEach(PartitionTraffic::start);
        boolean served = show(CONNECTED, this::areAllNormal);
        table.keep();
        if (!served) {
            throw new DemoFailure("not all nodes took orders within " + TIMEOUT.toSeconds() + " s");
        }
        partition();
        heal();
        for (PartitionTraffic node : traffic.values()) {
            node.stop();
        }
        checkData();
        return report;
    }

    private void startCluster() throws IOException, InterruptedException {
        terminal.progress("starting five nodes, each a process of its own");
        CompletableFuture<?>[] ready = cluster.start().toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(ready).get(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new DemoFailure(e.getCause().getMessage(), e);
        } catch (TimeoutException e) {
            throw new DemoFailure("the nodes did not serve within " + START_TIMEOUT.toSeconds() + " s", e);
        }
        terminal.line("Five nodes serve. Each writes and counts orders and visits, again and again.");
        terminal.line("Orders are consistent (cp): Raft keeps them, and needs three nodes for it.");
        terminal.line("Visits are available (ap): each node takes them alone, and merges them later.");
        terminal.line("");
    }

    /** Cuts the leader off, alone or with another node. */
    private void partition() throws InterruptedException {
        List<String> majority = new ArrayList<>(PartitionCluster.NAMES);
        // The leader first: so the others must elect another.
        majority.sort(Comparator.comparing(node -> !isLeader(node)));
        Set<String> minority = new TreeSet<>(majority.subList(0, cutOffCount));
        majority.removeAll(minority);
        majority.sort(Comparator.naturalOrder());
        note("the line between " + String.join(", ", minority) + " and " + String.join(", ", majority) + " is cut");
        table.partition(minority);
        cluster.network().cutOff(minority);
        boolean asPromised = show(
                PARTITIONED,
                () -> areAll(minority, PartitionNode.NO_QUORUM)
                        && areAll(majority, PartitionNode.OK)
                        && areApart(minority, majority));
        table.keep();
        report.check("cp: only the part with a quorum takes orders", asPromised ? "yes" : "no", asPromised);
    }

    private boolean isLeader(String node) {
        return Boolean.parseBoolean(cluster.answer(node, Question.IS_LEADER));
    }

    private void heal() throws InterruptedException {
        Set<Integer> before = new TreeSet<>(acknowledged.visits);
        note("the network is whole again");
        table.partition(Set.of());
        long healed = System.nanoTime();
        cluster.network().heal();
        boolean haveAll = await(() -> traffic.values().stream().allMatch(node -> node.visits.containsAll(before)));
        double seconds = (System.nanoTime() - healed) / 1e9;
        boolean isNormal = show(HEALED, this::areAllNormal);
        table.keep();
        report.check("cp: after the heal, all nodes take orders", isNormal ? "yes" : "no", isNormal);
        report.check("ap: after the heal, all had all visits within", DemoReport.seconds(seconds), haveAll);
    }

    private boolean areAllNormal() {
        return areAll(PartitionCluster.NAMES, PartitionNode.OK)
                && traffic.values().stream().allMatch(node -> node.mode.equals("normal"));
    }

    /** Whether each of these nodes gave this answer to its last order. */
    private boolean areAll(Iterable<String> nodes, String answer) {
        for (String node : nodes) {
            if (!traffic.get(node).order.equals(answer)) {
                return false;
            }
        }
        return true;
    }

    /** Whether each part has visits that the other lacks. */
    private boolean areApart(Set<String> minority, List<String> majority) {
        Set<Integer> aside = traffic.get(minority.iterator().next()).visits;
        Set<Integer> among = traffic.get(majority.get(0)).visits;
        return !aside.containsAll(among) && !among.containsAll(aside);
    }

    /** Compares the state of all nodes with the acknowledged requests, after the last request. */
    private void checkData() throws InterruptedException {
        Map<Question, Set<Set<Integer>>> there = new LinkedHashMap<>();
        boolean areEqual = await(() -> {
            there.put(Question.ORDERS, answers(Question.ORDERS));
            there.put(Question.VISITS, answers(Question.VISITS));
            return there.values().stream().allMatch(answers -> answers.size() == 1);
        });
        report.check(
                "cp: strong reads that missed an order",
                DemoReport.count(acknowledged.staleReads.get()),
                acknowledged.staleReads.get() == 0);
        reportLost("cp: orders", acknowledged.orders, there.get(Question.ORDERS));
        report.check(
                "ap: visits that were refused",
                DemoReport.count(acknowledged.refusedVisits.get()),
                acknowledged.refusedVisits.get() == 0);
        reportLost("ap: visits", acknowledged.visits, there.get(Question.VISITS));
        report.check("all five nodes have the same", areEqual ? "yes" : "no", areEqual);
        if (!acknowledged.failure.isEmpty()) {
            report.note("the last request that failed: " + acknowledged.failure);
        }
    }

    private void reportLost(String label, Set<Integer> written, Set<Set<Integer>> answers) {
        Set<Integer> lost = new TreeSet<>();
        answers.forEach(there ->
                written.stream().filter(number -> !there.contains(number)).forEach(lost::add));
        report.check(
                label + " that were acknowledged and lost",
                lost.size() + " of " + written.size(),
                lost.isEmpty() && !written.isEmpty());
    }

    /** The different answers of the nodes. */
    private Set<Set<Integer>> answers(Question question) {
        Set<Set<Integer>> answers = new HashSet<>();
        for (String node : PartitionCluster.NAMES) {
            String answer = cluster.answer(node, question);
            answers.add(PartitionTraffic.isList(answer) ? PartitionTraffic.numbers(answer) : Set.of(-1));
        }
        return answers;
    }

    private void note(String text) {
        terminal.line("");
        terminal.line(String.format(Locale.ROOT, "%2.0f s  %s", (System.nanoTime() - began) / 1e9, text));
    }

    /** Shows the table for a while, and on until something holds. False if that takes too long. */
    private boolean show(Duration atLeast, BooleanSupplier condition) throws InterruptedException {
        long end = System.nanoTime() + atLeast.toNanos();
        while (System.nanoTime() < end) {
            table.draw();
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return await(condition);
    }

    private boolean await(BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            cluster.requireAll();
            if (System.nanoTime() > deadline) {
                return false;
            }
            table.draw();
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return true;
    }
}
