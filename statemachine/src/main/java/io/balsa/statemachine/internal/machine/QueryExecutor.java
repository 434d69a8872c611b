package io.balsa.statemachine.internal.machine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.AwaitBarrier;
import io.balsa.statemachine.internal.proto.AwaitCounter;
import io.balsa.statemachine.internal.proto.AwaitLock;
import io.balsa.statemachine.internal.proto.AwaitedBarrier;
import io.balsa.statemachine.internal.proto.BarrierState;
import io.balsa.statemachine.internal.proto.Chunk;
import io.balsa.statemachine.internal.proto.CounterState;
import io.balsa.statemachine.internal.proto.GetBarrier;
import io.balsa.statemachine.internal.proto.GetCounter;
import io.balsa.statemachine.internal.proto.GetSession;
import io.balsa.statemachine.internal.proto.ListServices;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.RegisteredService;
import io.balsa.statemachine.internal.proto.ServiceEvents;
import io.balsa.statemachine.internal.proto.ServiceList;
import io.balsa.statemachine.internal.proto.ServiceStatus;
import io.balsa.statemachine.internal.proto.SessionState;
import io.balsa.statemachine.internal.proto.WatchKeys;
import io.balsa.statemachine.internal.proto.WatchServices;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.counters.Counter;
import io.balsa.statemachine.internal.state.keys.KeyQueries;
import io.balsa.statemachine.internal.state.locks.LockQueries;
import io.balsa.statemachine.internal.state.services.EventHistory;
import io.balsa.statemachine.internal.state.services.StoredEvent;
import io.balsa.statemachine.internal.state.sessions.Arrival;
import io.balsa.statemachine.internal.state.sessions.Barrier;
import io.balsa.statemachine.internal.state.sessions.LiveSession;
import io.balsa.statemachine.internal.state.sessions.ServiceKey;
import io.balsa.statemachine.internal.state.tables.Checks;
import io.balsa.statemachine.internal.state.tables.CounterKey;
import io.balsa.statemachine.internal.state.tables.ForgottenChanges;
import io.balsa.statemachine.internal.state.tables.ParkedReads;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.twophase.LockedReads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Answers queries from the current state. For a query without an answer yet, it tells the change to wait for. */
final class QueryExecutor {
    /** Commands wait while a list is made. After so many skipped instances, a page is filled with whatever follows. */
    private static final int MAX_SKIPPED_INSTANCES = 10_000;

    /** How long the histories wait for a watch to ask for its next chunk. */
    private static final long CHUNK_TIMEOUT_MILLIS = 10_000;

    private final StateMachineLimits limits;
    private final Checks checks;
    private final CoordinationState state;
    private final LockQueries locks;
    private final KeyQueries keys;
    private long extendedUntilMillis;
    private final LockedReads lockedReads;

    QueryExecutor(StateMachineLimits limits, CoordinationState state) {
        this.limits = limits;
        this.checks = new Checks(limits);
        this.state = state;
        this.locks = new LockQueries(limits, state.clock(), state.locks());
        this.keys = new KeyQueries(limits, state.clock(), state.keyValues(), state.clock()::presentMillis);
        this.lockedReads = new LockedReads(limits, state.clock(), state.keyValues(), state.parts());
    }

    static Answer refused(Refused refused) {
        return Answer.newBuilder().setError(refused.error()).build();
    }

    static Query parse(byte[] bytes) throws Refused {
        Query query;
        try {
            query = Query.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw Refused.invalid("not a query");
        }
        if (query.getVersion() != FormatVersions.QUERY) {
            throw Refused.invalid("the query has format " + Integer.toUnsignedString(query.getVersion())
                    + ", and this server knows only " + FormatVersions.QUERY
                    + "; use a client of the server's version");
        }
        return query;
    }

    /** The answer, or empty if the query must wait. The answer to an invalid query is an error. */
    Optional<Answer> answer(Query query) {
        long generation = state.generation();
        if (query.getGeneration() == generation) {
            return answerInGeneration(query);
        }
        Optional<Answer> answer = query.getGeneration() == 0 || query.getMayBeOld()
                ? answerInGeneration(query)
                : Optional.of(refused(Refused.otherGeneration()));
        return answer.map(known -> known.toBuilder().setGeneration(generation).build());
    }

