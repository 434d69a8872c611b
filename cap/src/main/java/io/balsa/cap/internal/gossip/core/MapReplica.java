package io.balsa.cap.internal.gossip.core;

import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.ALL;
import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.beyond;
import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.latestRun;
import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.onlyIf;
import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.sizeOf;

import io.balsa.cap.gossip.core.Dot;
import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.gossip.core.Synchronization;
import io.balsa.cap.gossip.core.Version;
import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.cap.gossip.core.Versions;
import io.balsa.cap.internal.gossip.core.MapMessage.AskDifference;
import io.balsa.cap.internal.gossip.core.MapMessage.AskKey;
import io.balsa.cap.internal.gossip.core.MapMessage.Bucket;
import io.balsa.cap.internal.gossip.core.MapMessage.Digest;
import io.balsa.cap.internal.gossip.core.MapMessage.Item;
import io.balsa.cap.internal.gossip.core.MapMessage.KeyState;
import io.balsa.cap.internal.gossip.core.MapMessage.Purpose;
import io.balsa.cap.internal.gossip.core.MapMessage.TooFar;
import io.balsa.cap.internal.gossip.core.MapMessage.Updates;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * One node's copy of a map that all members keep. It takes reads and writes at any time, also alone, and comes to the same state as the
 * others when they can speak to each other again. Not thread-safe.
 *
 * <ul>
 *   <li>Each node sends its own writes to all others at once ({@link Updates}).
 *   <li>Each interval, a node asks the others for what it lacks ({@link Digest}): writes whose message was lost, and those of nodes that it
 *       can't hear itself.
 *   <li>A node that lacks much, or whose map differs though it should not, compares the map part by part ({@link Bucket}).
 *   <li>A removed key is remembered until all members have seen its removal.
 * </ul>
 */
public final class MapReplica {

    private final MapOptions options;
    private final Map<NodeId, MapPeer> peers = new TreeMap<>();
    /** The nodes that messages can leave to. A node may be connected before it is a member. */
    private final Set<NodeId> connections = new HashSet<>();

    private final MapKeys keys;
    private final MapContent content;
    private final MapQuestions questions = new MapQuestions();
    private final MapBacklog backlog = new MapBacklog();
    private final EndedRuns endedRuns;
    private final List<Outgoing> outgoing = new ArrayList<>();
    /** Writes of which this copy may have nothing left. */
    private VersionVector forgotten = VersionVector.EMPTY;

    private final MapComparisons comparisons;

    private final MembersClock clock;
    private long nowMillis;
    private long nextDigestMillis;
    private boolean isFlushDue;

    /** A message to a member. */
    public record Outgoing(NodeId to, MapMessage message) {}

    /** An empty copy. */
    public MapReplica(Replica self, MapOptions options) {
        this(self, options, () -> 0);
    }

    /**
     * An empty copy that compares its wall clock with those of the others.
     *
     * @param wallMillis the clock of which writes get the time
     */
    public MapReplica(Replica self, MapOptions options, LongSupplier wallMillis) {
        this(self, options, wallMillis, MapCapacity.UNLIMITED);
    }

    /** The same with bounds on its heap. */
    public MapReplica(Replica self, MapOptions options, LongSupplier wallMillis, MapCapacity capacity) {
        this.keys = new MapKeys(capacity);
        this.endedRuns = new EndedRuns(keys.writes());
        this.options = Objects.requireNonNull(options, "options");
        this.clock = new MembersClock(wallMillis);
        this.content = new MapContent(self, options.strategy(), keys, clock, () -> nowMillis, this::haveSeen);
        this.comparisons = new MapComparisons(self.run(), options, keys.parts(), peers, this::send);
    }

    // ---- the application -------------------------------------------------------------------------------------------

    /** The versions of a key that count; none if it is not there. */
    public List<Version> get(String key) {
        Versions versions = keys.get(key);
        return versions == null ? List.of() : options.strategy().resolve(versions);
    }

    /** All that is known of a key, for another node that wants to compare; null if that is nothing. */
    public Versions versions(String key) {
        return keys.get(key);
    }

