package io.balsa.raft.internal.group.agreement;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.group.layer.Execution;
import io.balsa.raft.internal.state.hosted.Divergence;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What this member's commands have done, and whether the markers of the leaders say the same. Nothing of it is stored:
 * that would bar the former build, and a replay finds each contradiction again. Thread-safe.
 *
 * <p>A contradiction lasts until the leader's snapshot has replaced the state. The member then stays <em>suspect</em>
 * until a seal confirms commands that it ran itself. Otherwise it could win an election with the same fault, and
 * overwrite the correct members.
 */
final class Ledger {
    /** A leader of an earlier version writes no receipts. */
    private static final int MAX_UNCONFIRMED = 1 << 15;

    private static final int MAX_NAMES = 8;

    private record Ran(long index, String command, byte outcome, boolean isUnreadable) {}

    /** The last seal, or the snapshot of the start, which may have been cut at one. */
    private static final class Seal {
        final long index;
        final long changedIndex;

        /** Null until they are computed. */
        Map<String, Long> checksums;

        Seal(long index, long changedIndex) {
            this.index = index;
            this.changedIndex = changedIndex;
        }
    }

    private final Log logger = Log.ofReplica(Ledger.class);
    private final Agreement.Settings settings;

    /** Null unless this is {@link #forReplay}. */
    private final Ledger original;

    private final Deque<Ran> unconfirmed = new ArrayDeque<>();

    // The candidates for the cause, if a seal differs.
    private final Set<String> ranSinceSeal = new TreeSet<>();
    private final Set<String> ranBeforeSeal = new TreeSet<>();
    private final Set<String> withOtherResults = new TreeSet<>();

    private Seal seal = new Seal(0, 0);

    /** The end of the log at the start. */
    private long startIndex;

    /** The last entry that may have changed the state. */
    private long changedIndex;

    /** The last seal whose checksums are in the log. */
    private long sealedIndex;

    /** The leader's snapshot that has last replaced the state of this suspect member. */
    private long repairedIndex;

    private boolean leads;
    private boolean hasAccepted;
    private Optional<Divergence> suspicion = Optional.empty();
    private String lastFact = "";

    private volatile boolean hasUnconfirmed;
    private volatile int unreadable;
    private volatile long contradictedIndex;
    private volatile long awaitedSealIndex;

    /** The suspicion, except while the state is still exactly the leader's snapshot. */
    private volatile Optional<Divergence> divergence = Optional.empty();

    private volatile Runnable onChange = () -> {};
    private volatile Runnable onRepaired = () -> {};

    Ledger(Agreement.Settings settings) {
        this(settings, null);
    }

    private Ledger(Agreement.Settings settings, Ledger original) {
        this.settings = settings;
        this.original = original;
    }

    /** A ledger for the commands that an undo runs again. It reports to this one if they contradict their receipts. */
    Ledger forReplay() {
        return new Ledger(settings, this);
    }

    /** Compares the replayed commands that have no receipt yet with their first run. */
    void endReplay(long index) {
        original.nextReceipt(2 * MAX_UNCONFIRMED).ifPresent(first -> compare(first, index));
    }

    /**
     * Sets the listeners, which must not block.
     *
     * @param changed called after each command, so it must be cheap
     * @param repaired called when a seal has confirmed a repair
     */
    void listen(Runnable changed, Runnable repaired) {
        onChange = changed;
        onRepaired = repaired;
    }

    Optional<Divergence> divergence() {
        return divergence;
    }

    /** The first marker that the state contradicts, or 0. */
    long contradictedIndex() {
        return contradictedIndex;
    }

    /** Whether a command that this build can't read has no receipt yet. */
    boolean hasUnreadable() {
        return unreadable > 0;
    }

    /**
     * The seal whose checksums a follower waits for, or 0. If no change follows it, they are the last chance to compare
     * this state, and a start from a later snapshot would miss that.
     */
    long awaitedSealIndex() {
        return awaitedSealIndex;
    }

    /** Another leader has begun. It seals again what its predecessor has not confirmed. */
    void leaderChanged() {
        awaitedSealIndex = 0;
    }

    boolean hasUnconfirmed() {
        return hasUnconfirmed;
    }