    private Optional<Answer> answerInGeneration(Query query) {
        try {
            if (lockedReads.mustWait(query)) {
                return Optional.empty();
            }
            return switch (query.getQueryCase()) {
                case GET_LOCK -> Optional.of(locks.get(query.getGetLock()));
                case AWAIT_LOCK -> locks.await(query.getAwaitLock());
                case LIST_LOCKS -> Optional.of(locks.list(query.getListLocks()));
                case LIST_KEYS -> Optional.of(lockedReads.checked(query, keys.list(query.getListKeys())));
                case WATCH_LOCK -> locks.watch(query.getWatchLock());
                case LIST_SERVICES -> Optional.of(services(query.getListServices()));
                case WATCH_SERVICES -> watch(query.getWatchServices()).map(this::noteChunk);
                case GET_KEY -> Optional.of(withParts(lockedReads.checked(query, keys.get(query.getGetKey()))));
                case WATCH_KEY -> keys.watch(query.getWatchKey());
                case WATCH_KEYS -> keys.watch(query.getWatchKeys()).map(this::noteChunk);
                case GET_SESSION -> Optional.of(session(query.getGetSession()));
                case GET_COUNTER -> Optional.of(counter(query.getGetCounter()));
                case AWAIT_COUNTER -> awaitCounter(query.getAwaitCounter());
                case GET_BARRIER -> Optional.of(barrier(query.getGetBarrier()));
                case AWAIT_BARRIER -> awaitBarrier(query.getAwaitBarrier());
                case LIST_ACCESS ->
                    Optional.of(Answer.newBuilder()
                            .setAccessList(state.access().list())
                            .build());
                case LIST_PARTS ->
                    Optional.of(Answer.newBuilder()
                            .setPartList(state.groupTransactions().list())
                            .build());
                case QUERY_NOT_SET -> throw Refused.unknownQuery();
            };
        } catch (Refused refused) {
            return Optional.of(refused(refused));
        }
    }

    private Answer noteChunk(Answer answer) {
        if (answer.getKeyEvents().hasChunk() || answer.getServiceEvents().hasChunk()) {
            extendedUntilMillis = state.clock().presentMillis() + CHUNK_TIMEOUT_MILLIS;
        }
        return answer;
    }

    /**
     * Called before each entry. An entry that comes in chunks may be larger than its whole history. While a watch reads one, the histories
     * borrow the memory that the state does not use. That includes all that such an entry has deleted.
     */
    void limitHistories(long unusedStateBytes) {
        long extraBytes = state.clock().millis() < extendedUntilMillis ? Math.max(0, unusedStateBytes) : 0;
        long ofServices = state.history().forgetDropped(extraBytes);
        state.keyValues().table().history().extendBy(extraBytes - ofServices);
    }

    /** Says in the answer whether parts of transactions over several groups are prepared. */
    private Answer withParts(Answer answer) {
        return state.parts().size() == 0 || !answer.hasKeyState()
                ? answer
                : answer.toBuilder()
                        .setKeyState(answer.getKeyState().toBuilder().setHasPreparedParts(true))
                        .build();
    }

    /** The change that a query without an answer waits for. */
    ParkedReads.Topic topicOf(Query query) {
        return switch (query.getQueryCase()) {
            case AWAIT_LOCK -> {
                AwaitLock await = query.getAwaitLock();
                yield new ParkedReads.LockTopic(await.getName(), await.getSession(), await.getHolder());
            }
            case WATCH_LOCK -> new ParkedReads.HoldersTopic(query.getWatchLock().getName());
            case WATCH_SERVICES -> {
                WatchServices watch = query.getWatchServices();
                yield watch.getOnlyChecked() && watch.getName().isEmpty()
                        ? new ParkedReads.CheckedTopic()
                        : new ParkedReads.ServiceTopic(watch.getName());
            }
            case WATCH_KEY -> new ParkedReads.KeyTopic(query.getWatchKey().getKey());
            case WATCH_KEYS -> {
                WatchKeys watch = query.getWatchKeys();
                yield watch.getOnlyThisKey()
                        ? new ParkedReads.KeyTopic(watch.getPrefix())
                        : new ParkedReads.KeysTopic(watch.getPrefix());
            }
            case AWAIT_COUNTER -> {
                AwaitCounter await = query.getAwaitCounter();
                yield new ParkedReads.CounterTopic(new CounterKey(await.getKind(), await.getName()), await.getAtMost());
            }
            case AWAIT_BARRIER -> {
                AwaitBarrier await = query.getAwaitBarrier();
                yield new ParkedReads.BarrierTopic(await.getName(), await.getSession(), await.getHolder());
            }
            case GET_KEY -> new ParkedReads.UnlockedKeyTopic(query.getGetKey().getKey());
            case LIST_KEYS -> ParkedReads.UnlockedKeyTopic.ANY;
            case GET_COUNTER ->
                new ParkedReads.UnlockedCounterTopic(new CounterKey(
                        query.getGetCounter().getKind(), query.getGetCounter().getName()));
            default -> throw new IllegalArgumentException(query.getQueryCase() + " is answered at once");
        };
    }

