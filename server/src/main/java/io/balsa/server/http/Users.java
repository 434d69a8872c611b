package io.balsa.server.http;

import io.balsa.raft.internal.platform.pools.ThreadShortage;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.port.Credentials;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.internal.assembly.RunningNode;
import io.balsa.statemachine.internal.node.permissions.NodeUser;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Knows the users of recent requests, so that a request neither checks a password nor opens a connection each time. Credentials are checked
 * again after some seconds. Thread-safe.
 */
final class Users implements AutoCloseable {
    /** How long a login is cached. A revoked credential still loses its permissions at once, in {@link NodeUser}. */
    private static final Duration LIFE = Duration.ofSeconds(20);

    /** Watches can't take all places, even if each has another user, so renewals and operators find one. */
    private static final int MOST = Gate.MOST_WAITING + 100;

    /** Checks under way of credentials that were not valid before. The others of the {@link #MOST} places are free for known users. */
    private static final int MOST_CHECKS = 100;

    /** Those of one host. A check of a password takes long on purpose, so a host with wrong ones must not keep others waiting. */
    static final int MOST_CHECKS_OF_HOST = 8;

    private static final int MOST_KNOWN = 1_000;

    private static final Set<Right> LISTING_LOCKS = Set.of(Right.READ, Right.LOCK, Right.ADMINISTER);

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private final Function<ClientIdentity, CompletableFuture<NodeUser>> users;
    private final long lifeNanos;
    private final byte[] salt = new byte[16];
    // Guarded by this, like the entries. The oldest first.
    private final Map<Key, Entry> entries = new LinkedHashMap<>();
    // Credentials that were valid when they were last checked. Guarded by this. The oldest first.
    private final Set<Key> known = new LinkedHashSet<>();

    /** Identifies a user. It has a digest of the secret, so that this class does not keep the secret. */
    private record Key(String host, Optional<String> certificateName, String user, String secretDigest) {}

    /** A user and the clients of the cluster that act for this user. */
    static final class User {
        private final NodeUser rights;
        // Guarded by this; null until they are needed.
        private StateClient reader;
        private StateClient client;

        User(NodeUser rights) {
            this.rights = rights;
        }

        NodeUser rights() {
            return rights;
        }

        /**
         * Decides by the grants, since {@link NodeUser#require} would write a denial to the audit log at each scrape.
         */
        boolean mayListAllLocks() {
            return rights.name().isEmpty()
                    || rights.grants().stream()
                            .anyMatch(grant -> grant.prefix().isEmpty() && LISTING_LOCKS.contains(grant.right()));
        }

        /** For pages that people look at: it gives up early. */
        synchronized StateClient reader() {
            reader = reader == null ? open(READ_TIMEOUT) : reader;
            return reader;
        }

        synchronized StateClient client() {
            client = client == null ? open(REQUEST_TIMEOUT) : client;
            return client;
        }

        /** For a request that may get a lock, whose holder operators look for. */
        StateClient clientAt(String host) {
            return client().shownAs(name() + " from " + host);
        }

        private String name() {
            return rights.name().isEmpty() ? "http" : "http:" + rights.name();
        }

        private StateClient open(Duration timeout) {
            return rights.withoutSession(SessionOptions.builder()
                    .requestTimeout(timeout)
                    // The same on each node, so that a client can go on at another one.
                    .clientName(name())
                    .build());
        }

        private synchronized void close() {
            if (reader != null) {
                reader.close();
            }
            if (client != null) {
                client.close();
            }
        }
    }

    private static final class Entry {
        private final CompletableFuture<User> user = new CompletableFuture<>();
        private final long checkedNanos = System.nanoTime();
        private int requests;
        private boolean isOld;
    }

    /** @param users finds the user of a client, see {@link RunningNode#user} */
    Users(Function<ClientIdentity, CompletableFuture<NodeUser>> users) {
        this(users, LIFE);
    }

    /** @param life credentials are checked again after this time */
    Users(Function<ClientIdentity, CompletableFuture<NodeUser>> users, Duration life) {
        this.users = users;
        lifeNanos = life.toNanos();
        new SecureRandom().nextBytes(salt);
    }