    /** The keys that are there. */
    public List<String> keys() {
        List<String> present = new ArrayList<>();
        keys.parts().forEach((key, versions) -> {
            if (!MergeRules.isRemoved(versions)) {
                present.add(key);
            }
        });
        return present;
    }

    /**
     * Sets a key.
     *
     * @param value not to be changed afterwards
     * @param wallMillis the wall clock
     * @return the write, to ask which nodes have it
     */
    public Dot put(String key, byte[] value, long wallMillis) {
        return content.write(key, Objects.requireNonNull(value, "value"), wallMillis);
    }

    /** Removes a key. */
    public Dot remove(String key, long wallMillis) {
        return content.write(key, null, wallMillis);
    }

    /** Includes this node's unsent writes in the next {@link #takeMessages}, with any {@link Synchronization}, since a caller waits for them. */
    public void flush() {
        isFlushDue = true;
    }

    /**
     * How far this node's writes have come.
     *
     * @param copies a number of members, this node among them
     * @return the number of the last write that as many have, with all before it
     */
    public long confirmed(int copies) {
        if (copies <= 1) {
            return seen().get(self());
        }
        long[] numbers = peers.values().stream()
                .mapToLong(peer -> peer.seen.get(self()))
                .sorted()
                .toArray();
        return copies - 1 > numbers.length ? 0 : numbers[numbers.length - copies + 1];
    }

    /** The number of this run's last write. */
    public long lastWrite() {
        return seen().get(self());
    }

    /** The other members. */
    public Set<NodeId> members() {
        return new TreeSet<>(peers.keySet());
    }

    /** The members that have not said that they have a write of this node. */
    public Set<NodeId> missing(long number) {
        Set<NodeId> missing = new TreeSet<>();
        peers.forEach((node, peer) -> {
            if (peer.seen.get(self()) < number) {
                missing.add(node);
            }
        });
        return missing;
    }

    /**
     * Asks all members that can be reached for their state of a key, and merges it. Members that lack a write get it.
     *
     * @param key empty to take over all that they have seen
     * @return the question, for {@link #answered} and {@link #endQuestion}
     */
    public long ask(Optional<String> key) {
        long request = questions.begin(key);
        peers.forEach((node, peer) -> {
            if (peer.isConnected) {
                send(node, new AskKey(request, key));
            }
        });
        return request;
    }

    /** The members whose answers to a question are in this copy. */
    public Set<NodeId> answered(long question) {
        return questions.taken(question, seen());
    }

    /** No answer to a question is awaited any more. */
    public void endQuestion(long question) {
        questions.end(question);
    }

    /** Gives the keys that may have changed since the last call. */
    public Set<String> takeChanges() {
        return keys.takeChanges();
    }

    /** About how much memory the keys and values take, in bytes. */
    public long bytes() {
        return keys.bytes();
    }

    MergeStrategy strategy() {
        return options.strategy();
    }

    /** How many removed keys are remembered. */
    public int removals() {
        return keys.removals();
    }

    /** This run. */
    public Replica self() {
        return content.self();
    }

    /** All writes up to these are in this copy. */
    public VersionVector seen() {
        return content.seen();
    }

    /** Whether this copy is still fetching what the members had when they connected, or has had no capacity for some of their writes. */
    public boolean isIncomplete() {
        return backlog.isPending(seen(), peers, nowMillis);
    }

    /** Equal copies have equal hashes. */
    public long hash() {
        return keys.parts().hash();
    }

    // ---- the members -----------------------------------------------------------------------------------------------

    /** Says who else keeps the map, whether reachable or not. */
    public void setMembers(Collection<NodeId> members) {
        peers.keySet().retainAll(members);
        clock.setMembers(members);
        members.stream()
                .filter(member -> !member.equals(self().node()) && !peers.containsKey(member))
                .forEach(member -> {
                    peers.put(member, new MapPeer());
                    if (connections.contains(member)) {
                        connected(member);
                    }
                });
        comparisons.membersChanged();
    }