    /**
     * The query with which a watch goes on after an answer. Empty if the answer is the last: to a read that is no watch, or when there are
     * more changes than one answer holds. The client then asks for the others when it has handled these.
     */
    Optional<Query> further(Query query, Answer answer) {
        Query.Builder next = query.toBuilder();
        long index = state.clock().index();
        if (query.hasWatchLock() && answer.hasLockState()) {
            next.getWatchLockBuilder().setSeenVersion(answer.getLockState().getVersion());
        } else if (query.hasWatchKey() && answer.hasKeyState()) {
            next.getWatchKeyBuilder().setSeenRevision(answer.getKeyState().getRevision());
        } else if (query.hasWatchServices() && answer.getServiceEvents().getThroughIndex() >= index) {
            next.getWatchServicesBuilder()
                    .setAfterIndex(answer.getServiceEvents().getThroughIndex())
                    .clearSkipEvents();
        } else if (query.hasWatchKeys() && answer.getKeyEvents().getThroughRevision() >= index) {
            next.getWatchKeysBuilder().clearAfterRevision().clearSkipEvents();
        } else {
            return Optional.empty();
        }
        return Optional.of(next.build());
    }

    /**
     * The form of a query that is parked: a watch has seen everything up to now. For keys, equal watches then have equal queries, whenever they
     * came, and share their answers. No server has the changes of keys before its present state was restored, so the revision would not matter
     * after a restore.
     */
    Query whileParked(Query query) {
        if (query.hasWatchKeys()
                && query.getWatchKeys().getAfterRevision() <= state.clock().index()) {
            return query.toBuilder()
                    .setWatchKeys(query.getWatchKeys().toBuilder()
                            .clearAfterRevision()
                            .clearSkipEvents())
                    .build();
        }
        return after(state.clock().index(), query);
    }

    /**
     * The form of a parked query for the check after an entry. Earlier entries had no event for it, otherwise it would have been
     * answered. So a watch continues at this entry, even if the history has dropped events of other services meanwhile.
     */
    Query whenWoken(Query parked) {
        return after(state.clock().index() - 1, parked);
    }

    private static Query after(long seenIndex, Query query) {
        if (query.hasWatchKeys() && query.getWatchKeys().getAfterRevision() < seenIndex) {
            return query.toBuilder()
                    .setWatchKeys(query.getWatchKeys().toBuilder()
                            .setAfterRevision(seenIndex)
                            .clearSkipEvents())
                    .build();
        }
        if (!query.hasWatchServices() || query.getWatchServices().getAfterIndex() >= seenIndex) {
            return query;
        }
        return query.toBuilder()
                .setWatchServices(query.getWatchServices().toBuilder()
                        .setAfterIndex(seenIndex)
                        .clearSkipEvents())
                .build();
    }

