package io.balsa.server.command.services;

import io.balsa.raft.client.RequestException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.Cursor;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.connection.ClusterCommand;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.ResumeFrom;
import io.balsa.server.command.shared.Signals;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.command.shared.WatchContact;
import io.balsa.server.json.JsonObject;
import io.balsa.server.json.ServiceJson;
import io.balsa.server.terminal.Terminal;
import io.balsa.statemachine.session.ServiceEvent;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceList;
import io.balsa.statemachine.session.ServiceListener;
import io.balsa.statemachine.session.ServiceWatch;
import io.balsa.statemachine.session.Services;
import io.balsa.statemachine.session.StateClient;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code service}: registers, removes, lists, chooses and watches service instances. */
@Command(
        name = "service",
        description = "Register, discover and watch service instances.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands(
        value = {"register", "deregister", "list", "resolve", "watch"},
        classes = {ServiceRegisterCommand.class, ServiceResolveCommand.class, ServiceCommand.Watch.class})
public final class ServiceCommand {
    @Command(name = "deregister", description = "Deregister an instance, regardless of which client registered it.")
    static void deregister(
            @Parameters(paramLabel = "NAME", description = "Service name.") String name,
            @Option(names = "--id", paramLabel = "ID", required = true, description = "Instance ID.") String id,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        boolean existed;
        try (AvailableServices available = AvailableServices.of(cluster, name)) {
            existed = available.exist()
                    ? available.deregister(name, id)
                    : cluster.request(client -> client.deregisterService(name, id));
        }
        if (!existed) {
            throw new CommandFailure(ExitCode.NOT_FOUND, "service '" + name + "' has no instance '" + id + "'");
        }
        output.print(new JsonObject().with("name", name).with("id", id), "deregistered");
    }

    @Command(name = "list", aliases = "ls", description = "List the instances of one service or of all services.")
    static void list(
            @Parameters(
                            paramLabel = "NAME",
                            arity = "0..1",
                            defaultValue = Services.ALL,
                            description = "Service name. Default: all services.")
                    String name,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        ServiceList list = list(cluster, output, name);
        Terminal terminal = Terminal.ofThisProcess();
        if (terminal.isInteractive() && !output.isJson()) {
            ServiceTable.lines(list.services(), terminal.width()).forEach(terminal::line);
        } else {
            printList(output, list);
        }
    }

    @Command(
            name = "watch",
            description = {
                "Watch one service or all services: print the current instances, then every change, until "
                        + "SIGINT or SIGTERM.",
                "A terminal shows a live table; a file or pipe gets one line per change.",
                "The watch resumes without gaps after a leader change or a cluster outage, but exits with "
                        + "code 90 if the cluster is unreachable at the start. Use --from to resume an earlier watch."
            })
    static final class Watch extends ClusterCommand {
        @Parameters(
                paramLabel = "NAME",
                arity = "0..1",
                defaultValue = Services.ALL,
                description = "Service name. Default: all services.")
        private String name;

        @Option(
                names = "--from",
                paramLabel = "INDEX",
                converter = ResumeFrom.Converter.class,
                description =
                        "Print only the changes after this index. Pass the last cursor of the JSON output, which also detects a cluster that has lost its data, or its resumeFrom, or the"
                                + " last printed index minus one. One index can have several changes, so some may repeat; none "
                                + "is lost.")
        private ResumeFrom from;

        /** Null if the command prints lines, not a table. */
        private LiveServices live;

        @SuppressWarnings("try") // the resources are only used by being open
        @Override
        public Integer call() throws InterruptedException {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            output.stopWatchBy(() -> ended.complete(null));
            Terminal terminal = Terminal.ofThisProcess();
            if (terminal.isInteractive() && !output.isJson() && from == null) {
                live = new LiveServices(terminal, ended);
            }
            try (Signals signals = Signals.handle(signal -> ended.complete(null));
                    AvailableServices available = AvailableServices.of(cluster, name);
                    StateClient client = cluster.withoutSession();
                    ServiceWatch watch = begin(available, client, ended)) {
                if (live != null) {
                    live.show();
                }
                ended.get();
                return ExitCode.OK.code();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof CommandFailure failure) {
                    throw failure;
                }
                throw new CommandFailure(
                        ExitCode.NOT_APPLIED, "the watch ended: " + e.getCause().getMessage(), e);
            }
        }

