package io.balsa.statemachine.internal.node.permissions;

import com.google.protobuf.ByteString;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.platform.pools.QueuingPool;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRefusedException;
import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.raft.port.Credentials;
import io.balsa.statemachine.internal.access.AccessRules;
import io.balsa.statemachine.internal.access.Secrets;
import io.balsa.statemachine.internal.access.UserRights;
import io.balsa.statemachine.internal.proto.PasswordHash;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Proves which user a client is.
 *
 * <p>A password is checked on a thread of its own, since its hash is slow on purpose. The result is remembered under a hash with a random
 * key of this process, so that further connections of the same user cost nothing. Thread-safe.
 */
public final class Logins implements AutoCloseable {
    /** More passwords than this would wait for longer than clients do. */
    static final int MAX_WAITING = 64;

    static final int MAX_FINGERPRINTS = 10_000;
    private static final int KEY_BYTES = 32;
    private static final String ALGORITHM = "HmacSHA256";

    /** The same for an unknown user and a wrong password, so that names can't be guessed. */
    private static final String WRONG_PASSWORD = "the user or the password is wrong";

    private static final String NO_USERS = "the cluster has no users yet, so it admits only clients with a certificate;"
            + " use one (balsa key client), or let a holder of the key or of a certificate create a user"
            + " (balsa user add)";

    private static final String ONLY_PREPARED =
            "the cluster's users are only prepared, so it admits only clients with a"
                    + " certificate; use one (balsa key client) until authentication is on";

    private static final UserRights NAMES_NO_USER =
            UserRights.unproven("it sends no password, token or certificate of a user; give it one, and restart it");

    private static final PasswordHash OF_NO_USER = Secrets.hashOfNoPassword();

    private final BiPredicate<PasswordHash, String> slowCheck;
    private final SecretKeySpec key;
    // Separate, so that guesses evict no right password.
    private final Fingerprints right = new Fingerprints();
    private final Fingerprints wrong = new Fingerprints();

    private final ThreadPoolExecutor hashing;
    private final AtomicLong hashes = new AtomicLong();

    /** Evicts the least recently used. */
    private static final class Fingerprints {
        private final Map<ByteString, Boolean> known = new LinkedHashMap<>(16, 0.75f, true);

        synchronized boolean contains(ByteString fingerprint) {
            return known.get(fingerprint) != null;
        }

        synchronized void add(ByteString fingerprint) {
            known.put(fingerprint, true);
            if (known.size() > MAX_FINGERPRINTS) {
                known.remove(known.keySet().iterator().next());
            }
        }
    }

    public Logins(NodeId node) {
        this(node, Logins::matches);
    }

    Logins(NodeId node, BiPredicate<PasswordHash, String> slowCheck) {
        this.slowCheck = slowCheck;
        byte[] random = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(random);
        this.key = new SecretKeySpec(random, ALGORITHM);
        this.hashing = new QueuingPool(
                1,
                Duration.ofSeconds(10),
                new ArrayBlockingQueue<>(MAX_WAITING),
                DaemonThreads.named(node + "-logins"));
    }

    /**
     * Finds the rights of a client.
     *
     * @return rights that allow nothing if it names no user. Fails with {@link ClientRefusedException} if its
     *     credentials are wrong, or can't be checked now
     */
    CompletableFuture<UserRights> rightsOf(ClientIdentity client, AccessRules rules) {
        if (client.isMember()) {
            return CompletableFuture.completedFuture(UserRights.EVERYTHING);
        }
        if (rules.isOpen()) {
            return client.needsUser()
                    ? refused(rules.prepared().isPresent() ? ONLY_PREPARED : NO_USERS, false)
                    : CompletableFuture.completedFuture(UserRights.UNCHECKED);
        }
        return prove(client, rules, false);
    }

