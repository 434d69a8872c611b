package io.balsa.raft.internal.node.membership;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.members.MemberPolicy;
import io.balsa.raft.internal.port.MemberCommands;
import io.balsa.raft.internal.port.storage.KnownMembers;
import io.balsa.raft.internal.port.transport.Refusal;
import io.balsa.raft.port.Exclusion;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Decides whether a server may take part in its group, and logs once why it may not. Thread-safe.
 *
 * <p>A server is barred while its group waits to be founded. It is also barred if a single member knows another data directory by the
 * server's name, or a later state of the directory. A server that has forgotten its vote or its entries could elect a second leader, or
 * lose acknowledged commands. A removed server needs no such rule, since it counts for no majority.
 */
public final class MembershipWatch {
    /** How often {@link #look} is called while the group waits to be founded. */
    public static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Log logger = Log.ofReplica(MembershipWatch.class);
    private final NodeId self;
    private final Optional<Founding> founding;
    private final Consumer<Exclusion> onExcluded;
    private final ExclusionTexts texts;
    private final MemberCommands commands;
    // At most one for each peer that this server connects to.
    private final Map<NodeId, Refusal> refusals = new TreeMap<>();
    /** Peers that accept this server's connections. */
    private final Set<NodeId> friends = new HashSet<>();

    private Configuration members = Configuration.EMPTY;
    private boolean removed;
    /** Whether the log has named this server as a member during this run. */
    private boolean wasMember;
    /** Gives the data directory another id. Empty if this server can't come back under its name. */
    private Optional<Runnable> becomeNewDisk = Optional.empty();
    /** Remembers the members for a later run that may have lost the data. */
    private KnownMembers knownMembers = KnownMembers.NONE;
    /** Why the server waits for members that its list does not name. Empty if there are none. */
    private String formerMembers = "";
    /** Why the data directory gets another id. From then on, this run of the server takes no part in anything. */
    private Optional<Exclusion> leaves = Optional.empty();

    private Optional<Exclusion> rivalry = Optional.empty();
    private boolean looksForRivals;
    /** Describes the peers for which a server with imported data waits. Empty if there are none. */
    private Optional<Supplier<String>> importWait = Optional.empty();

    private volatile boolean mustStartAgain;
    private volatile boolean barred;
    private volatile Runnable onChange = () -> {};

    /**
     * @param founding present on a server without data
     * @param onExcluded called when the server takes no part any more; must not block
     * @param commands named in messages as the way out
     */
    public MembershipWatch(
            NodeId self,
            String clusterId,
            Optional<Founding> founding,
            Consumer<Exclusion> onExcluded,
            MemberCommands commands) {
        this.self = self;
        this.founding = founding;
        this.onExcluded = onExcluded;
        this.commands = commands;
        this.texts = new ExclusionTexts(self, clusterId, commands);
        this.barred = isWaiting();
    }

    /** Sets what is called after {@link #isBarred} changes. It must not block. */
    public void onChange(Runnable listener) {
        onChange = listener;
    }

    /** Sets how a server without data comes back under its name; see {@code RaftNode.Builder.becomeNewDisk}. */
    public void setBecomeNewDisk(Runnable action) {
        becomeNewDisk = Optional.of(action);
    }

    /**
     * Sets where the members are remembered.
     *
     * @param former members from there for which the server waits, although its list does not name them
     */
    public void setKnownMembers(KnownMembers known, Collection<NodeId> former) {
        knownMembers = known;
        if (!former.isEmpty()) {
            formerMembers = texts.formerMembers(former, known.where());
            logger.warn("{}", formerMembers);
        }
    }

    /** Whether the server waits for members that its list does not name, because it was in a group with them before it lost its data. */
    public boolean waitsForFormerMembers() {
        return !formerMembers.isEmpty() && isWaiting();
    }

    /** See {@code RaftNode.mustStartAgain}. */
    public boolean mustStartAgain() {
        return mustStartAgain;
    }