    /**
     * Finds the user of a request.
     *
     * @param ended completed when the request no longer needs the user
     * @throws ApiException if too many users or checks are under way
     */
    CompletableFuture<User> of(ClientIdentity client, CompletableFuture<Void> ended) {
        Key key = keyOf(client);
        Entry entry;
        boolean isNew;
        synchronized (this) {
            leaveOld();
            isNew = !entries.containsKey(key);
            if (isNew) {
                requireRoom(key);
            }
            entry = entries.computeIfAbsent(key, missing -> new Entry());
            entry.requests++;
        }
        CompletableFuture<Void> unused = ended.thenRun(() -> leave(entry));
        if (isNew) {
            check(client, key, entry);
        }
        // A cached client may have logged in before authentication was on.
        return entry.user.thenCompose(user -> user.rights().refresh().thenApply(refreshed -> user));
    }

    private void requireRoom(Key key) {
        if ((!known.contains(key) && hasManyChecks(key.host())) || (entries.size() >= MOST && !leaveOneUnused())) {
            throw new ApiException(503, "busy", "too many users are being served; try again later");
        }
    }

    private boolean hasManyChecks(String host) {
        List<String> hosts = entries.entrySet().stream()
                .filter(other -> !other.getValue().user.isDone())
                .map(other -> other.getKey().host())
                .toList();
        return hosts.size() >= MOST_CHECKS || Collections.frequency(hosts, host) >= MOST_CHECKS_OF_HOST;
    }

    private void check(ClientIdentity client, Key key, Entry entry) {
        CompletableFuture<NodeUser> found;
        try {
            found = users.apply(client);
        } catch (RuntimeException failure) {
            found = CompletableFuture.failedFuture(failure);
        }
        CompletableFuture<NodeUser> unused = found.whenComplete((rights, failure) -> {
            if (failure == null) {
                remember(key, rights);
                entry.user.complete(new User(rights));
            } else {
                forget(key, entry, failure);
                entry.user.completeExceptionally(failure);
            }
        });
    }

    private synchronized void remember(Key key, NodeUser rights) {
        known.remove(key);
        if (!rights.name().isEmpty()) {
            known.add(key);
        }
        if (known.size() > MOST_KNOWN) {
            known.remove(known.iterator().next());
        }
    }

    private synchronized void forget(Key key, Entry failed, Throwable failure) {
        entries.remove(key, failed);
        if (!Gate.isTemporary(failure)) {
            known.remove(key);
        }
    }

    private synchronized void leave(Entry entry) {
        entry.requests--;
        if (entry.isOld && entry.requests == 0) {
            close(List.of(entry));
        }
    }

    /** Makes room for another user. Returns false if all have requests under way. */
    private boolean leaveOneUnused() {
        for (Iterator<Entry> each = entries.values().iterator(); each.hasNext(); ) {
            Entry entry = each.next();
            if (entry.requests == 0 && entry.user.isDone()) {
                each.remove();
                close(List.of(entry));
                return true;
            }
        }
        return false;
    }

    private void leaveOld() {
        List<Entry> unused = new ArrayList<>();
        long now = System.nanoTime();
        for (Iterator<Entry> each = entries.values().iterator(); each.hasNext(); ) {
            Entry entry = each.next();
            // Checks under way are counted, so they stay.
            if (now - entry.checkedNanos >= lifeNanos && entry.user.isDone()) {
                each.remove();
                entry.isOld = true;
                if (entry.requests == 0) {
                    unused.add(entry);
                }
            }
        }
        if (!unused.isEmpty()) {
            close(unused);
        }
    }

    /** On a thread of its own, since it may wait for the cluster. */
    private static void close(List<Entry> unused) {
        ThreadShortage.startThread("balsa-http-close", () -> unused.forEach(Users::close));
    }

    private Key keyOf(ClientIdentity client) {
        return new Key(
                client.host(),
                client.certificateName(),
                client.credentials().map(Credentials::user).orElse(""),
                client.credentials().map(this::digest).orElse(""));
    }

    private String digest(Credentials credentials) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(salt);
            return HexFormat.of().formatHex(digest.digest(credentials.secret().getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** Closes the clients of all users. */
    @Override
    public void close() {
        List<Entry> all;
        synchronized (this) {
            all = List.copyOf(entries.values());
            entries.clear();
        }
        all.forEach(Users::close);
    }

    private static void close(Entry entry) {
        CompletableFuture<Void> unused = entry.user.thenAccept(User::close);
    }
}