        private ServiceWatch begin(AvailableServices available, StateClient client, CompletableFuture<Void> ended) {
            Printer printer = new Printer(output, client, ended);
            ServiceListener listener = live == null ? printer : live;
            if (available.exist() && !available.haveOthers()) {
                if (from != null) {
                    throw new CommandFailure(
                            ExitCode.USAGE,
                            "--from: " + (name.isEmpty() ? "the services need" : "service '" + name + "' needs")
                                    + " no quorum, so there is no common index of changes; leave --from out: the watch then begins with"
                                    + " all instances");
                }
                return available.watch(name, listener);
            }
            if (available.exist()) {
                output.note("services with the strategy ap are left out; watch each of them by its name");
            }
            // The watch waits for the cluster as long as it takes. A wrong address must end the command instead.
            Cluster.explained(() -> client.services(name, ReadConsistency.LINEARIZABLE));
            OptionalLong after = from == null ? OptionalLong.empty() : from.indexFor(client, output);
            printer.explainLists(after.isPresent());
            new WatchContact(
                            () -> client.servicePageAsync(name, Optional.empty(), 1, ReadConsistency.LINEARIZABLE),
                            live == null ? WatchContact.notesTo(output) : live::setContact)
                    .checkUntil(ended);
            return after.isEmpty()
                    ? client.watchServices(name, listener)
                    : client.watchServicesFrom(name, after.getAsLong(), listener);
        }
    }

    /** Prints the events of a watch. */
    private static final class Printer implements ServiceListener {
        private final Output output;
        private final StateClient client;
        private final CompletableFuture<Void> ended;

        // Set before the watch begins, and then owned by it.
        private boolean explainsLists;
        private boolean hasBegun;

        Printer(Output output, StateClient client, CompletableFuture<Void> ended) {
            this.output = output;
            this.client = client;
            this.ended = ended;
        }

        /** For a watch of the log, which lists the instances again only after a gap. */
        void explainLists(boolean resumes) {
            explainsLists = true;
            hasBegun = resumes;
        }

        @Override
        public void onList(ServiceList list) {
            if (explainsLists && hasBegun) {
                output.note("the cluster was set up again, or no longer has all changes since the last one, so all"
                        + " instances follow again");
            }
            hasBegun = true;
            orEnd(() -> output.print(json(list), ServiceTable.lines(list.services())));
        }

        private Map<String, Object> json(ServiceList list) {
            return new JsonObject()
                    .with("event", "list")
                    .with("index", list.index())
                    .withAll(resumeFrom(list.index()))
                    .with(
                            "services",
                            list.services().stream().map(ServiceJson::of).toList());
        }

        private Map<String, Object> resumeFrom(long index) {
            return new JsonObject()
                    .with("resumeFrom", index)
                    .with("cursor", Cursor.of(index, client.generation()).toString());
        }

        @Override
        public void onEvent(ServiceEvent event) {
            orEnd(() -> print(event));
        }

        /** Ends the command, and with it the watch, if the output can't be written. */
        private void orEnd(Runnable print) {
            try {
                print.run();
            } catch (CommandFailure e) {
                ended.completeExceptionally(e);
            }
        }

        private void print(ServiceEvent event) {
            ServiceInstance instance = event.service().instance();
            Map<String, Object> json = new JsonObject()
                    .with("event", event.kind().name().toLowerCase(Locale.ROOT))
                    .with("index", event.index());
            // The same log entry may have more changes.
            json.putAll(resumeFrom(event.index() - 1));
            json.putAll(ServiceJson.of(event.service()));
            output.print(
                    json,
                    String.format(
                            Locale.ROOT,
                            "%s %s %s at %s:%d, index %d",
                            event.kind().name().toLowerCase(Locale.ROOT),
                            instance.name(),
                            instance.id(),
                            instance.address(),
                            instance.port(),
                            event.index()));
        }

        @Override
        public void onEnd(RequestException cause) {
            ended.completeExceptionally(cause);
        }
    }

    private ServiceCommand() {}

    /** The instances of a service, or of all services. */
    static ServiceList list(Cluster cluster, Output output, String name) {
        try (AvailableServices available = AvailableServices.of(cluster, name)) {
            return available.list(
                    name, () -> cluster.read(output, client -> client.services(name, ReadConsistency.LINEARIZABLE)));
        }
    }

    private static void printList(Output output, ServiceList list) {
        Map<String, Object> json = new JsonObject()
                .with("index", list.index())
                .with("services", list.services().stream().map(ServiceJson::of).toList());
        output.print(json, ServiceTable.lines(list.services()));
    }
}