    private Answer services(ListServices query) throws Refused {
        checks.nameOrEmpty("the service's name", query.getName());
        ServiceKey last = new ServiceKey(query.getAfterName(), query.getAfterId());
        if (!query.getName().isEmpty() && !last.name().isEmpty() && !last.name().equals(query.getName())) {
            throw Refused.invalid("after_name is another service");
        }
        ServiceList.Builder answer =
                ServiceList.newBuilder().setIndex(state.clock().index());
        if (!query.getOnlyId().isEmpty()) {
            state.services()
                    .find(new ServiceKey(query.getName(), query.getOnlyId()))
                    .ifPresent(answer::addServices);
            if (query.getSinceIndex() > 0) {
                addChanges(query, 0, answer);
            }
            return Answer.newBuilder().setServiceList(answer).build();
        }
        long bytes = 0;
        int skipped = 0;
        for (RegisteredService service : state.services().after(query.getName(), last)) {
            if (query.getSkipHealthy() && !isUnhealthy(service) && skipped < MAX_SKIPPED_INSTANCES) {
                skipped++;
                continue;
            }
            bytes += service.getSerializedSize();
            boolean isFull =
                    bytes > limits.of(StateLimit.ANSWER_BYTES) || answer.getServicesCount() == query.getLimit();
            if (isFull && query.getInParts() && answer.getServicesCount() > 0) {
                return Answer.newBuilder()
                        .setServiceList(answer.setHasMore(true))
                        .build();
            }
            if (bytes > limits.of(StateLimit.ANSWER_BYTES)) {
                throw Refused.limit("the list has more than " + limits.of(StateLimit.ANSWER_BYTES) + " bytes");
            }
            answer.addServices(service);
        }
        if (query.getSinceIndex() > 0) {
            addChanges(query, bytes, answer);
        }
        return Answer.newBuilder().setServiceList(answer).build();
    }

    private static boolean isUnhealthy(RegisteredService service) {
        return service.getIsFailingCheck()
                || service.getInstance().getStatus() == ServiceStatus.SERVICE_STATUS_UNHEALTHY;
    }

    /** Adds the changes since the first part of a list was read. */
    private void addChanges(ListServices query, long listBytes, ServiceList.Builder answer) {
        EventHistory history = state.history();
        boolean isKnown = history.isComplete(query.getSinceIndex());
        long bytes = listBytes;
        List<StoredEvent> changes = new ArrayList<>();
        if (isKnown) {
            for (List<StoredEvent> group : history.after(query.getSinceIndex())) {
                List<StoredEvent> events = matching(group, query.getName()).stream()
                        .filter(event ->
                                query.getOnlyId().isEmpty() || event.id().equals(query.getOnlyId()))
                        .toList();
                bytes += sizeOf(events);
                // A list with changes may be twice as long as other answers. A frame has room for it.
                if (bytes > 2L * limits.of(StateLimit.ANSWER_BYTES)) {
                    isKnown = false;
                    break;
                }
                changes.addAll(events);
            }
        }
        if (isKnown) {
            answer.setHasChanges(true).setUnknownFields(StoredEvent.asField(ServiceList.CHANGES_FIELD_NUMBER, changes));
            answer.setWasRemovedByOperator(
                    !query.getOnlyId().isEmpty() && changes.stream().anyMatch(StoredEvent::isByOperator));
        } else {
            answer.clearServices().setIsOutdated(true);
        }
    }

    private Optional<Answer> watch(WatchServices query) throws Refused {
        checks.nameOrEmpty("the service's name", query.getName());
        if (query.getAfterIndex() < 0 || query.getMaxEvents() < 0 || query.getSkipEvents() < 0) {
            throw Refused.invalid("after_index, max_events or skip_events is too large");
        }
        EventHistory history = state.history();
        if (!history.canResume(query.getName(), query.getAfterIndex())) {
            return Optional.of(ForgottenChanges.compacted(history.droppedThrough() + 1));
        }
        int maxEvents = query.getMaxEvents() == 0 ? Integer.MAX_VALUE : query.getMaxEvents();
        ServiceEvents.Builder answer =
                ServiceEvents.newBuilder().setThroughIndex(state.clock().index());
        long bytes = 0;
        List<StoredEvent> found = new ArrayList<>();
        for (List<StoredEvent> group : history.forWatchAfter(query.getAfterIndex())) {
            long index = group.get(0).index();
            List<StoredEvent> events = matching(group, query.getName());
            bytes += sizeOf(events);
            boolean first = found.isEmpty();
            if (query.getSkipEvents() > 0 && index == query.getAfterIndex() + 1) {
                return Optional.of(chunk(index, events, query.getSkipEvents()));
            }
            if (first && (bytes > limits.of(StateLimit.ANSWER_BYTES) || events.size() > limits.of(StateLimit.EVENTS))) {
                return Optional.of(chunk(index, events, 0));
            }
            if (!first && (found.size() + events.size() > maxEvents || bytes > limits.of(StateLimit.ANSWER_BYTES))) {
                answer.setThroughIndex(index - 1);
                break;
            }
            found.addAll(events);
        }
        if (found.isEmpty()) {
            return Optional.empty();
        }
        answer.setUnknownFields(StoredEvent.asField(ServiceEvents.EVENTS_FIELD_NUMBER, found));
        return Optional.of(Answer.newBuilder().setServiceEvents(answer).build());
    }