    /**
     * Names nodes that were members, and will never be again under their ids. They count as started once more, without a write. So all members
     * learn that their earlier runs have ended.
     */
    public void setFormer(Collection<NodeId> former) {
        content.seeDeparted(former);
    }

    /** A member can be reached from now on. */
    public void connected(NodeId member) {
        connections.add(member);
        MapPeer peer = peers.get(member);
        if (peer != null) {
            backlog.connected(member, nowMillis);
            peer.connect(seen());
            endedRuns.shareAgain();
            peer.sent = seen().get(self());
            send(member, digest(Purpose.ASK));
        }
    }

    /** A member can't be reached any more. */
    public void disconnected(NodeId member) {
        connections.remove(member);
        MapPeer peer = peers.get(member);
        if (peer != null) {
            peer.isConnected = false;
            backlog.disconnected(nowMillis);
        }
        comparisons.disconnected(member);
    }

    // ---- time and messages -----------------------------------------------------------------------------------------

    /**
     * Does what is due. To be called a few times in each interval.
     *
     * @param millis of a clock that never goes back
     */
    public void tick(long millis) {
        nowMillis = millis;
        clock.tick(millis);
        if (millis < nextDigestMillis) {
            return;
        }
        nextDigestMillis = millis + options.intervalMillis();
        forgetRemoved();
        joinEndedRuns();
        comparisons.askAgain(nowMillis);
        comparisons.fetchAll(nextDigestMillis / options.intervalMillis(), nowMillis);
        peers.forEach((node, peer) -> {
            if (peer.isConnected) {
                send(node, digest(Purpose.ASK));
            }
        });
    }

    /** Fetches the whole map of a member at the next {@link #tick}, or as soon as one can be reached. */
    public void takeAll() {
        comparisons.takeAll();
        nextDigestMillis = nowMillis;
    }

    /** Whether {@link #takeAll} has not come to its end. */
    public boolean isTakingAll() {
        return comparisons.isTakingAll();
    }

    /** Gives what is to be sent now. */
    public List<Outgoing> takeMessages() {
        long last = seen().get(self());
        Map<Long, MapMessage> sameForMany = new HashMap<>();
        peers.forEach((node, peer) -> {
            if (peer.isConnected && peer.sent < last && options.synchronization() == Synchronization.DELTA) {
                send(node, sameForMany.computeIfAbsent(peer.sent, this::ownWritesAfter));
                peer.sent = last;
            } else if (peer.isConnected && peer.sent < last && isFlushDue) {
                long after = Math.max(peer.sent, peer.seen.get(self()));
                // Unsent writes may include a removal whose tombstone is gone, which only a comparison shows.
                send(
                        node,
                        forgotten.get(self()) > after
                                ? new TooFar()
                                : sameForMany.computeIfAbsent(after, this::ownWritesAfter));
                peer.sent = last;
            }
            if (peer.awaitsConfirmation) {
                peer.awaitsConfirmation = false;
                send(node, digest(Purpose.CONFIRM));
            }
        });
        isFlushDue = false;
        List<Outgoing> taken = List.copyOf(outgoing);
        outgoing.clear();
        // Only now, so that the messages have the removals that their writers wait for.
        if (keys.hasTooManyRemoved()) {
            forgetRemoved();
        }
        return taken;
    }

    private void send(NodeId to, MapMessage message) {
        outgoing.add(new Outgoing(to, message));
    }

    private MapMessage ownWritesAfter(long number) {
        VersionVector after = number == 0 ? VersionVector.EMPTY : VersionVector.of(new Dot(self(), number));
        return keys.updates(after, VersionVector.of(new Dot(self(), seen().get(self()))), options.maxItems());
    }

    private Digest digest(Purpose purpose) {
        return new Digest(purpose, seen(), keys.parts().hash(), content.time(), clock.own());
    }

