package io.balsa.cap.internal.gossip;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.balsa.cap.gossip.core.Dot;
import io.balsa.cap.gossip.core.HybridTime;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.gossip.core.Version;
import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.cap.gossip.core.Versions;
import io.balsa.cap.internal.gossip.core.MapMessage;
import io.balsa.cap.internal.proto.MapFrame;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Messages of a map as bytes. See {@code map.proto}. */
public final class MapCodec {
    /** In the order of their codes, which are part of the protocol: a new one comes last. */
    private static final List<MapMessage.Purpose> PURPOSES_BY_CODE =
            List.of(MapMessage.Purpose.CONFIRM, MapMessage.Purpose.ASK, MapMessage.Purpose.ASK_BACK);

    /** The most runs of nodes in one message. It allows two for each ID that a cluster can have removed. */
    private static final int MAX_RUNS = 1 << 17;

    private MapCodec() {}

    /** The bytes of a message. */
    public static byte[] encode(MapMessage message) {
        return new Writer(new DepartedCache(), List.of()).write(message).build().toByteArray();
    }

    /** Leaves out the entries that the receiver has cached. */
    static byte[] encode(MapMessage message, NodeId to, DepartedCache cache) {
        MapFrame.Builder frame = new Writer(cache, cache.listedBy(to)).write(message);
        return frame.addAllCachedDeparted(cache.listed()).build().toByteArray();
    }

    /**
     * Reads what {@link #encode} wrote.
     *
     * @throws MalformedMessageException if the bytes are no message
     */
    public static MapMessage decode(byte[] bytes) throws MalformedMessageException {
        return new Reader(parse(bytes), new DepartedCache())
                .read()
                .orElseThrow(() -> new MalformedMessageException("an unknown fingerprint of departed nodes"));
    }

    /** Empty if the message needs entries that are no longer cached. It counts as lost, and this node's next frame corrects the sender. */
    static Optional<MapMessage> decode(byte[] bytes, NodeId from, DepartedCache cache)
            throws MalformedMessageException {
        MapFrame frame = parse(bytes);
        cache.received(from, frame.getCachedDepartedList());
        return new Reader(frame, cache).read();
    }

    private static MapFrame parse(byte[] bytes) throws MalformedMessageException {
        try {
            return MapFrame.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedMessageException("bytes that are no Protobuf message: " + e.getMessage());
        }
    }

    private static final class Writer {
        private final MapFrame.Builder frame = MapFrame.newBuilder();
        private final Map<Replica, Integer> runs = new HashMap<>();
        private final DepartedCache cache;
        private final List<Long> cachedByReceiver;

        Writer(DepartedCache cache, List<Long> cachedByReceiver) {
            this.cache = cache;
            this.cachedByReceiver = cachedByReceiver;
        }

        MapFrame.Builder write(MapMessage message) {
            switch (message) {
                case MapMessage.Digest digest ->
                    frame.setDigest(MapFrame.Digest.newBuilder()
                            .setPurpose(PURPOSES_BY_CODE.indexOf(digest.purpose()))
                            .setSeen(vector(digest.seen()))
                            .setHash(digest.hash())
                            .setMillis(digest.time().millis())
                            .setCount(digest.time().count())
                            .setWallMillis(digest.wallMillis()));
                case MapMessage.Updates updates -> {
                    MapFrame.Updates.Builder written = MapFrame.Updates.newBuilder()
                            .setAfter(vector(updates.after()))
                            .setUpTo(vector(updates.upTo()));
                    updates.items().forEach(item -> written.addItems(item(item)));
                    frame.setUpdates(written);
                }
                case MapMessage.TooFar _ -> frame.setTooFar(MapFrame.TooFar.getDefaultInstance());
                case MapMessage.AskDifference ask -> {
                    MapFrame.AskDifference.Builder written = MapFrame.AskDifference.newBuilder()
                            .setFrom(ask.from())
                            .setComparison(ask.comparison());
                    for (long hash : ask.hashes()) {
                        written.addHashes(hash);
                    }
                    frame.setAskDifference(written);
                }
                case MapMessage.Bucket bucket -> {
                    MapFrame.Bucket.Builder written = MapFrame.Bucket.newBuilder()
                            .setBucket(bucket.bucket())
                            .setSeen(vector(bucket.seen()))
                            .setComparison(bucket.comparison());
                    bucket.items().forEach(item -> written.addItems(item(item)));
                    frame.setBucket(written);
                }
                case MapMessage.AskKey ask -> {
                    MapFrame.AskKey.Builder written =
                            MapFrame.AskKey.newBuilder().setRequest(ask.request());
                    ask.key().ifPresent(written::setKey);
                    frame.setAskKey(written);
                }
                case MapMessage.KeyState state -> {
                    MapFrame.KeyState.Builder written = MapFrame.KeyState.newBuilder()
                            .setRequest(state.request())
                            .setSeen(vector(state.seen()));
                    state.item().ifPresent(item -> written.setItem(item(item)));
                    frame.setKeyState(written);
                }
            }
            return frame;
        }