    /** Whether the server must neither vote, campaign, lead nor acknowledge. */
    public boolean isBarred() {
        return barred;
    }

    /** See {@link MemberPolicy#obstacleToRollout}. */
    public synchronized Optional<String> obstacleToRollout() {
        return commands instanceof MemberPolicy policy ? policy.obstacleToRollout(self, members) : Optional.empty();
    }

    /** See {@link Founding#takeJoin}. */
    public boolean takeJoin() {
        return founding.isPresent() && founding.get().takeJoin();
    }

    private boolean isWaiting() {
        return founding.isPresent() && founding.get().isUnderWay();
    }

    /** The founders that have not accepted this server yet; empty once the group is founded. */
    public Set<NodeId> missingFounders() {
        return founding.map(Founding::missing).orElse(Set.of());
    }

    /** Why the server takes no part; empty as long as it knows of no reason. */
    public synchronized Optional<Exclusion> exclusion() {
        Optional<Exclusion> forGood = forGood();
        if (forGood.isPresent()) {
            return forGood;
        } else if (isWaiting()) {
            String waits = founding.orElseThrow().describe();
            return Optional.of(new Exclusion(
                    Exclusion.Reason.WAITING, formerMembers.isEmpty() ? waits : waits + ". " + formerMembers));
        } else if (importWait.isPresent()) {
            return Optional.of(
                    new Exclusion(Exclusion.Reason.WAITING, importWait.get().get()));
        }
        return self.isOnNewDisk() && members.isEmpty() ? Optional.of(texts.withoutData()) : Optional.empty();
    }

    private Optional<Exclusion> forGood() {
        if (leaves.isPresent()) {
            return leaves;
        }
        if (rivalry.isPresent()) {
            return rivalry;
        }
        if (removed) {
            return Optional.of(texts.of(Refusal.Kind.REMOVED));
        }
        if (refusals.isEmpty()) {
            return Optional.empty();
        }
        // The first kind is the one to report: a server that was removed and then wiped was removed.
        return refusals.entrySet().stream()
                .filter(refusal -> friends.isEmpty() || counts(refusal.getKey(), refusal.getValue()))
                .map(refusal -> refusal.getValue().kind())
                .min(Enum::compareTo)
                .map(texts::of);
    }

    /** Whether a refusal counts although other servers accept this one. They may not know yet, or may have been removed too. */
    private boolean counts(NodeId peer, Refusal refusal) {
        return !refusal.byStranger()
                && (!refusal.kind().isOfDirectory() || members.isMember(peer) || hasNoData() || importWait.isPresent());
    }

    /**
     * Whether no server accepts this one. If its log is empty or very old, the log may name no other member. The server would then elect
     * itself, so a refusal counts although the log does not name the server that refuses.
     */
    private boolean isAlone(Refusal refusal) {
        return friends.isEmpty() && !refusal.byStranger();
    }

    /** Without data the server does not know the members, so the refusal of any server counts. */
    private boolean hasNoData() {
        return members.isEmpty() || isWaiting();
    }

    /** Whether the server is refused without having any data, and can come back under its name as a new member. */
    private boolean mayComeBack() {
        return becomeNewDisk.isPresent() && !removed && hasNoData();
    }

    /**
     * Notes the members that the server's own log names.
     *
     * @param nowRemoved whether a committed entry has removed this server
     */
    public void observe(Configuration nowMembers, boolean nowRemoved) {
        if (!isWaiting()) {
            // Before any message leaves that makes another server a member.
            knownMembers.save(nowMembers);
        }
        update(() -> {
            members = nowMembers;
            removed = nowRemoved;
            wasMember |= nowMembers.isMember(self);
            return false;
        });
    }

    /** Bars the server while it looks for {@link Rivals}, or has found one. */
    void setRivalry(boolean isLooking, Optional<Exclusion> found) {
        update(() -> {
            looksForRivals = isLooking;
            rivalry = found;
            return false;
        });
    }