    /** Whether the state may have changed since the last checksums in the log. */
    synchronized boolean isUnsealed() {
        return changedIndex > sealedIndex;
    }

    synchronized void started(long lastIndex) {
        startIndex = lastIndex;
    }

    /** A snapshot is about to replace the state. */
    synchronized void restoring(long index) {
        unconfirmed.clear();
        hasUnconfirmed = false;
        unreadable = 0;
        contradictedIndex = 0;
        repairedIndex = index;
        awaitedSealIndex = 0;
        suspicion = suspicion.map(_ -> new Divergence(
                lastFact
                        + ". It has taken the leader's state since, and waits for a seal to confirm its later commands."
                        + " If no member can lead, start one with the former build, or restart this one",
                true,
                true));
        seal = new Seal(0, 0);
    }

    /** Notes the index of that snapshot, and whether it may be that of a seal, which it must match. */
    synchronized void restored(long index, boolean mayBeSeal) {
        changedIndex = index;
        seal = new Seal(mayBeSeal ? index : 0, index);
    }

    /** The state has all applied entries again. If none has changed it since the snapshot, it is the leader's. */
    synchronized void rebuilt() {
        if (contradictedIndex == 0 && changedIndex <= repairedIndex) {
            divergence = Optional.empty();
        }
    }

    synchronized void ran(long index, Execution execution) {
        if (unconfirmed.size() == MAX_UNCONFIRMED) {
            confirm(unconfirmed.removeFirst(), Marker.Receipt.NONE, index);
        }
        boolean isUnreadable = execution.outcome() == Execution.Outcome.UNREADABLE && !leads && original == null;
        if (isUnreadable) {
            unreadable = unreadable + 1;
        }
        unconfirmed.add(new Ran(index, execution.command(), Marker.Receipt.outcomeOf(execution), isUnreadable));
        if (!hasUnconfirmed) {
            hasUnconfirmed = true;
        }
        changed(index, execution.command());
    }

    synchronized void deadlinePassed(long index) {
        changed(index, "advance");
    }

    private void changed(long index, String cause) {
        changedIndex = index;
        if (awaitedSealIndex != 0) {
            awaitedSealIndex = 0;
        }
        note(ranSinceSeal, cause);
        if (suspicion.isPresent()) {
            divergence = suspicion;
        }
        onChange.run();
    }

    private static void note(Set<String> names, String name) {
        if (names.size() < MAX_NAMES) {
            names.add(name);
        }
    }

    synchronized void sealed(long index) {
        seal = new Seal(index, changedIndex);
        awaitedSealIndex = leads ? 0 : index;
        ranSinceSeal.forEach(name -> note(ranBeforeSeal, name));
        ranSinceSeal.clear();
    }

    /** Notes the checksums of the state at an index, if that is the last seal. */
    synchronized void noteChecksums(long index, Map<String, Long> checksums) {
        if (seal.index == index) {
            seal.checksums = checksums;
        }
    }

    synchronized boolean lacksChecksumsAt(long index) {
        return index > 0 && seal.index == index && seal.checksums == null && contradictedIndex == 0;
    }

    /** Empty if they are not known. */
    synchronized Map<String, Long> checksumsAt(long index) {
        return seal.index == index && seal.checksums != null ? seal.checksums : Map.of();
    }

    /** The receipt for the oldest commands that have none. */
    synchronized Optional<Marker.Receipt> nextReceipt(int maxEntries) {
        if (unconfirmed.isEmpty()) {
            return Optional.empty();
        }
        long first = unconfirmed.getFirst().index();
        byte[] outcomes = new byte[(int) Math.min(unconfirmed.getLast().index() - first + 1, maxEntries)];
        for (Ran ran : unconfirmed) {
            if (ran.index() - first >= outcomes.length) {
                break;
            }
            outcomes[(int) (ran.index() - first)] = ran.outcome();
        }
        return Optional.of(new Marker.Receipt(first, outcomes));
    }

    synchronized void compare(Marker.Receipt receipt, long index) {
        while (!unconfirmed.isEmpty() && unconfirmed.getFirst().index() < receipt.endIndex()) {
            Ran own = unconfirmed.removeFirst();
            confirm(own, receipt.outcomeAt(own.index()), index);
        }
        hasUnconfirmed = !unconfirmed.isEmpty();
    }

