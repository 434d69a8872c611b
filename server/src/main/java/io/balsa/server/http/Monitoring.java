package io.balsa.server.http;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.connection.SecurityMeter;
import io.balsa.raft.internal.network.tls.TlsContext;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.config.MonitoringConfig;
import io.balsa.server.config.ServerConfig;
import io.balsa.server.http.PortPolicy.Content;
import io.balsa.server.json.JsonObject;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The HTTP port of a node: probes, metrics, the console and the API. The port opens before the node starts, so that the probes also answer
 * while the node reads a long log. Probes and the console's files are open to everybody, and all else to the users of
 * the cluster, within the {@link PortPolicy}.
 */
public final class Monitoring implements AutoCloseable {
    private static final Log LOG = Log.of(Monitoring.class);

    private static final List<String> SCRIPTS = List.of(
            "console.js",
            "console-cluster.js",
            "console-details.js",
            "console-diff.js",
            "console-editor.js",
            "console-keys.js",
            "console-lists.js",
            "console-parts.js",
            "console-user.js",
            "console-value.js",
            "console-views.js");

    private final Probes probes = new Probes();
    private final HostNames hostNames = new HostNames();
    private final PortPolicy policy;
    private final Gate gate;
    private final Pages pages = new Pages();
    private final MetricsPage metrics;
    private final Optional<HttpPort> port;
    private volatile Optional<CoordinationNode> node = Optional.empty();
    private volatile String ownHost = "localhost";

    /**
     * @param openTls called only if the port serves HTTPS
     * @param isLoopback tests the address of a client
     */
    Monitoring(
            MonitoringConfig config,
            Path dataDirectory,
            Api api,
            PortPolicy policy,
            Function<TlsOptions, TlsContext> openTls,
            List<String> hosts,
            Predicate<InetAddress> isLoopback) {
        hostNames.add(hosts);
        hostNames.add(config.endpoints().stream().map(HostAndPort::host).toList());
        this.policy = policy;
        gate = new Gate(policy);
        if (config.endpoints().isEmpty()) {
            metrics = null;
            port = Optional.empty();
            return;
        }
        Optional<TlsContext> context = policy.servesHttps() ? policy.tls().map(openTls) : Optional.empty();
        metrics = new MetricsPage(dataDirectory, config.interval());
        pages.addQuick("/livez", probes::live).addQuick("/readyz", probes::ready);
        pages.addFixed("/metrics", guarded(Content.NUMBERS, call -> {
            // The metrics show the expiry of the node's certificate, so this port must not keep an older one.
            context.ifPresent(TlsContext::refresh);
            return scrape(call);
        }));
        pages.markEssential("GET /metrics");
        api.essential().forEach(pages::markEssential);
        addConsoleFile("/", () -> file("console.html", "text/html; charset=utf-8"));
        addConsoleFile("/console.css", () -> file("console.css", "text/css; charset=utf-8"));
        for (String script : SCRIPTS) {
            addConsoleFile("/" + script, () -> file(script, "text/javascript; charset=utf-8"));
        }
        pages.add(
                "/v1/user",
                Pages.GET,
                Inputs.NONE,
                guarded(Content.NAMES, call -> gate.answer(call, "/v1/user", Monitoring::describe)));
        pages.add(
                "/v1/openapi.json",
                Pages.GET,
                Inputs.NONE,
                fixed("/v1/openapi.json", () -> file("openapi.json", "application/json")));
        add(api);
        port = Optional.of(
                HttpPort.open(config.endpoints(), pages, PortLimits.DEFAULT, context, hostNames, isLoopback));
        LOG.info(
                "the HTTP API, console, probes and metrics are at {}://{}/",
                policy.servesHttps() ? "https" : "http",
                addresses().get(0));
    }

