package io.balsa.statemachine.internal.state.twophase;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.CommitParts;
import io.balsa.statemachine.internal.proto.Condition;
import io.balsa.statemachine.internal.proto.FinishParts;
import io.balsa.statemachine.internal.proto.ForgetTransactions;
import io.balsa.statemachine.internal.proto.IdentifyGroup;
import io.balsa.statemachine.internal.proto.ListedTransaction;
import io.balsa.statemachine.internal.proto.PartList;
import io.balsa.statemachine.internal.proto.PreparePart;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.SnapshotDecision;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.TransactionId;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.sessions.LiveSession;
import io.balsa.statemachine.internal.state.sessions.Results;
import io.balsa.statemachine.internal.state.sessions.SessionTable;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.SnapshotSection;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.tables.StateTable;
import io.balsa.statemachine.internal.state.time.ReplicatedClock;
import io.balsa.statemachine.internal.state.transactions.TransactionExecutor;
import io.balsa.statemachine.internal.state.users.AccessTable;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Executes what this group has to do for transactions over several groups.
 *
 * <p>As the primary, it decides by the entry that executes its own part, and keeps the decision until all other parts are finished. What it has no
 * decision for is not committed. To undo a transaction, it remembers only the highest number of the session: the transactions before it were begun
 * earlier, so they are overdue too.
 */
public final class PartExecutor {
    private static final int ID_DIGITS = 32;

    /** The heap of a decision without the ids of the participants, which many of them share. */
    private static final int DECISION_HEAP_BYTES = 500;

    private static final int PARTICIPANT_HEAP_BYTES = 90;

    /**
     * A transaction that this group has committed as the primary.
     *
     * @param participants the ids of the groups that had prepared a part
     * @param index of the entry that has committed it
     * @param user that has committed it, as {@link AccessTable#ownerOf} says
     */
    public record Decision(TransactionId id, List<String> participants, long index, long sinceMillis, String user) {}

    private final StateMachineLimits limits;
    private final ReplicatedClock clock;
    private final SessionTable sessions;
    private final AccessTable access;
    private final TransactionExecutor transactions;
    private final PreparedParts parts;
    private final PartEffects effects;
    private final Map<TransactionId, Decision> decisions = new HashMap<>();
    private final StateTable<Long, Decision> decisionsByIndex = StateTable.sorted();

    private int participantCount;
    private String group = "";

    public PartExecutor(
            StateMachineLimits limits,
            ReplicatedClock clock,
            SessionTable sessions,
            AccessTable access,
            TransactionExecutor transactions,
            PreparedParts parts,
            PartEffects effects) {
        this.limits = limits;
        this.clock = clock;
        this.sessions = sessions;
        this.access = access;
        this.transactions = transactions;
        this.parts = parts;
        this.effects = effects;
    }

    /** The id of this group; empty if it has none yet. */
    public String group() {
        return group;
    }

    public PreparedParts parts() {
        return parts;
    }

    // ---- as a participant ------------------------------------------------------------------------------------------

    public Result prepare(Command command) throws Refused {
        PreparePart request = command.getPreparePart();
        checkId(request.getId());
        requireGroup(request.getParticipant());
        if (parts.find(request.getId()) != null) {
            throw Refused.invalid("this part is prepared already");
        }
        checkPart(request.getPart());
        if (parts.size() >= limits.of(StateLimit.PREPARED_PARTS)
                || parts.bytes() + request.getSerializedSize() > limits.of(StateLimit.PREPARED_BYTES)) {
            throw Refused.limit("too many transactions over several groups are not finished");
        }
        Result result = effects.preview(request.getPart());
        if (result.getTransacted().getFailedCondition() == 0
                && result.getTransacted().getFailedAction() == 0) {
            add(new PreparedParts.Part(request, clock.index(), clock.millis(), access.ownerOf(command)));
        }
        return result;
    }

    private void add(PreparedParts.Part part) {
        parts.add(part);
        effects.reserve(part.command().getPart());
    }