        private int run(Replica replica) {
            Integer known = runs.get(replica);
            if (known != null) {
                return known;
            }
            frame.addNodes(replica.node().value()).addRuns(replica.run());
            runs.put(replica, runs.size());
            return runs.size() - 1;
        }

        private MapFrame.Vector vector(VersionVector vector) {
            cache.add(vector);
            return cachedByReceiver.contains(vector.departedFingerprint())
                    ? entries(vector.withoutDeparted())
                            .setDeparted(vector.departedFingerprint())
                            .build()
                    : entries(vector).build();
        }

        private MapFrame.Vector.Builder entries(VersionVector vector) {
            MapFrame.Vector.Builder written = MapFrame.Vector.newBuilder();
            vector.forEach((replica, number) -> written.addRuns(run(replica)).addNumbers(number));
            return written;
        }

        private MapFrame.Item item(MapMessage.Item item) {
            MapFrame.Item.Builder written = MapFrame.Item.newBuilder()
                    .setKey(item.key())
                    .setHistory(entries(item.versions().history()));
            for (Version version : item.versions().present()) {
                MapFrame.Version.Builder one = MapFrame.Version.newBuilder()
                        .setRun(run(version.dot().replica()))
                        .setNumber(version.dot().number())
                        .setMillis(version.time().millis())
                        .setCount(version.time().count());
                if (!version.isRemoval()) {
                    one.setValue(UnsafeByteOperations.unsafeWrap(version.value()));
                }
                written.addVersions(one);
            }
            return written.build();
        }
    }

    private static final class Reader {
        private final MapFrame frame;
        private final List<Replica> runs = new ArrayList<>();
        private final DepartedCache cache;
        private boolean hasCacheMiss;

        Reader(MapFrame frame, DepartedCache cache) throws MalformedMessageException {
            this.frame = frame;
            this.cache = cache;
            require(frame.getNodesCount() == frame.getRunsCount(), "another number of nodes than of their runs");
            require(frame.getNodesCount() <= MAX_RUNS, "more than " + MAX_RUNS + " runs of nodes");
            for (int i = 0; i < frame.getNodesCount(); i++) {
                require(frame.getRuns(i) >= 0, "a negative run of a node");
                runs.add(new Replica(node(frame.getNodes(i)), frame.getRuns(i)));
            }
        }

        private static NodeId node(String name) throws MalformedMessageException {
            try {
                return NodeId.of(name);
            } catch (IllegalArgumentException e) {
                throw new MalformedMessageException("an invalid node id: " + e.getMessage());
            }
        }

        Optional<MapMessage> read() throws MalformedMessageException {
            MapMessage message = message();
            return hasCacheMiss ? Optional.empty() : Optional.of(message);
        }

        private MapMessage message() throws MalformedMessageException {
            return switch (frame.getMessageCase()) {
                case DIGEST -> digest(frame.getDigest());
                case UPDATES -> {
                    MapFrame.Updates updates = frame.getUpdates();
                    yield new MapMessage.Updates(
                            vector(updates.getAfter()), vector(updates.getUpTo()), items(updates.getItemsList()));
                }
                case TOO_FAR -> new MapMessage.TooFar();
                case ASK_DIFFERENCE -> askDifference(frame.getAskDifference());
                case BUCKET -> {
                    MapFrame.Bucket bucket = frame.getBucket();
                    yield new MapMessage.Bucket(
                            bucket.getComparison(),
                            bucket(bucket.getBucket()),
                            vector(bucket.getSeen()),
                            items(bucket.getItemsList()));
                }
                case ASK_KEY -> {
                    MapFrame.AskKey ask = frame.getAskKey();
                    yield new MapMessage.AskKey(
                            ask.getRequest(), ask.hasKey() ? Optional.of(ask.getKey()) : Optional.empty());
                }
                case KEY_STATE -> {
                    MapFrame.KeyState state = frame.getKeyState();
                    yield new MapMessage.KeyState(
                            state.getRequest(),
                            vector(state.getSeen()),
                            state.hasItem() ? Optional.of(item(state.getItem())) : Optional.empty());
                }
                default -> throw new MalformedMessageException("a message of an unknown kind");
            };
        }

