package shop;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.spring.CurrentLock;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.micrometer.context.ContextRegistry;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.MDC;
import org.springframework.aot.AotDetector;
import org.springframework.boot.SpringApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.context.SecurityContextHolder;

/** Runs a node and a client of the shop in one JVM, and prints what it finds. The first argument is an empty data directory. */
public final class Scenario {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final String PEER = "127.0.0.1:" + LocalPorts.free();
    private static final int CLIENT_PORT = LocalPorts.free();

    public static void main(String[] arguments) throws Exception {
        Path data = Path.of(arguments[0]);
        storeConfiguration(data);
        try (ConfigurableApplicationContext node = start("n1", data)) {
            Observer observer = node.getBean(Observer.class);
            await(observer.elected);
            try (ConfigurableApplicationContext client = start("other", data)) {
                await(observer.secondInstance);
                print("aot", AotDetector.useGeneratedArtifacts());
                print(
                        "nodes",
                        List.of(node, client).stream()
                                .map(each -> each.getBeanProvider(CoordinationNode.class)
                                                .getIfAvailable()
                                        != null)
                                .toList());
                node.getBeanProvider(ContextRefresher.class).ifAvailable(ContextRefresher::refresh);
                for (ApplicationContext each : List.of(node, client)) {
                    print("settings", each.getEnvironment().resolvePlaceholders("${shop.greeting}, ${shop.password}"));
                }
                discovery(node);
                deposits(node);
                aspects(node.getBean(Bank.class), client);
                transactions(node, client.getBean(Bank.class));
            }
        }
    }

    private static void storeConfiguration(Path data) {
        try (CoordinationNode node = CoordinationNode.builder("n1")
                .clusterId("balsa")
                .member("n1", PEER)
                .dataDirectory(data)
                .start()) {
            node.awaitReady(LONG);
            try (Session session = node.openSession()) {
                String password = new EncryptorFactory().create("of-this-test").encrypt("secret");
                session.keyValues().put("config/shop.properties", "shop.password={cipher}" + password);
                session.keyValues().put("config/shop-prod.properties", "shop.greeting=from Balsa");
            }
        }
    }

    private static ConfigurableApplicationContext start(String id, Path data) {
        SpringApplication application = new SpringApplication(Shop.class);
        application.setMainApplicationClass(Shop.class);
        return application.run(
                "--spring.profiles.active=prod",
                "--balsa.node-id=" + id,
                "--balsa.nodes.n1=" + PEER,
                "--balsa.client-port=" + CLIENT_PORT,
                "--balsa.data-directory=" + data);
    }

    private static void discovery(ApplicationContext application) throws Exception {
        ServiceInstanceListSupplier supplier = application
                .getBean(LoadBalancerClientFactory.class)
                .getInstance("shop", ServiceInstanceListSupplier.class);
        while (supplier instanceof DelegatingServiceInstanceListSupplier filter) {
            supplier = filter.getDelegate();
        }
        print("supplier", supplier.getClass().getSimpleName());
        URI instance =
                application.getBean(LoadBalancerClient.class).choose("shop").getUri();
        HttpRequest health = HttpRequest.newBuilder(instance.resolve("/actuator/health/readiness"))
                .build();
        print(
                "readiness",
                HttpClient.newHttpClient()
                        .send(health, HttpResponse.BodyHandlers.discarding())
                        .statusCode());
    }

    /** With open-in-view, as by default. Throws if an update is lost. */
    private static void deposits(ApplicationContext application) throws Exception {
        JdbcTemplate sql = application.getBean(JdbcTemplate.class);
        sql.update("INSERT INTO account VALUES (2, 0)");
        sql.update("INSERT INTO ledger VALUES (1, 0, 0)");
        try (LockLease held = application.getBean(DistributedLock.class).acquire("account", LONG, LONG)) {
            post(application, "/deposits/guest", 1, 403);
        }
        post(application, "/deposits/alice", 200, 200);
        expect("balance", 200, sql.queryForObject("SELECT balance FROM account WHERE id = 2", int.class));
        post(application, "/bookings", 20, 200);
        expect("total", 20, sql.queryForObject("SELECT amount FROM ledger", int.class));
        expect("entries", 20, sql.queryForObject("SELECT COUNT(DISTINCT entries) FROM ledger_entries", int.class));
    }