    /**
     * Nothing can refuse the actions of a prepared part later. So they don't depend on a session, and locks and services are not among them. The primary
     * has no such limit.
     */
    private void checkPart(Transact part) throws Refused {
        if (part.getOtherwiseCount() > 0) {
            throw Refused.invalid("a part has no other actions for conditions that do not hold");
        }
        for (Condition condition : part.getConditionsList()) {
            if (!condition.hasKey() && !condition.hasCounter()) {
                throw Refused.invalid(
                        "only one of the groups can have conditions on other things than single keys and counters");
            }
        }
        for (Action action : part.getThenList()) {
            boolean isPossible =
                    switch (action.getActionCase()) {
                        case PUT -> !action.getPut().getLifetime().getWithSession();
                        case DELETE, UPDATE_COUNTER, GET_KEY, GET_COUNTER -> true;
                        default -> false;
                    };
            if (!isPossible) {
                throw Refused.invalid(
                        "only one of the groups can have actions on other things than keys and counters, or write what ends with a session");
            }
        }
    }

    public Result finish(Command command) throws Refused {
        FinishParts request = command.getFinishParts();
        if (!group.equals(request.getParticipant())) {
            // A group that has begun anew has no id, until a transaction over several groups needs it.
            throw Refused.otherGroup();
        }
        if (request.getCommittedCount() + request.getUndoneCount() > limits.of(StateLimit.PARTS_FINISHED_AT_ONCE)) {
            throw Refused.invalid(
                    "one command finishes at most " + limits.of(StateLimit.PARTS_FINISHED_AT_ONCE) + " parts");
        }
        for (List<TransactionId> ids : List.of(request.getCommittedList(), request.getUndoneList())) {
            for (TransactionId id : ids) {
                PreparedParts.Part part = parts.find(id);
                if (part != null) {
                    access.requireOwner(command, part.user());
                }
            }
        }
        List<Boolean> existed = new ArrayList<>();
        request.getCommittedList().forEach(id -> existed.add(finish(id, true)));
        request.getUndoneList().forEach(id -> existed.add(finish(id, false)));
        return Results.partsFinished(existed, clock.index());
    }

    /** Returns whether there was such a part. */
    private boolean finish(TransactionId id, boolean isCommitted) {
        PreparedParts.Part part = parts.find(id);
        if (part == null) {
            return false;
        }
        parts.remove(part);
        effects.free(part.command().getPart());
        if (isCommitted) {
            effects.execute(part.command().getPart());
            parts.committed().add(part.index(), clock.index());
        }
        return true;
    }

    // ---- as the primary --------------------------------------------------------------------------------------------

    public Result commit(LiveSession session, Command command) throws Refused {
        CommitParts request = command.getCommitParts();
        TransactionId id = request.getId();
        checkId(id);
        requireGroup(id.getGroup());
        if (id.getSession() != session.id()) {
            // The client has lost the session that could commit it.
            return Results.settled(false);
        }
        for (long number : request.getFinishedList()) {
            forget(id.toBuilder().setNumber(number).build());
        }
        if (id.getNumber() <= session.undoneThrough()) {
            return Results.settled(false);
        }
        if (decisions.containsKey(id)) {
            throw Refused.invalid("this transaction is committed already");
        }
        if (request.getParticipantsCount() > limits.of(StateLimit.PARTICIPANTS)) {
            throw Refused.invalid("a transaction has more than " + limits.of(StateLimit.PARTICIPANTS) + " groups");
        }
        if (!request.getParticipantsList().stream().allMatch(PartExecutor::isGroupId)) {
            throw Refused.invalid("the id of a group has 32 hexadecimal digits");
        }
        if (decisions.size() >= limits.of(StateLimit.DECISIONS)) {
            throw Refused.limit("too many transactions over several groups are not finished");
        }
        Result result = transactions.execute(Optional.of(session), request.getPart());
        boolean isCommitted = result.getTransacted().getFailedCondition() == 0
                && result.getTransacted().getFailedAction() == 0;
        if (isCommitted && request.getParticipantsCount() > 0) {
            add(new Decision(
                    id,
                    List.copyOf(request.getParticipantsList()),
                    clock.index(),
                    clock.millis(),
                    access.ownerOf(command)));
        }
        return result;
    }

    public Result settle(Command command) throws Refused {
        TransactionId id = command.getSettleTransaction().getId();
        checkId(id);
        // Also a group that has begun anew with the state of this one knows what was committed.
        if (decisions.containsKey(id)) {
            return Results.settled(true);
        }
        requireGroup(id.getGroup());
        LiveSession session = sessions.find(id.getSession());
        if (session != null) {
            access.requireOwner(command, session.owner());
            sessions.undoThrough(session, id.getNumber());
        }
        return Results.settled(false);
    }