    /** Takes a message of a member. */
    public void receive(NodeId from, MapMessage message) {
        MapPeer peer = peers.get(from);
        if (peer == null) {
            return;
        }
        Replica run = self();
        backlog.heard(from, message);
        switch (message) {
            case Digest digest -> {
                peer.seen = digest.seen();
                peer.isHeard = true;
                peer.hash = digest.hash();
                clock.heard(from, digest.wallMillis());
                content.leaveFuture();
                content.follow(digest.time());
                content.followLaterRun(latestRun(digest.seen(), self().node()));
                if (digest.purpose() != Purpose.CONFIRM) {
                    answer(from, peer, digest);
                }
            }
            case Updates updates -> {
                if (mergeAll(updates.items())) {
                    content.advance(updates.after(), updates.upTo());
                } else {
                    backlog.leftOut(from, updates.upTo());
                }
                peer.awaitsConfirmation = true;
            }
            case TooFar _ -> comparisons.catchUp(from, nowMillis);
            case AskDifference ask -> send(from, difference(ask));
            case Bucket bucket -> compare(from, bucket);
            case AskKey ask ->
                send(from, new KeyState(ask.request(), seen(), ask.key().flatMap(keys::item)));
            case KeyState state -> {
                if (state.item().map(keys::hasCapacityFor).orElse(true)) {
                    learn(from, state);
                }
            }
        }
        if (!run.equals(self())) {
            // The writes have new numbers, and callers may be waiting for them.
            peers.values().forEach(each -> each.sent = 0);
            flush();
        }
    }

    private void learn(NodeId from, KeyState state) {
        Optional<Versions> theirs = state.item().map(Item::versions);
        state.item().ifPresent(content::merge);
        state.item().map(Item::key).or(() -> questions.keyOf(state.request())).ifPresent(key -> {
            content.removeSeen(key, theirs, state.seen());
            // This response may have brought a version whose removal only an earlier one shows.
            for (KeyState earlier : questions.responses(state.request())) {
                content.removeSeen(key, earlier.item().map(Item::versions), earlier.seen());
            }
            keys.item(key)
                    .filter(mine -> !theirs.map(Versions::history)
                            .equals(Optional.of(mine.versions().history())))
                    .ifPresent(mine -> send(from, repair(mine)));
        });
        if (questions.isOfAll(state.request()) && !seen().containsAll(state.seen())) {
            send(from, digest(Purpose.ASK));
        }
        questions.answered(from, state);
    }

    private static Updates repair(Item item) {
        return new Updates(VersionVector.EMPTY, VersionVector.EMPTY, List.of(item));
    }

    private void answer(NodeId from, MapPeer peer, Digest digest) {
        if (!peer.isConnected) {
            return;
        }
        boolean isUnderWay = options.synchronization() == Synchronization.DELTA
                && digest.seen().containsAll(peer.hadAtLastAsk);
        peer.hadAtLastAsk = seen();
        if (!isUnderWay && !digest.seen().containsAll(seen())) {
            boolean isNear = options.synchronization() == Synchronization.DELTA
                    && digest.seen().containsAll(forgotten);
            send(
                    from,
                    isNear
                            ? keys.updates(digest.seen(), beyond(seen(), digest.seen()), options.maxItems())
                            : new TooFar());
        }
        if (seen().equals(digest.seen()) && keys.parts().hash() != digest.hash()) {
            comparisons.begin(from, nowMillis);
        } else if (digest.purpose() == Purpose.ASK && !seen().containsAll(digest.seen())) {
            send(from, digest(Purpose.ASK_BACK));
        }
    }

    // ---- taking over what others have ------------------------------------------------------------------------------

    /** Returns false if an item was left out for lack of capacity. Their writes must not count as seen then, so that they come again. */
    private boolean mergeAll(List<Item> items) {
        boolean isComplete = true;
        for (Item item : items) {
            if (keys.hasCapacityFor(item)) {
                content.merge(item);
            } else {
                isComplete = false;
                endedRuns.leftOut(item.versions().history());
            }
        }
        return isComplete;
    }