    private static void post(ApplicationContext application, String path, int times, int status) throws Exception {
        String server = application.getEnvironment().resolvePlaceholders("http://127.0.0.1:${local.server.port}");
        HttpRequest request = HttpRequest.newBuilder(URI.create(server + path))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        HttpClient client = HttpClient.newHttpClient();
        Callable<Integer> send = () ->
                client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            for (Future<Integer> response : threads.invokeAll(Collections.nCopies(times, send))) {
                expect(path, status, response.get());
            }
        } finally {
            threads.shutdown();
        }
    }

    private static void expect(String name, int expected, int actual) {
        if (actual != expected) {
            throw new AssertionError(name + " is " + actual + " instead of " + expected);
        }
    }

    private static void aspects(Bank bank, ApplicationContext follower) throws Exception {
        long token = bank.token(1);
        print("cached", bank.token(1) == token);
        print("invalid", outcome(() -> bank.token(-1)));
        logIn("guest", "ROLE_GUEST");
        try (LockLease held = follower.getBean(DistributedLock.class).acquire("report", LONG, LONG)) {
            print("guest while held", outcome(bank::report));
            print("cached while held", outcome(() -> bank.token(1)));
        }
        print("guest on a follower", outcome(follower.getBean(Bank.class)::purge));

        logIn("alice", "ROLE_ADMIN");
        MDC.put("request", "17");
        ThreadLocal<String> tenant = new ThreadLocal<>();
        ContextRegistry.getInstance().registerThreadLocalAccessor("tenant", tenant);
        tenant.set("acme");
        print(
                "context",
                await(bank.later(() -> String.join(
                        " ",
                        SecurityContextHolder.getContext().getAuthentication().getName(),
                        MDC.get("request"),
                        tenant.get()))));
        print("async", await(bank.onExecutor()));
        List<Long> tokens = new ArrayList<>();
        bank.failOnce(tokens);
        print("retry", tokens.size() + " attempts, " + Set.copyOf(tokens).size() + " lock");
    }

    private static void transactions(ApplicationContext application, Bank next) {
        Bank bank = application.getBean(Bank.class);
        Accounts accounts = application.getBean(Accounts.class);
        Runnable overtaken = () -> {
            CurrentLock.lease().release();
            CompletableFuture.runAsync(() -> next.add(10, () -> {})).join();
        };
        List<Runnable> writes = List.of(
                () -> bank.add(1, overtaken),
                () -> bank.addByRepository(1, overtaken),
                () -> bank.addAsLeader(1, overtaken),
                () -> bank.addFenced(1),
                () -> {
                    application
                            .getBean(JdbcTemplate.class)
                            .update("UPDATE balsa_fence SET newest_token = ?", Long.MAX_VALUE);
                    bank.addFenced(1);
                });
        for (Runnable write : writes) {
            accounts.save(new Account());
            print("write", outcome(write) + " " + accounts.findById(1L).orElseThrow().balance);
        }
    }

    private static void logIn(String user, String role) {
        SecurityContextHolder.getContext().setAuthentication(new TestingAuthenticationToken(user, "", role));
    }

    private static <T> T await(CompletableFuture<T> future) throws Exception {
        return future.get(LONG.toSeconds(), TimeUnit.SECONDS);
    }

    private static String outcome(Runnable call) {
        try {
            call.run();
            return "returned";
        } catch (RuntimeException e) {
            return e.getClass().getSimpleName();
        }
    }

    private static void print(String name, Object value) {
        System.out.println("> " + name + ": " + value);
    }
}
