package io.balsa.server.command.services;

import io.balsa.cap.map.registry.RegistryOptions;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.balance.HealthCheckConfig;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.ClusterCommand;
import io.balsa.server.command.shared.Signals;
import io.balsa.server.json.JsonObject;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionListener;
import io.balsa.statemachine.session.SessionState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code service register}: keeps a service instance registered while the command runs, or for a limited time. */
@Command(
        name = "register",
        description = {
            "Register an instance and keep it registered until SIGINT or SIGTERM, then deregister it.",
            "If the session is lost, the command opens a new one and registers again."
        })
final class ServiceRegisterCommand extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = "Service name.")
    private String name;

    @Option(names = "--id", paramLabel = "ID", required = true, description = "Instance ID, unique within the service.")
    private String id;

    @Option(
            names = "--address",
            paramLabel = "HOST",
            required = true,
            description = "Host name or IP address of the instance.")
    private String address;

    @Option(names = "--port", paramLabel = "PORT", required = true, description = "Port of the instance.")
    private int port;

    @Option(names = "--meta", paramLabel = "KEY=VALUE", description = "Metadata for clients. Repeatable.")
    private Map<String, String> metadata = new LinkedHashMap<>();

    @Option(
            names = "--version",
            paramLabel = "VERSION",
            defaultValue = "",
            description = "Software version of the instance.")
    private String version;

    @Option(
            names = "--check",
            paramLabel = "CHECK",
            description = "Health check that the cluster runs: tcp, or http path=/health. Both accept interval=10s, "
                    + "timeout=2s and threshold=3. Default: none.")
    private String check;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            defaultValue = "15s",
            description = "Time to live: the instance expires after this time without a keep-alive. Default: "
                    + "${DEFAULT-VALUE}.")
    private Duration ttl;

    @Option(names = "--detach", description = "Exit immediately and leave the instance registered until --ttl expires.")
    private boolean detach;

    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    @SuppressWarnings("try") // the resources are only used by being open
    @Override
    public Integer call() {
        ServiceInstance instance = instance();
        try (AvailableServices available = AvailableServices.of(cluster, name)) {
            if (available.exist()) {
                return registerWithoutQuorum(available, instance);
            }
        }
        if (detach) {
            try (Session session = cluster.connectWithTtl(ttl)) {
                register(session, instance);
                session.detach();
                return ExitCode.OK.code();
            }
        }
        try (Signals signals = Signals.handle(signal -> stopped.complete(null));
                Session session = cluster.connectWithTtl(ttl)) {
            register(session, instance);
            session.addListener(new SessionListener() {
                @Override
                public void onStateChanged(SessionState state) {
                    tellOfLoss(state);
                }

                @Override
                public void onServiceTaken(ServiceInstance taken, long otherSession) {
                    output.note("not registered now: session " + otherSession
                            + " has registered the same --id; this instance"
                            + " returns when that one is gone; give each process its own --id");
                }
            });
            stopped.join();
            return ExitCode.OK.code();
        }
    }

    @SuppressWarnings("try") // the resources are only used by being open
    private int registerWithoutQuorum(AvailableServices available, ServiceInstance instance) {
        if (detach) {
            throw unavailable(
                    "--detach",
                    "lives only while this command sends heartbeats; let the command run in the background");
        }
        if (check != null) {
            throw unavailable(
                    "--check", "has no health checks by the cluster; end this command when the instance fails");
        }
        try {
            RegistryOptions.requireTtl(ttl);
        } catch (IllegalArgumentException wrong) {
            throw new CommandFailure(ExitCode.USAGE, "--ttl: " + wrong.getMessage(), wrong);
        }
        try (Signals signals = Signals.handle(signal -> stopped.complete(null));
                ServiceDiscovery discovery = available.discovery(ttl)) {
            discovery.register(instance);
            output.print(new JsonObject().with("name", name).with("id", id), "registered");
            stopped.join();
            return ExitCode.OK.code();
        }
    }

    private CommandFailure unavailable(String option, String reason) {
        return new CommandFailure(
                ExitCode.USAGE,
                option + ": an instance of service '" + name + "', which has the strategy ap, " + reason
                        + ", or set cap.services." + name + " to cp in the configuration of all nodes");
    }

    private void tellOfLoss(SessionState state) {
        if (state == SessionState.LOST) {
            output.note(
                    "not registered now: the session is lost; the instance is registered again as soon as the cluster"
                            + " answers");
        }
    }

    private void register(Session session, ServiceInstance instance) {
        long index = session.services().register(instance);
        output.print(
                new JsonObject().with("name", name).with("id", id).with("registrationIndex", index),
                "registered at index " + index);
    }

    private ServiceInstance instance() {
        ServiceInstance instance = CommandFailure.unlessWrong(
                "--port: ",
                () -> new ServiceInstance(name, id, address, port, metadata, version, ServiceStatus.HEALTHY));
        if (check == null) {
            return instance;
        }
        Map<String, String> checked = new LinkedHashMap<>(metadata);
        checked.put(HealthCheckConfig.METADATA_KEY, check);
        return CommandFailure.unlessWrong("--check: ", () -> {
            ServiceInstance asking = instance.withMetadata(checked);
            // The cluster chooses what the text leaves out, so the text is stored as it was typed.
            HealthCheckConfig.of(asking, HealthCheckConfig.defaults());
            return asking;
        });
    }
}
