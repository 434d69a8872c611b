package io.balsa.statemachine.internal.node.permissions;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRefusedException;
import io.balsa.raft.port.Credentials;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.internal.access.AccessRules;
import io.balsa.statemachine.internal.access.UserRights;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Checks requests against the prepared users, and logs those that would be denied once authentication is on. It delays
 * and rejects none.
 *
 * <p>It also has {@link Logins} verify the password of each connected client in advance. Otherwise all clients would
 * wait for their slow hashes at the moment when authentication is turned on, and the last ones could lose their locks.
 * Thread-safe.
 */
final class AccessDryRun {
    private static final Log LOG = Log.of(AccessDryRun.class);

    /** A warning is repeated after this time, or after a change of the prepared users. */
    static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The most warnings per interval. */
    static final int MAX_WARNINGS = 100;

    private static final Pattern CONTROL_CHARACTER = Pattern.compile("\\p{Cc}");

    private final Logins logins;
    private final LongSupplier nanoTime;
    private final Consumer<String> warnings;

    // These three describe the current interval, and are guarded by this.
    private final Set<List<String>> warned = new HashSet<>();
    private AccessRules warnedBy = AccessRules.OPEN;
    private long sinceNanos;

    AccessDryRun(Logins logins) {
        this(logins, System::nanoTime, line -> LOG.warn("{}", line));
    }

    AccessDryRun(Logins logins, LongSupplier nanoTime, Consumer<String> warnings) {
        this.warnings = warnings;
        this.logins = logins;
        this.nanoTime = nanoTime;
    }

    Client of(ClientIdentity identity) {
        return new Client(identity);
    }

    /** The dry run of one client. */
    final class Client {
        private final ClientIdentity identity;

        // Guarded by this. The login is by these rules, and fails only if the node had too many passwords to check.
        private AccessRules rules = AccessRules.OPEN;
        private CompletableFuture<UserRights> login = CompletableFuture.completedFuture(UserRights.UNCHECKED);

        /** The operations of which a request waits to be checked when the login ends. Guarded by this. */
        private final Set<String> deferred = new HashSet<>();

        private Client(ClientIdentity identity) {
            this.identity = identity;
        }

        /**
         * Warns if the prepared users would not allow a request. Does not wait.
         *
         * @return the client's prepared user; {@link UserRights#UNCHECKED} while its password is being verified
         */
        UserRights check(Demand demand, AccessRules prepared) {
            if (identity.isMember()) {
                return UserRights.EVERYTHING;
            }
            CompletableFuture<UserRights> current = logIn(demand, prepared);
            if (!current.isDone() || current.isCompletedExceptionally()) {
                return UserRights.UNCHECKED;
            }
            UserRights rights = current.join();
            warnIfDenied(demand, rights, prepared);
            return rights;
        }

        /**
         * One request per operation is checked when the login ends, since a client may send it only once, as for a
         * watch.
         */
        private synchronized CompletableFuture<UserRights> logIn(Demand demand, AccessRules prepared) {
            if (login.isDone() && (rules != prepared || login.isCompletedExceptionally())) {
                rules = prepared;
                login = logins.preparedRightsOf(identity, prepared).exceptionally(Client::rejected);
                deferred.clear();
            }
            if (!login.isDone() && deferred.add(demand.operation())) {
                AccessRules ofLogin = rules;
                CompletableFuture<Void> unused = login.thenAccept(rights -> warnIfDenied(demand, rights, ofLogin));
            }
            return login;
        }

        private static UserRights rejected(Throwable failure) {
            Throwable cause = Futures.unwrap(failure);
            if (cause instanceof ClientRefusedException rejection && rejection.tryAgain()) {
                throw rejection;
            }
            return UserRights.unproven(String.valueOf(cause.getMessage()));
        }

        private void warnIfDenied(Demand demand, UserRights rights, AccessRules prepared) {
            if (rights.allow(demand)) {
                return;
            }
            String name = identity.credentials()
                    .map(Credentials::user)
                    .or(identity::certificateName)
                    .orElse(rights.user());
            // A client that is no user gets one line, and a user one per operation, whatever names it uses.
            String operation =
                    rights.user().isEmpty() ? "" : rights.deniedIn(demand).operation();
            warn(
                    List.of(identity.host(), name, rights.user(), operation),
                    prepared,
                    () -> "'" + demand.operation() + "' of the client at " + identity.host()
                            + (name.isEmpty() ? "" : " (" + name + ")")
                            + " would be denied once authentication is on: " + rights.refusalOf(demand));
        }
    }

    private synchronized void warn(List<String> subject, AccessRules prepared, Supplier<String> text) {
        long now = nanoTime.getAsLong();
        if (prepared != warnedBy || now - sinceNanos >= INTERVAL_NANOS) {
            warned.clear();
            warnedBy = prepared;
            sinceNanos = now;
        }
        if (warned.size() < MAX_WARNINGS && warned.add(subject)) {
            // Clients choose the names, which must not break the line.
            warnings.accept(CONTROL_CHARACTER.matcher(text.get()).replaceAll("?"));
        }
    }
}
