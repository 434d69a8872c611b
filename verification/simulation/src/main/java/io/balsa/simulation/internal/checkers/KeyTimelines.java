package io.balsa.simulation.internal.checkers;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.core.LogEntry;
import io.balsa.simulation.WorkloadContext;
import io.balsa.statemachine.CoordinationStateMachine;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Lifetime;
import io.balsa.statemachine.internal.proto.ListKeys;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.Transacted;
import io.balsa.statemachine.session.KeyChange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The values of each key over the length of the log, computed from the log and the results of its commands. Reads that are not linearizable,
 * pages and watches are checked against it. It also computes when values end by themselves, and checks that they do.
 */
public final class KeyTimelines {
    /** The revision of a key without a value. */
    public static final long ABSENT = 0;

    /** What the keys whose values may end by themselves begin with. */
    public static final String ENDING = "e/";

    /** The prefix of the keys that transactions use. */
    public static final String TRANSACTED = "t/";

    private static final long NEVER = Long.MAX_VALUE;
    private static final Value NONE = new Value("", ABSENT, NEVER, 0);

    /** The order of keys: that of their UTF-8 bytes. */
    private static final Comparator<String> ORDER = (one, other) ->
            Arrays.compareUnsigned(one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));

    private static final byte[] LIST_ENDING = Query.newBuilder()
            .setVersion(ServiceWatchers.QUERY_VERSION)
            .setListKeys(ListKeys.newBuilder().setPrefix(ENDING))
            .build()
            .toByteArray();

    /**
     * A value of a key.
     *
     * @param untilMillis when it ends by the replicated clock
     * @param session with which it ends, or 0
     */
    public record Value(String text, long revision, long untilMillis, long session) {
        private boolean isThere() {
            return revision != ABSENT;
        }
    }

    /**
     * A change of a key.
     *
     * @param text empty if the key has no value afterwards
     * @param before the revision of the value before, or {@link #ABSENT}
     */
    record Change(KeyChange.Kind kind, String key, String text, long revision, long before) {}

    private final WorkloadContext context;
    private final CoordinationStateMachine reference;
    private final SessionTimes sessions;
    private final NavigableMap<String, NavigableMap<Long, Value>> timelines = new TreeMap<>(ORDER);
    private final NavigableMap<Long, List<Change>> changes = new TreeMap<>();
    /** The keys whose present values end by themselves. */
    private final Map<String, Value> ending = new HashMap<>();

    private long applied;
    private long ended;
    private long latestEndMillis;

    /** @param reference a state machine that has applied all entries up to the present one */
    public KeyTimelines(WorkloadContext context, CoordinationStateMachine reference, SessionTimes sessions) {
        this.context = context;
        this.reference = reference;
        this.sessions = sessions;
    }

    /** The last entry that a server has applied. */
    public long applied() {
        return applied;
    }

    /** How many values have ended by themselves. */
    public long ended() {
        return ended;
    }

    /** By how much a value has outlived its time at most, by the replicated clock. */
    public long latestEndMillis() {
        return latestEndMillis;
    }

    /** Called for every entry, because each one advances the time. */
    public void pass(LogEntry entry) {
        applied = entry.index();
        List.copyOf(ending.entrySet()).forEach(each -> {
            Value value = each.getValue();
            if (value.untilMillis <= entry.timeMillis()) {
                latestEndMillis = Math.max(latestEndMillis, entry.timeMillis() - value.untilMillis);
                end(entry, KeyChange.Kind.EXPIRED, each.getKey());
            } else if (value.session != 0 && !sessions.lasts(value.session)) {
                end(entry, KeyChange.Kind.SESSION_ENDED, each.getKey());
            }
        });
    }

    private void end(LogEntry entry, KeyChange.Kind kind, String key) {
        ended++;
        set(entry, kind, key, NONE);
    }

    /** Called when a command is executed. A repeated command is reported only once. */
    public void executed(LogEntry entry, Command command, Result result) {
        switch (command.getOperationCase()) {
            case PUT ->
                written(
                        entry,
                        command,
                        command.getPut().getKey(),
                        command.getPut().getValue(),
                        command.getPut().getLifetime(),
                        result);
            case COMPARE_AND_SET ->
                written(
                        entry,
                        command,
                        command.getCompareAndSet().getKey(),
                        command.getCompareAndSet().getNewValue(),
                        command.getCompareAndSet().getLifetime(),
                        result);
            case DELETE -> {
                if (result.hasDeleted()) {
                    delete(entry, command.getDelete().getKey());
                }
            }
            case DELETE_KEYS -> {
                if (result.hasKeysDeleted()) {
                    at(
                                    entry.index(),
                                    key -> key.startsWith(
                                            command.getDeleteKeys().getPrefix()))
                            .keySet()
                            .forEach(key -> delete(entry, key));
                }
            }
            case TRANSACT -> transact(entry, command, command.getTransact(), result.getTransacted());
            case CLOSE_SESSION -> pass(entry);
            default -> {
                // All other commands change no key.
            }
        }
    }

    private void transact(LogEntry entry, Command command, Transact transact, Transacted done) {
        if (done.getRevision() == 0 || done.getFailedAction() != 0) {
            return;
        }
        List<Action> actions = done.getFailedCondition() == 0 ? transact.getThenList() : transact.getOtherwiseList();
        for (int i = 0; i < actions.size(); i++) {
            Action action = actions.get(i);
            if (action.hasPut()) {
                written(
                        entry,
                        command,
                        action.getPut().getKey(),
                        action.getPut().getValue(),
                        action.getPut().getLifetime(),
                        done.getResults(i).getCommand());
            } else if (action.hasDelete()) {
                delete(entry, action.getDelete().getKey());
            }
        }
    }

    private void written(
            LogEntry entry, Command command, String key, ByteString text, Lifetime lifetime, Result result) {
        Value before = timeline(key).lastEntry().getValue();
        if (lifetime.getKeep() && command.hasPut() && !result.hasError()) {
            context.require(
                    result.hasWritten() == before.isThere(),
                    "value-lifetime",
                    () -> "entry " + entry.index() + " keeps the lifetime of " + key + ", which was " + before
                            + ", with the result " + result.getOutcomeCase());
        }
        if (result.hasWritten()) {
            long revision = result.getWritten().getRevision();
            Value value = lifetime.getKeep()
                    ? new Value(text.toStringUtf8(), revision, before.untilMillis, before.session)
                    : new Value(
                            text.toStringUtf8(),
                            revision,
                            lifetime.hasTtlMillis() ? entry.timeMillis() + lifetime.getTtlMillis() : NEVER,
                            lifetime.getWithSession() ? command.getSession() : 0);
            set(entry, KeyChange.Kind.WRITTEN, key, value);
        }
    }

    private void delete(LogEntry entry, String key) {
        if (timeline(key).lastEntry().getValue().isThere()) {
            set(entry, KeyChange.Kind.DELETED, key, NONE);
        }
    }

    private void set(LogEntry entry, KeyChange.Kind kind, String key, Value value) {
        long before = timeline(key).lastEntry().getValue().revision;
        timeline(key).put(entry.index(), value);
        changes.computeIfAbsent(entry.index(), index -> new ArrayList<>())
                .add(new Change(kind, key, value.text, entry.index(), before));
        if (value.untilMillis != NEVER || value.session != 0) {
            ending.put(key, value);
        } else {
            ending.remove(key);
        }
    }

    private NavigableMap<Long, Value> timeline(String key) {
        return timelines.computeIfAbsent(key, name -> new TreeMap<>(Map.of(0L, NONE)));
    }

    /** Called at the end of an entry. Checks that no value has ended too early or too late. */
    public void settle(LogEntry entry) {
        if (ending.isEmpty() && !changes.containsKey(entry.index())) {
            return;
        }
        Map<String, Long> expected = new TreeMap<>(ORDER);
        at(entry.index(), key -> key.startsWith(ENDING)).forEach((key, value) -> expected.put(key, value.revision));
        Map<String, Long> there = endingValuesOfReference();
        context.require(
                there.equals(expected),
                "value-lifetime",
                () -> String.format(
                        Locale.ROOT,
                        "after entry %d there are the values %s, but according to the log these: %s",
                        entry.index(),
                        there,
                        expected));
    }

    private Map<String, Long> endingValuesOfReference() {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        reference.read(LIST_ENDING, reply);
        Map<String, Long> values = new TreeMap<>(ORDER);
        try {
            Answer.parseFrom(reply.join())
                    .getKeyList()
                    .getKeysList()
                    .forEach(key -> values.put(key.getKey(), key.getRevision()));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the list of keys can't be read", e);
        }
        return values;
    }

    // ---- what clients were told ------------------------------------------------------------------------------------

    /** The keys and their values after an entry, in their order. */
    public NavigableMap<String, Value> at(long index, Predicate<String> keys) {
        NavigableMap<String, Value> values = new TreeMap<>(ORDER);
        timelines.forEach((key, timeline) -> {
            Value value = timeline.floorEntry(index).getValue();
            if (value.isThere() && keys.test(key)) {
                values.put(key, value);
            }
        });
        return values;
    }

    /** The changes after an entry, up to another one. */
    List<Change> changes(long after, long through, Predicate<String> keys) {
        return changes.subMap(after, false, through, true).values().stream()
                .flatMap(List::stream)
                .filter(change -> keys.test(change.key))
                .toList();
    }

    /**
     * The first index at or after another one at which a key had a value.
     *
     * @return empty if the key never had it
     */
    public OptionalLong firstIndexOf(String key, long revision, String text, long floor) {
        NavigableMap<Long, Value> timeline = timeline(key);
        for (Map.Entry<Long, Value> each :
                timeline.tailMap(timeline.floorKey(floor), true).entrySet()) {
            if (each.getValue().revision == revision && each.getValue().text.equals(text)) {
                return OptionalLong.of(Math.max(floor, each.getKey()));
            }
        }
        return OptionalLong.empty();
    }
}