    /**
     * Opens the port, if the configuration has one.
     *
     * @param tls of the node; empty if its connections are in plain text
     * @throws java.io.UncheckedIOException if an address is in use or belongs to another machine; its message names the address
     * @throws io.balsa.raft.tls.TlsFileException if the port uses TLS, and a file can't be used
     */
    public static Monitoring open(MonitoringConfig config, Path dataDirectory, Api api, Optional<TlsOptions> tls) {
        PortPolicy policy = new PortPolicy(tls, config.usesTls(), Optional.empty());
        return new Monitoring(
                config, dataDirectory, api, policy, TlsContext::open, List.of(), InetAddress::isLoopbackAddress);
    }

    /** The same for a server. Requests may also name its hosts and those of its reverse proxies. */
    public static Monitoring open(ServerConfig server, Api api) {
        MonitoringConfig config = server.monitoring();
        List<String> hosts = new ArrayList<>(config.allowedHosts());
        hosts.addAll(List.of(
                HostAndPort.parse(server.self().endpoint()).host(), server.clientAddress(), server.bindAddress()));
        config.endpoints().forEach(endpoint -> hosts.add(endpoint.host()));
        return new Monitoring(
                config,
                server.dataDirectory(),
                api,
                new PortPolicy(server.tls(), config.usesTls(), server.security().insecure()),
                tls -> TlsContext.ofNode(tls, server.nodeId().name(), hosts),
                hosts,
                InetAddress::isLoopbackAddress);
    }

    /**
     * The console's files are the same on every node and have no data. They need no user, since they have the sign-in
     * form.
     */
    private void addConsoleFile(String path, Supplier<Page> page) {
        pages.addFixed(path, guarded(Content.NAMES, call -> CompletableFuture.completedFuture(page.get())));
    }

    /** A page that needs no node. While the node starts, its users are not known, and the page is open to everybody. */
    private Function<Call, CompletableFuture<Page>> fixed(String path, Supplier<Page> page) {
        return guarded(
                Content.NAMES,
                call -> gate.isOpen()
                        ? gate.answer(call, path, user -> CompletableFuture.completedFuture(page.get()))
                        : CompletableFuture.completedFuture(page.get()));
    }

    /** The policy comes before the gate, so that no password is checked on a connection that must not carry one. */
    private Function<Call, CompletableFuture<Page>> guarded(
            Content content, Function<Call, CompletableFuture<Page>> page) {
        return call -> policy.allows(call.protection(), content)
                ? page.apply(call)
                : CompletableFuture.completedFuture(policy.rejection());
    }

    private CompletableFuture<Page> scrape(Call call) {
        // A scraper on loopback or with HTTPS gets no less than one in plain text on another host.
        boolean isOpen = policy.showsNumbersToAll();
        boolean isStranger =
                policy.needsUser(call.protection()) && !call.headers().contains(HttpHeaderNames.AUTHORIZATION);
        if (!gate.isOpen() || !policy.allows(call.protection(), Content.NAMES) || (isOpen && isStranger)) {
            return CompletableFuture.completedFuture(metrics.withoutNames());
        }
        return gate.answer(
                        call,
                        "/metrics",
                        user -> CompletableFuture.completedFuture(
                                user.mayListAllLocks() ? metrics.page() : metrics.withoutNames()))
                .thenApply(page -> isOpen && page.status() != Page.OK ? metrics.withoutNames() : page);
    }

    private void add(Api api) {
        for (Api.Route route : api.routes()) {
            switch (route) {
                case Api.Shown shown -> {
                    Content content = shown.page().showsValues() ? Content.VALUES : Content.NAMES;
                    pages.addWaiting(shown.path(), shown.inputs(), guarded(content, call -> answer(shown, call)));
                }
                case Api.Served served ->
                    pages.add(
                            served.path(),
                            served.method(),
                            served.inputs(),
                            guarded(Content.VALUES, call -> answer(served, call)));
                case Api.Watched watched ->
                    pages.addEvents(watched.path(), watched.inputs(), (call, events) -> watch(watched, call, events));
            }
        }
    }