    /** @param offset the number of events to skip */
    private Answer chunk(long index, List<StoredEvent> ofEntry, int offset) {
        int start = Math.min(offset, ofEntry.size());
        int end = start;
        long bytes = 0;
        for (; end < ofEntry.size(); end++) {
            bytes += ofEntry.get(end).encoded().size();
            if (bytes > limits.maxChunkBytes() && end > start) {
                break;
            }
        }
        boolean isLast = end == ofEntry.size();
        return Answer.newBuilder()
                .setServiceEvents(ServiceEvents.newBuilder()
                        .setThroughIndex(isLast ? index : index - 1)
                        .setChunk(Chunk.newBuilder().setOffset(offset).setIsLast(isLast))
                        .setUnknownFields(
                                StoredEvent.asField(ServiceEvents.EVENTS_FIELD_NUMBER, ofEntry.subList(start, end))))
                .build();
    }

    private static List<StoredEvent> matching(List<StoredEvent> events, String name) {
        return name.isEmpty()
                ? events
                : events.stream().filter(event -> event.name().equals(name)).toList();
    }

    private static long sizeOf(List<StoredEvent> events) {
        long bytes = 0;
        for (StoredEvent event : events) {
            bytes += event.encoded().size();
        }
        return bytes;
    }

    private Answer counter(GetCounter query) throws Refused {
        return answer(state.counters().find(state.counters().checked(query.getKind(), query.getName())));
    }

    private Optional<Answer> awaitCounter(AwaitCounter query) throws Refused {
        Counter counter = state.counters().find(state.counters().checked(query.getKind(), query.getName()));
        return counter.value() > query.getAtMost() ? Optional.empty() : Optional.of(answer(counter));
    }

    private static Answer answer(Counter counter) {
        return Answer.newBuilder()
                .setCounterState(
                        CounterState.newBuilder().setValue(counter.value()).setChangedIndex(counter.changedIndex()))
                .build();
    }

    private Answer barrier(GetBarrier query) throws Refused {
        checks.name("the barrier's name", query.getName());
        BarrierState.Builder answer = BarrierState.newBuilder();
        Barrier barrier = state.barriers().find(query.getName());
        if (barrier != null) {
            answer.setParties(barrier.parties()).setWaiting(barrier.waitingCount());
        }
        return Answer.newBuilder().setBarrierState(answer).build();
    }

    private Optional<Answer> awaitBarrier(AwaitBarrier query) throws Refused {
        checks.name("the barrier's name", query.getName());
        Barrier barrier = state.barriers().find(query.getName());
        Arrival arrival = barrier == null ? null : barrier.find(query.getSession(), query.getHolder());
        if (arrival != null && !arrival.hasPassed()) {
            return Optional.empty();
        }
        AwaitedBarrier.Builder answer = AwaitedBarrier.newBuilder();
        if (arrival != null) {
            answer.setPassed(true).setGeneration(arrival.generation());
        }
        return Optional.of(Answer.newBuilder().setAwaitedBarrier(answer).build());
    }

    private Answer session(GetSession query) {
        SessionState.Builder answer = SessionState.newBuilder();
        LiveSession session = state.sessions().find(query.getSession());
        if (session != null) {
            answer.setOpen(true)
                    .setTtlMillis(session.ttlMillis())
                    .setDeadlineMillis(session.deadlineMillis())
                    .setClientName(session.clientName());
        }
        return Answer.newBuilder().setSessionState(answer).build();
    }
}