        private MapMessage digest(MapFrame.Digest digest) throws MalformedMessageException {
            require(digest.getPurpose() >= 0 && digest.getPurpose() < PURPOSES_BY_CODE.size(), "an unknown purpose");
            return new MapMessage.Digest(
                    PURPOSES_BY_CODE.get(digest.getPurpose()),
                    vector(digest.getSeen()),
                    digest.getHash(),
                    time(digest.getMillis(), digest.getCount()),
                    Math.max(0, digest.getWallMillis()));
        }

        private static MapMessage askDifference(MapFrame.AskDifference ask) throws MalformedMessageException {
            require(
                    ask.getHashesCount() == 0 || ask.getHashesCount() == MapMessage.BUCKETS,
                    "another number of hashes than of parts");
            return new MapMessage.AskDifference(
                    ask.getComparison(),
                    bucket(ask.getFrom()),
                    ask.getHashesList().stream().mapToLong(Long::longValue).toArray());
        }

        private static int bucket(int number) throws MalformedMessageException {
            require(number >= 0 && number <= MapMessage.BUCKETS, "an invalid number of a part");
            return number;
        }

        private Replica run(int number) throws MalformedMessageException {
            require(number >= 0 && number < runs.size(), "an unknown run of a node");
            return runs.get(number);
        }

        private List<Dot> entries(MapFrame.Vector vector) throws MalformedMessageException {
            require(vector.getRunsCount() == vector.getNumbersCount(), "another number of runs than of writes");
            require(vector.getRunsCount() <= runs.size(), "a run of a node twice");
            List<Dot> dots = new ArrayList<>(vector.getRunsCount());
            for (int i = 0; i < vector.getRunsCount(); i++) {
                dots.add(dot(vector.getRuns(i), vector.getNumbers(i)));
            }
            return dots;
        }

        private VersionVector vector(MapFrame.Vector vector) throws MalformedMessageException {
            Optional<VersionVector> departed =
                    vector.hasDeparted() ? cache.find(vector.getDeparted()) : Optional.of(VersionVector.EMPTY);
            hasCacheMiss |= departed.isEmpty();
            VersionVector read = departed.orElse(VersionVector.EMPTY).withAll(entries(vector));
            cache.add(read);
            return read;
        }

        private Dot dot(int run, long number) throws MalformedMessageException {
            require(number > 0, "a write without a number");
            return new Dot(run(run), number);
        }

        private static HybridTime time(long millis, long count) throws MalformedMessageException {
            require(millis >= 0 && count >= 0, "a time before 1970");
            return new HybridTime(millis, count);
        }

        private List<MapMessage.Item> items(List<MapFrame.Item> items) throws MalformedMessageException {
            List<MapMessage.Item> read = new ArrayList<>(items.size());
            for (MapFrame.Item item : items) {
                read.add(item(item));
            }
            return read;
        }

        private MapMessage.Item item(MapFrame.Item item) throws MalformedMessageException {
            List<Version> present = new ArrayList<>(item.getVersionsCount());
            // Otherwise a few bytes per key could each demand a copy of all cached entries.
            require(!item.getHistory().hasDeparted(), "a fingerprint in the history of a key");
            VersionVector history = VersionVector.EMPTY.withAll(entries(item.getHistory()));
            for (MapFrame.Version version : item.getVersionsList()) {
                Dot dot = dot(version.getRun(), version.getNumber());
                require(history.contains(dot), "a version that is missing in its history");
                require(
                        present.isEmpty()
                                || present.get(present.size() - 1).dot().compareTo(dot) < 0,
                        "versions out of their order");
                ByteString value = version.getValue();
                present.add(new Version(
                        dot,
                        time(version.getMillis(), version.getCount()),
                        version.hasValue() ? value.toByteArray() : null));
            }
            return new MapMessage.Item(item.getKey(), new Versions(history, present));
        }

        private static void require(boolean condition, String otherwise) throws MalformedMessageException {
            if (!condition) {
                throw new MalformedMessageException(otherwise);
            }
        }
    }
}