    /** Of writes that all members have seen, only one number for each node is kept. */
    private void joinEndedRuns() {
        VersionVector complete = endedRuns.complete(seen(), hash(), isIncomplete(), peers);
        endedRuns.shared(seen()).forEach(content::see);
        share(endedRuns.toShare(seen(), peers));
        peers.forEach(this::tellOfLaterRun);
        if (sizeOf(complete) > 0) {
            content.seeEnded(complete);
            forgotten = onlyIf(forgotten, run -> seen().get(run) != ALL);
        }
    }

    /** A node whose clock was set back does not know of its later run. Perhaps only the history of a key here still names that. */
    private void tellOfLaterRun(NodeId node, MapPeer peer) {
        long known = latestRun(peer.seen, node);
        if (peer.isConnected && known > 0) {
            keys.writes().runs(node, DepartedRuns.AFTER_THE_END).stream()
                    .filter(run -> run.run() > known)
                    .findFirst()
                    .flatMap(run -> keys.item(
                            keys.writes().between(run, 0, ALL).iterator().next()))
                    .ifPresent(item -> send(node, repair(item)));
        }
    }

    /** Sends writes that are held back, without those before them. A member that counted only its own as seen would take these for removed. */
    private void share(VersionVector heldBack) {
        if (sizeOf(heldBack) == 0) {
            return;
        }
        MapMessage message = keys.updates(seen(), heldBack, options.maxItems());
        MapMessage shared = message instanceof Updates updates
                ? new Updates(VersionVector.EMPTY, VersionVector.EMPTY, updates.items())
                : message;
        peers.forEach((node, peer) -> {
            if (peer.isConnected) {
                send(node, shared);
            }
        });
    }

    // ---- comparing all ---------------------------------------------------------------------------------------------

    private Bucket difference(AskDifference ask) {
        int bucket = ask.hashes().length == 0 ? ask.from() : keys.parts().firstDifference(ask.from(), ask.hashes());
        List<Item> items = new ArrayList<>();
        if (bucket < KeyBuckets.COUNT) {
            keys.parts().bucket(bucket).forEach((key, versions) -> items.add(new Item(key, versions)));
        }
        return new Bucket(ask.comparison(), bucket, seen(), items);
    }

    private void compare(NodeId from, Bucket theirs) {
        if (!comparisons.isAwaited(from, theirs)) {
            return;
        }
        if (theirs.bucket() < KeyBuckets.COUNT) {
            content.removeMissing(theirs);
            boolean isComplete = mergeAll(theirs.items());
            if (!isComplete) {
                backlog.leftOut(from, theirs.seen());
            }
            comparisons.askAfter(theirs.bucket(), isComplete);
            return;
        }
        VersionVector seenThere = comparisons.end();
        // This copy does not know which keys were removed there before, and so can't tell others.
        forgotten = forgotten.merge(seenThere);
        content.seeAll(seenThere);
        peers.values().forEach(peer -> peer.awaitsConfirmation = peer.isConnected);
        comparisons.takeWaiting().forEach(member -> send(member, digest(Purpose.ASK)));
    }

    // ---- removed keys ----------------------------------------------------------------------------------------------

    private void forgetRemoved() {
        List<String> gone = keys.forgettable(
                options.maxRemovals(),
                nowMillis - options.removalMillis(),
                seen()::containsAll,
                versions -> !haveSeen(versions.history()) || isUnknownToHiddenWriter(versions));
        gone.forEach(key -> {
            forgotten = forgotten.merge(keys.get(key).history());
            content.store(key, null);
        });
    }

    /** A writer counts its own write as seen, but must still get the tombstone that hides it. {@link MapContent} then repeats the write. */
    private boolean isUnknownToHiddenWriter(Versions tombstone) {
        return MergeRules.nodeWithHiddenRun(tombstone)
                .map(peers::get)
                .filter(writer -> writer.hash != hash())
                .isPresent();
    }

    private boolean haveSeen(VersionVector history) {
        for (MapPeer peer : peers.values()) {
            if (!peer.seen.containsAll(history)) {
                return false;
            }
        }
        return true;
    }
}