    private synchronized void confirm(Ran own, byte leaders, long index) {
        if (own.isUnreadable()) {
            unreadable = unreadable - 1;
        }
        if (leaders == own.outcome() || (leaders == Marker.Receipt.NONE && !own.isUnreadable())) {
            return;
        }
        String command = own.command() + " at index " + own.index();
        if (own.isUnreadable()) {
            differs(
                    index,
                    command + (leaders == Marker.Receipt.NONE ? " may have" : " has") + " succeeded for its caller");
        } else if (leaders == Marker.Receipt.REFUSED) {
            differs(index, command + " failed for its caller, but succeeds here");
        } else if (own.outcome() == Marker.Receipt.REFUSED) {
            differs(index, command + " succeeded for its caller, but fails here");
        } else {
            // A result may differ although the state does not: by a text, a new component or the order of a set.
            note(withOtherResults, own.command());
        }
    }

    /** No receipt will come for the unreadable commands. A leader has validated them, so they may have succeeded. */
    synchronized void giveUpUnreadable() {
        for (int left = hasUnreadable() ? unconfirmed.size() : 0; left > 0; left--) {
            Ran own = unconfirmed.removeFirst();
            confirm(own, Marker.Receipt.NONE, own.index());
            unconfirmed.add(new Ran(own.index(), own.command(), own.outcome(), false));
        }
    }

    synchronized void compare(Marker.Checksums leaders, long index) {
        sealedIndex = Math.max(sealedIndex, leaders.sealIndex());
        awaitedSealIndex = 0;
        if (leaders.sealIndex() != seal.index || contradictedIndex != 0) {
            return;
        }
        Map<String, Long> own = leaders.version() == settings.digestVersion() ? checksumsAt(seal.index) : Map.of();
        List<String> different = leaders.parts().entrySet().stream()
                .filter(part -> !part.getValue().equals(own.getOrDefault(part.getKey(), part.getValue())))
                .map(Map.Entry::getKey)
                .limit(MAX_NAMES)
                .toList();
        if (!different.isEmpty()) {
            Set<String> causes = withOtherResults.isEmpty() ? ranBeforeSeal : withOtherResults;
            differs(
                    index,
                    "its state at index " + seal.index + " has other content in " + String.join(" and ", different)
                            + (causes.isEmpty() ? "" : ", after " + String.join(" or ", causes)));
        } else if (suspicion.isPresent() && seal.changedIndex > repairedIndex) {
            // Where there is nothing to compare, the receipts must suffice.
            logger.info("{} has taken the leader's state, and agrees with it again", settings.name());
            suspicion = Optional.empty();
            divergence = Optional.empty();
            onRepaired.run();
        }
        ranBeforeSeal.clear();
        withOtherResults.clear();
    }

    /** Notes a fact that shows at an index. */
    private synchronized void differs(long index, String fact) {
        if (original != null) {
            original.differs(index, fact + " when an undo runs it again");
            return;
        }
        if (index <= settings.acceptedIndex()) {
            if (!hasAccepted) {
                logger.warn("{} accepts that {}, as acceptChangedOutcomes allows", settings.name(), fact);
            }
            hasAccepted = true;
            // The next seal tells the other members, and its snapshot makes the option needless.
            changedIndex = Math.max(changedIndex, index);
            return;
        }
        if (suspicion.isEmpty()) {
            logger.error("{} differs from the leader: {}", settings.name(), fact);
        }
        contradictedIndex = contradictedIndex == 0 ? index : contradictedIndex;
        lastFact = fact;
        suspicion = Optional.of(new Divergence(
                fact + ". Its code has changed, or is not deterministic. It takes the state of any leader that agrees"
                        + " with the log. If no member does, start one with the former build; or, to keep what this"
                        + " build computes, with " + settings.acceptance().apply(Math.max(index, startIndex)),
                true,
                true));
        divergence = suspicion;
        onChange.run();
    }

    /** Unless this member differs, its code decides from now on, or no longer. */
    synchronized void leads(boolean isLeader) {
        if (isLeader) {
            giveUpUnreadable();
        }
        leads = isLeader && divergence.isEmpty();
        if (leads) {
            suspicion = Optional.empty();
        }
    }
}