    /** Like {@link #rightsOf}, for the time when the prepared users count. The client is no member. */
    CompletableFuture<UserRights> preparedRightsOf(ClientIdentity client, AccessRules prepared) {
        return prove(client, prepared, true);
    }

    private CompletableFuture<UserRights> prove(ClientIdentity client, AccessRules rules, boolean arePrepared) {
        if (client.credentials().isPresent()) {
            Credentials credentials = client.credentials().get();
            return credentials.user().isEmpty()
                    ? rules.ofToken(credentials.secret())
                            .map(CompletableFuture::completedFuture)
                            .orElseGet(() -> refused("the token is wrong, was removed, or has expired", false))
                    : byPassword(credentials, rules);
        }
        return CompletableFuture.completedFuture(client.certificateName()
                .map(name -> rules.ofCertificate(name).orElseGet(() -> withoutUser(name, rules, arePrepared)))
                .orElse(arePrepared ? NAMES_NO_USER : UserRights.NOTHING));
    }

    /** The CA has signed the name, so its holder may learn whether there is such a user. */
    private static UserRights withoutUser(String certificateName, AccessRules rules, boolean arePrepared) {
        String cause = rules.ofUser(certificateName).isPresent()
                ? "the user of that name was added without --certificate; send its password or a token, or let an"
                        + " administrator remove the user and run: "
                : "there is no user of that name; an administrator can run: ";
        return UserRights.unproven("the client's certificate has the name '" + certificateName + "', but " + cause
                + "balsa user add " + UserRights.inShell(certificateName) + " --certificate --role ROLE"
                + (arePrepared ? " --prepare" : ""));
    }

    private CompletableFuture<UserRights> byPassword(Credentials credentials, AccessRules rules) {
        Optional<PasswordHash> stored = rules.passwordOf(credentials.user());
        // An unknown user takes the same time.
        PasswordHash hash = stored.orElse(OF_NO_USER);
        ByteString fingerprint = fingerprint(credentials, hash);
        if (right.contains(fingerprint)) {
            return CompletableFuture.completedFuture(
                    rules.ofUser(credentials.user()).orElseThrow());
        }
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        // Known by now, if the client left an earlier connection because its check took too long.
                        boolean matches = right.contains(fingerprint)
                                || (!wrong.contains(fingerprint) && checkSlowly(hash, credentials.secret()));
                        if (!matches || stored.isEmpty()) {
                            wrong.add(fingerprint);
                            throw new ClientRefusedException(WRONG_PASSWORD);
                        }
                        right.add(fingerprint);
                        return rules.ofUser(credentials.user()).orElseThrow();
                    },
                    hashing);
        } catch (RejectedExecutionException full) {
            return refused("this node has " + MAX_WAITING + " other passwords to check", true);
        }
    }

    private boolean checkSlowly(PasswordHash hash, String password) {
        hashes.incrementAndGet();
        return slowCheck.test(hash, password);
    }

    /** How many passwords this node has hashed. */
    long hashes() {
        return hashes.get();
    }

    private static boolean matches(PasswordHash hash, String password) {
        try {
            return Secrets.matches(hash, password);
        } catch (IllegalArgumentException rejected) {
            throw new ClientRefusedException(rejected.getMessage());
        }
    }

    /** Also covers the stored hash, so a former password is not proven any more. */
    private ByteString fingerprint(Credentials credentials, PasswordHash stored) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            // Unknown users share one hash, and must not be recognizable by sharing a result.
            mac.update(mac.doFinal(credentials.user().getBytes(StandardCharsets.UTF_8)));
            mac.update(stored.getSalt().toByteArray());
            mac.update(stored.getHash().toByteArray());
            return ByteString.copyFrom(mac.doFinal(credentials.secret().getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }

    private static CompletableFuture<UserRights> refused(String reason, boolean tryAgain) {
        return CompletableFuture.failedFuture(new ClientRefusedException(reason, tryAgain));
    }

    @Override
    public void close() {
        hashing.shutdownNow();
    }
}