    synchronized Optional<String> importWait() {
        return importWait.map(Supplier::get);
    }

    /** Bars the server while it waits for peers; see {@link Rivals#awaitAllPeers}. */
    void setImportWait(Optional<Supplier<String>> description) {
        update(() -> {
            importWait = description;
            return false;
        });
    }

    /** See {@link io.balsa.raft.internal.port.transport.Transport.Receiver#onRefused}. */
    public void refused(NodeId peer, Refusal refusal) {
        if (refusal.kind() == Refusal.Kind.REMOVED
                && !refusal.byStranger()
                && commands instanceof MemberPolicy policy
                && policy.rejoinsByRestart()) {
            mustStartAgain = true;
        }
        boolean isNews = update(() -> {
            friends.remove(peer);
            Refusal before = refusals.put(peer, refusal);
            return (before == null || before.kind() != refusal.kind())
                    && forGood().isEmpty();
        });
        if (isNews) {
            logger.warn("node {} refuses node {}, which others let in: {}", peer, self, refusal.text());
        }
    }

    /** See {@link io.balsa.raft.internal.port.transport.Transport.Receiver#onWelcome}. */
    public void welcome(NodeId peer) {
        update(() -> {
            refusals.remove(peer);
            boolean isNew = friends.add(peer);
            if (mayFound()) {
                founding.ifPresent(group -> friends.forEach(group::welcome));
            }
            return isNew;
        });
    }

    /**
     * A refusal means that a server knows the group, so the group was founded before. A server whose next run has another id founds nothing
     * under its present one: the group would lose a voter with the next start.
     */
    private boolean mayFound() {
        return refusals.isEmpty() && leaves.isEmpty();
    }

    /** Checks a group that waits to be founded. Called every {@link #LOOK_NANOS}. */
    public void look(long nowNanos) {
        if (isWaiting()) {
            update(() -> {
                if (mayFound()) {
                    founding.orElseThrow().look(nowNanos);
                }
                return false;
            });
        }
    }

    private synchronized boolean leaves() {
        return leaves.isPresent();
    }

    /** A server that starts with the data of a removed member is a mistake. If one keeps running after its removal, its connections warn. */
    private synchronized boolean isOrderlyRemoval(Exclusion why) {
        return why.reason() == Exclusion.Reason.REMOVED && (commands.isHostOfManyGroups() || (removed && wasMember));
    }

    private boolean update(BooleanSupplier change) {
        boolean result;
        Optional<Exclusion> before;
        Optional<Exclusion> after;
        boolean changed;
        synchronized (this) {
            before = forGood();
            result = change.getAsBoolean();
            after = forGood();
            if (before.isEmpty() && after.isPresent() && mayComeBack()) {
                // Before the directory gets its other id, so that the server is barred first.
                leaves = after;
            }
            boolean now = leaves.isPresent()
                    || looksForRivals
                    || importWait.isPresent()
                    || rivalry.isPresent()
                    || isWaiting()
                    || refusals.entrySet().stream()
                            .anyMatch(refusal -> refusal.getValue().kind().isOfDirectory()
                                    && (isAlone(refusal.getValue()) || counts(refusal.getKey(), refusal.getValue())));
            changed = now != barred;
            barred = now;
        }
        if (changed) {
            onChange.run();
        }
        if (before.isEmpty() && after.isPresent()) {
            if (isOrderlyRemoval(after.get())) {
                logger.info("{}", after.get().detail());
            } else {
                logger.warn("{}", after.get().detail());
            }
            if (leaves()) {
                becomeNewDisk.get().run();
                mustStartAgain = true;
            }
            onExcluded.accept(after.get());
        } else if (before.isPresent() && after.isEmpty()) {
            logger.info("node {} takes part again", self);
        }
        return result;
    }
}
