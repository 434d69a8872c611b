package io.balsa.examples.springcloud;

import io.balsa.discovery.NativeDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.ServiceSelection;
import io.balsa.examples.Instance;
import io.balsa.examples.Sandbox;
import io.balsa.examples.springcloud.Load.Call;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Runs a gateway and two services with two instances each. Under load, it changes a setting, restarts each instance, and kills one. */
public final class RollingRestart {
    private static final String GATEWAY = "gateway";
    private static final List<String> NAMES = List.of(GATEWAY, "orders-1", "orders-2", "stock-1", "stock-2");
    private static final List<String> SERVICES = NAMES.subList(1, NAMES.size());
    private static final String VICTIM = "stock-1";

    /** Longer than needed, because the machine may be busy. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(5);

    private static final long POLL_MILLIS = 20;
    private static final int CALLS_AFTER_THE_KILL = 30;
    private static final String ROW = "%-18s%6s%8s  %s%n";

    private final PrintStream out;
    private final Map<String, Instance> instances;
    private final Session session;
    private final Load load;
    private final Registry registry = new Registry();
    /** When the current row of the table began. */
    private long rowNanos;

    private RollingRestart(PrintStream out, Map<String, Instance> instances, Session session, Load load) {
        this.out = out;
        this.instances = instances;
        this.session = session;
        this.load = load;
    }

    /**
     * Runs the example, for about a minute. Its processes end and its files are deleted with this process.
     *
     * @param project the directory of the applications, after {@code mvn package}
     * @return whether calls failed only because of the kill
     */
    public static boolean run(PrintStream out, Path project) throws IOException, InterruptedException {
        out.println("A gateway and two services with two instances each start, each with a Balsa node");
        out.println("in it. Each call goes from the gateway to orders, and from there to stock by");
        out.println("RestClient, WebClient or OpenFeign. Nothing is configured to retry.");
        out.println();
        List<Integer> ports = Sandbox.freePorts(NAMES.size() + 1);
        int clientPort = ports.get(NAMES.size());
        Map<String, Instance> instances = describe(project, ports, clientPort);
        for (Instance instance : instances.values()) {
            instance.start();
        }
        SessionOptions options = SessionOptions.builder()
                .openInBackground(true)
                .requestTimeout(MAX_WAIT)
                .build();
        try (Session session = Session.connect("127.0.0.1:" + clientPort, options);
                Load load = new Load()) {
            new RollingRestart(out, instances, session, load).run();
            return true;
        } catch (IllegalStateException e) {
            out.println("The example FAILED: " + e.getMessage());
            for (Instance instance : instances.values()) {
                out.println("--- " + instance.name() + " wrote at last:\n" + instance.lastLines());
            }
            return false;
        }
    }

    /** The environment has the differences from each {@code application.yaml}: free ports, and loopback only. */
    private static Map<String, Instance> describe(Path project, List<Integer> ports, int clientPort)
            throws IOException {
        Sandbox sandbox = new Sandbox();
        String nodes = NAMES.stream()
                .map(name -> name + "=127.0.0.1:" + ports.get(NAMES.indexOf(name)))
                .collect(Collectors.joining(","));
        Map<String, Instance> instances = new LinkedHashMap<>();
        for (String name : NAMES) {
            Map<String, String> environment =
                    new HashMap<>(Map.of("BALSA_NODES", nodes, "SERVER_ADDRESS", "127.0.0.1", "SERVER_PORT", "0"));
            // Tomcat's work files go with the sandbox, also after a kill.
            environment.put("JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=.");
            if (name.equals(GATEWAY)) {
                environment.put("BALSA_CLIENT_PORT", Integer.toString(clientPort));
            }
            String application = name.split("-", -1)[0];
            Path jar = project.resolve(Path.of(application, "target", application + ".jar"))
                    .toAbsolutePath();
            instances.put(name, new Instance(name, sandbox, jar, environment));
        }
        return instances;
    }

    private void run() throws IOException, InterruptedException {
        try (ServiceDiscovery discovery = NativeDiscovery.on(session)) {
            discovery.watch(ServiceSelection.all(), registry);
            begin();
            changeSetting();
            for (String name : SERVICES) {
                restart(instances.get(name));
            }
            kill();
        }
        out.println();
        out.println("No call failed while the setting changed and each instance restarted.");
        out.println("A killed instance stays registered until its session expires. Configure retries");
        out.println("to hide those failures: see docs/reference/spring-cloud.md.");
    }

