package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.simulation.internal.cluster.JournalLayer.Build;
import io.balsa.simulation.internal.cluster.JournalLayer.Result;
import io.balsa.simulation.internal.cluster.RecordedOutcomes.Checksum;
import io.balsa.simulation.internal.cluster.RecordedOutcomes.Fact;
import io.balsa.simulation.internal.machines.SimulatedDisk;
import io.balsa.simulation.internal.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** The invariants of {@link SimulatedAgreement}. Each member is checked after every entry. */
final class AgreementChecks {
    /** The snapshot from which a process has started. */
    private record Start(long index, Journal journal) {}

    private final World world;
    private final boolean hasOneBuild;
    private final RecordedOutcomes recorded = new RecordedOutcomes();
    private final List<Result> acknowledged = new ArrayList<>();
    private final Map<Long, Build> buildsOfLeaders = new HashMap<>();
    private final List<Start> starts = new ArrayList<>();
    private long repairs;

    AgreementChecks(World world, boolean hasOneBuild) {
        this.world = world;
        this.hasOneBuild = hasOneBuild;
    }

    void committed(LogEntry entry) {
        recorded.add(entry);
    }

    void acknowledged(Result result) {
        acknowledged.add(result);
    }

    long acknowledgedCommands() {
        return acknowledged.size();
    }

    void repaired() {
        repairs++;
    }

    /** How many repairs a seal has confirmed. */
    long repairs() {
        return repairs;
    }

    /** The build that has written the last marker. */
    Build formerBuild() {
        return buildsOfLeaders.get(recorded.lastTerm());
    }

    /** Checks the state on which all members have agreed in the end. */
    void agreedOn(JournalLayer.State state) {
        require(!state.journal.hasDebris, "undo", () -> "the group keeps a change of a command that threw");
        recorded.contradictedBy(state, fact -> !isForgotten(fact)).ifPresent(fact -> {
            throw world.fail("recorded-outcome", "the group has lost " + fact);
        });
        for (Result result : hasOneBuild ? acknowledged : List.<Result>of()) {
            require(
                    state.journal.asOf(result.index()).hash == result.hash(),
                    "acknowledged-outcome",
                    () -> "the group has lost " + result);
        }
    }

    /**
     * An open window: a snapshot between an outcome and its marker has no trace of what the marker should be compared
     * with. A member that starts from it misses the contradiction, and may pass its state on as a leader.
     */
    private boolean isForgotten(Fact fact) {
        long firstBlindIndex = fact instanceof Checksum ? fact.index() + 1 : fact.index();
        return starts.stream()
                .anyMatch(start -> start.index() >= firstBlindIndex
                        && start.index() < fact.markerIndex()
                        && !fact.holdsFor(start.journal()));
    }

    private void require(boolean condition, String invariant, Supplier<String> detail) {
        if (!condition) {
            throw world.fail(invariant, detail.get());
        }
    }

    Watch watch(SimulatedNode server, AgreeingMember member) {
        starts.add(new Start(member.state().index, member.state().journal));
        return new Watch(server, member);
    }

    /** The checks of one process. */
    final class Watch {
        private final SimulatedNode server;
        private final AgreeingMember member;

        /** The last entry of the log at the start; null if that was empty. */
        private final LogEntry replayEnd;

        private JournalLayer.State checked;

        /** The last entry before the member differed. */
        private long trustedIndex;

        private boolean isSuspect;

        private Watch(SimulatedNode server, AgreeingMember member) {
            this.server = server;
            this.member = member;
            SimulatedDisk disk = server.disk();
            this.replayEnd = disk.lastIndex() < disk.firstIndex() ? null : disk.entryAt(disk.lastIndex());
        }

        void leads(long term) {
            buildsOfLeaders.put(term, member.build());
            isSuspect = false;
        }

        void cutsSnapshot() {
            JournalLayer.State state = member.state();
            note(() -> "cuts a snapshot at index " + state.index);
            String cut = server + " cuts a snapshot at index " + state.index;
            require(state.index >= committedReplayIndex(), "way-back", () -> cut + ", while it replays its log");
            recorded.contradictedBy(state, this::mustKnow).ifPresent(fact -> {
                throw world.fail("way-back", cut + ", which contradicts " + fact);
            });
        }

        /** The end of the log at the start, if that is committed; otherwise 0. */
        private long committedReplayIndex() {
            Ledger ledger = server.cluster().ledger();
            boolean isCommitted = replayEnd != null
                    && replayEnd.index() <= ledger.committedEntries()
                    && replayEnd.equals(ledger.committed(replayEnd.index()));
            return isCommitted ? replayEnd.index() : 0;
        }

        void applied(LogEntry entry, byte[] response) {
            JournalLayer.State state = member.state();
            world.trace().mix(state.journal.hash);
            require(!state.journal.hasDebris, "undo", () -> server + " keeps a change of a command that threw");
            if (member.divergence().isPresent()) {
                differs(entry, response);
                return;
            }
            // A command can't change what the markers before it say.
            if (state != checked || RecordedOutcomes.isMarker(entry)) {
                checked = state;
                recorded.contradictedBy(state, this::mustKnow).ifPresent(fact -> {
                    throw world.fail(
                            "contradiction", server + " serves at index " + state.index + ", but contradicts " + fact);
                });
            }
            isSuspect &= recorded.sealConfirmedAt(state.index) <= trustedIndex;
            require(
                    !isSuspect || !state.hasRunCommands,
                    "probation",
                    () -> server + " serves at index " + state.index + ", but no seal has confirmed its repair");
            trustedIndex = isSuspect ? trustedIndex : state.index;
        }

        private void differs(LogEntry entry, byte[] response) {
            String problem = member.divergence().orElseThrow().problem();
            require(!hasOneBuild, "no-difference", () -> server + " differs: " + problem);
            require(
                    !SessionCommand.wasExecuted(entry.payload(), response) || response.length == 0,
                    "contradiction",
                    () -> server + " differs, but has a result for entry " + entry.index());
            if (checked != null) {
                note(() -> "differs at index " + entry.index() + ": " + problem);
            }
            isSuspect = true;
            checked = null;
        }

        private boolean mustKnow(Fact fact) {
            return !isForgotten(fact) && !(fact instanceof Checksum && hasLaterChecksums(fact));
        }

        /** A member that catches up compares only the last seal in its log. */
        private boolean hasLaterChecksums(Fact fact) {
            SimulatedDisk disk = server.disk();
            return LongStream.rangeClosed(Math.max(fact.markerIndex() + 1, disk.firstIndex()), disk.lastIndex())
                    .filter(index -> index > member.state().index)
                    .anyMatch(index -> RecordedOutcomes.hasChecksums(disk.entryAt(index)));
        }

        private void note(Supplier<String> what) {
            if (world.trace().isReadable()) {
                world.trace().line(world.nowNanos(), server.toString(), what.get());
            }
        }
    }
}
