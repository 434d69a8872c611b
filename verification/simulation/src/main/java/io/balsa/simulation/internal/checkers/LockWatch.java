package io.balsa.simulation.internal.checkers;

import io.balsa.simulation.ClientProcess;
import io.balsa.simulation.WorkloadContext;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.LockMode;
import io.balsa.statemachine.session.LockRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Knows which client believes that it holds a lock. A writer must never hold a lock together with another client, and
 * there must never be more holders than permits.
 *
 * <p>It also simulates the resources that the locks protect. These registers accept a write only with a token that is
 * not older than that of any earlier access, and a read only with one that is not older than that of the last write.
 */
public final class LockWatch {
    /**
     * The belief of a client that it holds a lock. It ends by release, by the time on the client's clock, and with the
     * session.
     */
    public static final class Belief {
        private final ClientProcess process;
        private final BooleanSupplier isInSession;
        private final LockRequest request;
        private final LockId lock;
        private final long token;
        private LockGrant grant;
        private boolean ended;

        private Belief(ClientProcess process, BooleanSupplier isInSession, LockRequest request, LockGrant grant) {
            this.process = process;
            this.isInSession = isInSession;
            this.request = request;
            this.lock = grant.id();
            this.token = grant.token();
            this.grant = grant;
        }

        public void renewed(LockGrant newGrant) {
            grant = newGrant;
        }

        public void end() {
            ended = true;
        }

        private boolean isExclusive() {
            return request.mode() == LockMode.EXCLUSIVE;
        }

        /**
         * Whether the client has ended the belief. A belief that has ended by time or with its session could return
         * through a bug.
         */
        private boolean isGivenUp() {
            return ended || process.isGone();
        }

        public boolean isHeld() {
            return !isGivenUp() && !grant.remaining(process).isZero() && isInSession.getAsBoolean();
        }

        @Override
        public String toString() {
            return process.name() + " " + request.mode() + " with token " + token;
        }
    }

    /** The resource that a lock protects. It remembers the tokens of earlier accesses. */
    private static final class Register {
        private long lastWrite;
        private long lastAccess;
    }

    private final WorkloadContext context;
    private final LockQueues queues;
    private final Map<String, List<Belief>> beliefs = new TreeMap<>();
    private final Map<String, Set<Long>> tokens = new HashMap<>();
    private final Map<String, Set<Long>> exclusiveTokens = new HashMap<>();
    private final Map<String, Register> registers = new HashMap<>();
    private long refused;

    /** @param queues the holders of each lock according to the log */
    public LockWatch(WorkloadContext context, LockQueues queues) {
        this.context = context;
        this.queues = queues;
    }

    /** How many accesses were refused because of an old token. */
    public long refused() {
        return refused;
    }

    /**
     * Called when a client was told that it holds a lock.
     *
     * @param isInSession whether the client believes that the session of the lock lasts
     */
    public Belief granted(ClientProcess process, BooleanSupplier isInSession, LockRequest request, LockGrant grant) {
        String lock = grant.name();
        Belief belief = new Belief(process, isInSession, request, grant);
        checkToken(lock, belief);
        beliefs.computeIfAbsent(lock, name -> new ArrayList<>()).add(belief);
        checkBeliefs();
        return belief;
    }

    /**
     * Checks that all clients that believe to hold a lock may hold it together, and do hold it according to the log.
     */
    public void checkBeliefs() {
        beliefs.forEach((lock, all) -> {
            all.removeIf(Belief::isGivenUp);
            List<Belief> holders = all.stream().filter(Belief::isHeld).toList();
            context.require(
                    getOn(holders),
                    "lock-exclusion",
                    () -> String.format(Locale.ROOT, "%s is held by %s", lock, holders));
            for (Belief holder : holders) {
                context.require(
                        queues.isHeld(holder.lock),
                        "lock-belief",
                        () -> String.format(
                                Locale.ROOT,
                                "%s believes that it holds %s, but according to the log it does not",
                                holder,
                                lock));
            }
        });
    }

    /** Checks that a writer has a token of its own. Clients that share a lock may share a token. */
    private void checkToken(String lock, Belief belief) {
        Set<Long> all = tokens.computeIfAbsent(lock, name -> new HashSet<>());
        Set<Long> exclusive = exclusiveTokens.computeIfAbsent(lock, name -> new HashSet<>());
        boolean isNew = belief.isExclusive()
                ? all.add(belief.token) && exclusive.add(belief.token)
                : !exclusive.contains(belief.token);
        all.add(belief.token);
        context.require(
                isNew,
                "token-unique",
                () -> String.format(
                        Locale.ROOT, "token %d of %s was given twice, now to %s", belief.token, lock, belief));
    }

    private static boolean getOn(List<Belief> holders) {
        return holders.size() < 2
                || switch (holders.get(0).request.mode()) {
                    case EXCLUSIVE -> false;
                    case SHARED -> holders.stream().noneMatch(Belief::isExclusive);
                    case PERMITS ->
                        holders.stream()
                                        .mapToInt(holder -> holder.request.permits())
                                        .sum()
                                <= holders.get(0).request.capacity();
                };
    }

    /**
     * Called when a client's access reaches the protected resource: a read if the client shares the lock, otherwise a
     * write.
     */
    public void access(String lock, Belief belief) {
        Register register = registers.computeIfAbsent(lock, name -> new Register());
        long last = belief.isExclusive() ? register.lastAccess : register.lastWrite;
        if (belief.token >= last) {
            register.lastAccess = Math.max(belief.token, register.lastAccess);
            if (belief.isExclusive()) {
                register.lastWrite = belief.token;
            }
            return;
        }
        refused++;
        context.require(
                !belief.isHeld(),
                "fencing",
                () -> String.format(
                        Locale.ROOT, "%s holds %s, but an access with token %d came before", belief, lock, last));
    }
}