    private void begin() throws InterruptedException {
        await("all instances are registered", () -> NAMES.stream().allMatch(registry::offers));
        Call targets = load.call("", registry.url("orders-1") + "/actuator/balsatargets");
        out.printf(
                Locale.ROOT,
                "Prometheus would find %d targets at /actuator/balsatargets.%n%n",
                targets.response().split("\"targets\"", -1).length - 1);
        out.printf(Locale.ROOT, ROW, "step", "calls", "failed", "the change arrived after");
        rowNanos = System.nanoTime();
        load.start(registry.url(GATEWAY));
        for (String name : SERVICES) {
            for (String client : Load.CLIENTS) {
                awaitCall(
                        name + " is called by " + client,
                        call -> call.has(name) && call.client().equals(client));
            }
        }
        requireNoFailure(row("start", ""));
    }

    private void changeSetting() throws InterruptedException {
        long beganNanos = System.nanoTime();
        session.keyValues().put("config/stock/price", "12");
        long firstNanos = awaitCall("stock-1 has the new price", call -> call.has("stock-1 price=12"))
                .endedNanos();
        long secondNanos = awaitCall("stock-2 has the new price", call -> call.has("stock-2 price=12"))
                .endedNanos();
        requireNoFailure(row(
                "set price=12",
                millis(firstNanos - beganNanos) + " at stock-1, " + millis(secondNanos - beganNanos) + " at stock-2"));
    }

    /** The times count from the change in the registry to the start of the last and of the first call that the instance served. */
    private void restart(Instance instance) throws IOException, InterruptedException {
        String name = instance.name();
        instance.stop();
        await(name + " has stopped", () -> !instance.isAlive() && !registry.offers(name));
        long leftNanos = registry.changedNanos(name);
        long lastCall = load.since(leftNanos).stream()
                .filter(call -> call.has(name))
                .mapToLong(call -> call.beganNanos() - leftNanos)
                .max()
                .orElse(0);
        long startedNanos = System.nanoTime();
        instance.start();
        await(name + " is registered again", () -> registry.offers(name));
        long firstCall =
                awaitCall(name + " is called again", call -> call.has(name) && call.beganNanos() - startedNanos > 0)
                                .beganNanos()
                        - registry.changedNanos(name);
        requireNoFailure(row(
                "restart " + name, millis(lastCall) + " when it left, " + millis(firstCall) + " when it came back"));
    }

    private void kill() throws InterruptedException {
        long killedNanos = System.nanoTime();
        instances.get(VICTIM).kill();
        await(VICTIM + " has left the registry", () -> !registry.offers(VICTIM));
        await("calls succeed again", () -> {
            List<Call> calls = load.since(registry.changedNanos(VICTIM));
            return calls.size() >= CALLS_AFTER_THE_KILL
                    && calls.subList(calls.size() - CALLS_AFTER_THE_KILL, calls.size()).stream()
                            .allMatch(Call::isOk);
        });
        long lastFailure = load.since(killedNanos).stream()
                .filter(call -> !call.isOk())
                .mapToLong(call -> call.beganNanos() - killedNanos)
                .max()
                .orElse(0);
        row("kill -9 " + VICTIM, millis(lastFailure) + " (balsa.session.ttl is 10s)");
    }

    /** Prints the calls since the last row, and returns the failed ones. */
    private List<Call> row(String step, String arrival) {
        long endNanos = System.nanoTime();
        List<Call> calls = load.since(rowNanos).stream()
                .filter(call -> call.endedNanos() - endNanos < 0)
                .toList();
        List<Call> failed = calls.stream().filter(call -> !call.isOk()).toList();
        out.printf(Locale.ROOT, ROW, step, calls.size(), failed.size(), arrival);
        rowNanos = endNanos;
        return failed;
    }

    private static void requireNoFailure(List<Call> failed) {
        if (!failed.isEmpty()) {
            throw new IllegalStateException("a call by " + failed.get(0).client() + " got "
                    + failed.get(0).response());
        }
    }

    /** A caller's watch may hear of a change before this process does. */
    private static String millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(Math.max(0, nanos)) + " ms";
    }

    private Call awaitCall(String what, Predicate<Call> isWanted) throws InterruptedException {
        await(what, () -> load.since(rowNanos).stream().anyMatch(isWanted.or(call -> !call.isOk())));
        requireNoFailure(
                load.since(rowNanos).stream().filter(call -> !call.isOk()).toList());
        return load.since(rowNanos).stream().filter(isWanted).findFirst().orElseThrow();
    }

    private void await(String what, BooleanSupplier condition) throws InterruptedException {
        long beganNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            for (Instance instance : instances.values()) {
                if (instance.hasFailed()) {
                    throw new IllegalStateException(instance.name() + " exited by itself");
                }
            }
            if (System.nanoTime() - beganNanos > MAX_WAIT.toNanos()) {
                throw new IllegalStateException("waited for " + MAX_WAIT.toMinutes() + " minutes until " + what);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
