package io.balsa.server.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.GroupMetrics;
import io.balsa.raft.GroupSetup;
import io.balsa.raft.RaftGroups;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.system.DiskSpaceMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/** An application with many groups in this JVM, which serves their metrics and those of its heap and disk. */
public final class MeteredHost implements AutoCloseable {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics collections = new JvmGcMetrics();
    private final RaftGroups groups;
    private final HttpServer http;

    public MeteredHost(RaftGroups.Builder builder, Consumer<GroupSetup> setup, File disk, int httpPort)
            throws IOException {
        collections.bindTo(registry);
        new DiskSpaceMetrics(disk).bindTo(registry);
        groups = builder.eachGroup(
                        setup.andThen(group -> group.onStart(replica -> new GroupMetrics(replica).bindTo(registry))))
                .open();
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), httpPort), 0);
        http.createContext("/metrics", exchange -> {
            try (exchange) {
                byte[] page = registry.scrape().getBytes(UTF_8);
                exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4");
                exchange.sendResponseHeaders(200, page.length);
                exchange.getResponseBody().write(page);
            }
        });
        http.start();
    }

    public RaftGroups groups() {
        return groups;
    }

    @Override
    public void close() {
        http.stop(0);
        groups.close();
        collections.close();
        registry.close();
    }
}