    private CompletableFuture<AutoCloseable> watch(Api.Watched route, Call call, HttpEvents events) {
        if (!policy.allows(call.protection(), Content.VALUES)) {
            events.end(policy.rejection());
            return CompletableFuture.completedFuture(() -> {});
        }
        EventSource source = (client, request, stream) -> {
            GenerationCheck.require(call, node.orElseThrow());
            if (request.flag(Api.Watched.REQUIRE_LEADER, true)) {
                LeaderRequirement.enforce(call, node.orElseThrow(), stream);
            }
            EventStream resumable = GenerationCheck.withCursors(stream, node.orElseThrow());
            return route.source().watch(client, request, resumable);
        };
        return gate.watch(call, events, new Api.Watched(route.path(), route.inputs(), source));
    }

    private CompletableFuture<Page> answer(Api.Shown route, Call call) {
        return gate.answer(call, route.path(), user -> {
            GenerationCheck.require(call, node.orElseThrow());
            return route.page().begin(node.orElseThrow(), user.reader(), ApiRequest.of(call, route.inputs()));
        });
    }

    private CompletableFuture<Page> answer(Api.Served route, Call call) {
        String operation = route.method() + " " + route.path();
        Function<Users.User, CompletableFuture<Page>> answer = user -> {
            if (!route.method().equals(Pages.GET) && user.rights().name().isEmpty()) {
                requireOwnPage(call);
            }
            GenerationCheck.require(call, node.orElseThrow());
            return route.resource()
                    .answer(
                            user.clientAt(call.client().host()),
                            ApiRequest.of(call, route.inputs(), node.orElseThrow()::maxValueBytesOf));
        };
        return route.mayWait() ? gate.answerLater(call, operation, answer) : gate.answer(call, operation, answer);
    }

    private void requireOwnPage(Call call) {
        if (BrowserWrites.mayBeRebound(call.headers(), hostNames)) {
            throw new ApiException(
                    403,
                    "from_browser",
                    "the cluster has no users, so a page with this host name could be another site's (DNS rebinding);"
                            + " open the console by " + ownHost
                            + " or an IP address, use HTTPS, add users, or add the name to http.allowed_hosts");
        }
    }

    private static CompletableFuture<Page> describe(Users.User user) {
        List<JsonObject> rights = user.rights().grants().stream()
                .map(grant -> new JsonObject()
                        .with("right", grant.right().name().toLowerCase(Locale.ROOT))
                        .with("prefix", grant.prefix()))
                .toList();
        return CompletableFuture.completedFuture(
                Page.json(new JsonObject().with("name", user.rights().name()).with("rights", rights)));
    }

    private static Page file(String name, String contentType) {
        try (InputStream file = Monitoring.class.getResourceAsStream(name)) {
            return new Page(Page.OK, contentType, file.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Shows this node from now on. Called once, when it has started. */
    public void show(CoordinationNode started) {
        show(started, new Users(CoordinationNodeAccess.running(started)::user));
    }

    /** @param users of the node */
    void show(CoordinationNode started, Users users) {
        if (port.isPresent()) {
            port.get().use(CoordinationNodeAccess.running(started).memory());
            started.services().get(SecurityMeter.SERVICE, SecurityMeter.class).ifPresent(port.get()::countClientsBy);
            metrics.show(started);
            probes.show(started);
            node = Optional.of(started);
            ownHost = started.clientAddress().replaceFirst(":\\d+$", "");
            hostNames.add(List.of(ownHost));
            gate.open(users);
        }
    }

    /** The methods and paths that the port answers, such as {@code GET /livez}. */
    public Set<String> routes() {
        Set<String> routes = new TreeSet<>();
        pages.paths().forEach(path -> pages.methods(path).forEach(method -> routes.add(method + " " + path)));
        return routes;
    }

    /** The addresses of the port; empty if the configuration has none. */
    public List<HostAndPort> addresses() {
        return port.map(HttpPort::addresses).orElse(List.of());
    }

    @Override
    public void close() {
        port.ifPresent(HttpPort::close);
        gate.close();
        if (metrics != null) {
            metrics.close();
        }
    }
}