    public Result forget(Command command) throws Refused {
        ForgetTransactions request = command.getForgetTransactions();
        for (TransactionId id : request.getIdsList()) {
            Decision decision = decisions.get(id);
            if (decision != null) {
                access.requireOwner(command, decision.user());
            }
        }
        request.getIdsList().forEach(this::forget);
        return Results.DONE;
    }

    private void add(Decision decision) {
        Invariant.check(decisions.put(decision.id(), decision) == null, "a transaction is decided once");
        Invariant.check(decisionsByIndex.put(decision.index(), decision) == null, "an entry decides one transaction");
        participantCount += decision.participants().size();
    }

    private void forget(TransactionId id) {
        Decision decision = decisions.remove(id);
        if (decision != null) {
            decisionsByIndex.remove(decision.index());
            participantCount -= decision.participants().size();
        }
    }

    // ---- the id of the group ---------------------------------------------------------------------------------------

    /**
     * Gives the group an id that no client can choose. With the id of another group, it would answer for that one, and deny what the other has
     * committed.
     */
    public Result identify(IdentifyGroup request) throws Refused {
        if (!isGroupId(request.getId())) {
            throw Refused.invalid("the id of a group has 32 hexadecimal digits");
        }
        if (group.isEmpty()) {
            String unique = request.getId() + " " + clock.index() + " " + clock.millis();
            group = HexFormat.of()
                    .formatHex(sha256(unique.getBytes(StandardCharsets.US_ASCII)))
                    .substring(0, ID_DIGITS);
        }
        return Results.identified(group);
    }

    private static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static boolean isGroupId(String id) {
        return id.length() == ID_DIGITS
                && id.chars().allMatch(digit -> (digit >= '0' && digit <= '9') || (digit >= 'a' && digit <= 'f'));
    }

    private void checkId(TransactionId id) throws Refused {
        if (!isGroupId(id.getGroup()) || id.getSession() <= 0 || id.getNumber() <= 0) {
            throw Refused.invalid("the id of the transaction is invalid");
        }
    }

    private void requireGroup(String id) throws Refused {
        if (group.isEmpty() || !group.equals(id)) {
            throw Refused.otherGroup();
        }
    }

    // ---- lists and snapshots ---------------------------------------------------------------------------------------

    public PartList list() {
        PartList.Builder list = PartList.newBuilder().setGroup(group).setNowMillis(clock.presentMillis());
        long bytes = 0;
        for (PreparedParts.Part part : parts.all()) {
            ListedTransaction listed = ListedTransaction.newBuilder()
                    .setId(part.id())
                    .setSinceMillis(part.sinceMillis())
                    .setUser(AccessTable.shownOwner(part.user()))
                    .build();
            bytes += listed.getSerializedSize();
            if (bytes > limits.of(StateLimit.ANSWER_BYTES) / 2) {
                break;
            }
            list.addPrepared(listed);
        }
        bytes = 0;
        for (Decision decision : decisionsByIndex.values()) {
            ListedTransaction listed = ListedTransaction.newBuilder()
                    .setId(decision.id())
                    .setSinceMillis(decision.sinceMillis())
                    .setUser(AccessTable.shownOwner(decision.user()))
                    .addAllParticipants(decision.participants())
                    .build();
            bytes += listed.getSerializedSize();
            if (bytes > limits.of(StateLimit.ANSWER_BYTES) / 2) {
                break;
            }
            list.addCommitted(listed);
        }
        return list.build();
    }

    /** Fixes the current decisions for a snapshot. */
    public SnapshotSection cutDecisions() {
        return decisionsByIndex.cut((index, decision) -> List.of(recordOf(decision)));
    }

    private static SnapshotRecord recordOf(Decision decision) {
        return SnapshotRecord.newBuilder()
                .setDecision(SnapshotDecision.newBuilder()
                        .setId(decision.id())
                        .addAllParticipants(decision.participants())
                        .setIndex(decision.index())
                        .setSinceMillis(decision.sinceMillis())
                        .setUser(decision.user()))
                .build();
    }

    public int decisionCount() {
        return decisions.size();
    }

    public void restoreGroup(String id) {
        group = id;
    }

    /** Adds a part from a snapshot. Keys and counters come before it. */
    public void restore(PreparedParts.Part part) {
        add(part);
    }

    /** Adds a decision from a snapshot. */
    public void restore(Decision decision) {
        add(decision);
    }

    public long heapBytes() {
        return parts.heapBytes()
                + (long) decisions.size() * DECISION_HEAP_BYTES
                + (long) participantCount * PARTICIPANT_HEAP_BYTES;
    }
}
