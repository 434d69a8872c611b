package io.balsa.server.command.locks;

import io.balsa.raft.client.RequestException;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.connection.ClusterCommand;
import io.balsa.server.command.shared.DurationConverter;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Signals;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.json.LockJson;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.Session;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lock}: runs commands under locks, and acquires, releases, shows and lists them. */
@Command(
        name = "lock",
        description = "Acquire, release and inspect distributed locks, or run a command under one.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands(
        value = {"run", "acquire", "release", "show", "list"},
        classes = {LockRunCommand.class, LockCommand.Acquire.class, LockShowCommand.class, LockListCommand.class})
public final class LockCommand {
    @Command(
            name = "acquire",
            description = {
                "Acquire a lock and exit, leaving it held until it is released or its TTL expires.",
                "Prints the fencing token and the lease ID for `lock release`. The lease is not renewed. "
                        + "SIGINT or SIGTERM cancels the wait and leaves no waiter behind."
            })
    static final class Acquire extends ClusterCommand {
        @Parameters(paramLabel = "NAME", description = "Lock name.")
        private String name;

        @Option(
                names = "--ttl",
                paramLabel = "DURATION",
                required = true,
                description = "Time to live: the cluster releases the lock after this time.")
        private Duration givenTtl;

        @Mixin
        private AcquireOptions options;

        @SuppressWarnings("try") // the resources are only used by being open
        @Override
        public Integer call() {
            Duration ttl = Cluster.ttl(givenTtl);
            StoppableWait wait = new StoppableWait();
            try (Signals signals = Signals.handle(wait::stop);
                    Session session = cluster.connect(sessionTtl(ttl))) {
                Optional<LockGrant> grant = acquire(session, ttl, wait);
                Optional<Signals.Signal> signal = wait.end();
                if (signal.isPresent()) {
                    return signal.get().exitCode();
                }
                print(grant.orElseThrow(() -> options.notAcquired(name)));
                // Only after the lease was printed. Without it the lock can't be released, so it must end with the
                // session.
                session.detach();
                return ExitCode.OK.code();
            } catch (RequestException e) {
                return wait.end().map(Signals.Signal::exitCode).orElseThrow(() -> e);
            }
        }

        /**
         * A lock ends with its session. The last keep-alive of the session may be a third of its TTL older than the grant, so
         * twice the TTL of the lock is enough, if the cluster accepts that much.
         */
        private static Duration sessionTtl(Duration ttl) {
            Duration twice = ttl.multipliedBy(2);
            return twice.compareTo(DurationConverter.LONGEST) < 0 ? twice : DurationConverter.LONGEST;
        }

        /** Empty if the lock was not free, or a signal came. */
        private Optional<LockGrant> acquire(Session session, Duration ttl, StoppableWait wait) {
            try {
                Optional<LockGrant> grant = session.locks().acquire(name, ttl, options.waitTime());
                boolean sessionMayEndFirst = ttl.multipliedBy(2).compareTo(DurationConverter.LONGEST) > 0;
                // A renewal also keeps the session alive, and this is the last chance for it.
                return sessionMayEndFirst
                        ? grant.flatMap(granted -> session.locks().renew(granted.id(), ttl))
                        : grant;
            } catch (RequestException e) {
                if (wait.end().isEmpty()) {
                    throw e;
                }
                // The session must be closed without the interrupt, or this process stays in the queue of the lock.
                return Optional.empty();
            }
        }

        private void print(LockGrant grant) {
            // The user has typed the name, and `lock release` needs all of it.
            output.printExactly(LockJson.of(grant), List.of("token " + grant.token(), "lease " + grant.id()));
        }
    }

    @Command(name = "release", description = "Release a lock that was taken with `lock acquire`.")
    static void release(
            @Parameters(paramLabel = "LEASE", description = "Lease ID printed by `lock acquire`.") String lease,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        LockId id = CommandFailure.unlessWrong("", () -> LockId.parse(lease));
        try (Session session = cluster.connect()) {
            if (!session.locks().release(id)) {
                throw new CommandFailure(
                        ExitCode.NOT_FOUND, "'" + id.name() + "' is not held by this lease, or not any more");
            }
            output.print(Map.of("name", id.name()), "released");
        }
    }

    private LockCommand() {}
}
