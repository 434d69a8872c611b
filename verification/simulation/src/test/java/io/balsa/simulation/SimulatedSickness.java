package io.balsa.simulation;

import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.simulation.SickGroup.Product;
import io.balsa.simulation.SickMember.Site;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** One cell of the table of faults in high-availability.md: one call of one member is sick for a while, under five writes and reads a second. */
public final class SimulatedSickness {
    private static final long SICK_MILLIS = 3_000;
    private static final long BOUND_MILLIS = SICK_MILLIS + 10_000;
    private static final long RECOVERY_MILLIS = 23_000;
    private static final long END_MILLIS = 35_000;

    /** A snapshot every second or two. */
    private static final CompactionPolicy EAGER = new CompactionPolicy(1_000, 1_000, 1);

    private static final Set<Site> NEED_SNAPSHOTS = EnumSet.of(Site.SYNC, Site.WRITE, Site.RESTORE);
    private static final Set<Site> FAIL_ALONE = EnumSet.of(Site.READ, Site.WRITE, Site.CHECKPOINT, Site.LISTENER);

    enum Symptom {
        HANGS,
        IS_SLOW,
        FAILS
    }

    record Cell(Site site, Symptom symptom, boolean ofLeader, Product product) {
        boolean exists() {
            return switch (site) {
                case READ -> product != Product.COORDINATION;
                case CHECKPOINT -> product == Product.DISK;
                case WRITE -> product != Product.DISK;
                case RESTORE -> !ofLeader;
                default -> true;
            };
        }
    }

    private final Cell cell;
    private final SickGroup group;
    private final SickMember victim;
    private long term;
    private boolean wasNamed;

    private SimulatedSickness(long seed, Cell cell) {
        this.cell = cell;
        this.group = new SickGroup(
                seed, cell.product, 3, NEED_SNAPSHOTS.contains(cell.site) ? EAGER : CompactionPolicy.DEFAULT);
        this.victim = cell.ofLeader && cell.site != Site.LISTENER ? group.leader() : group.follower();
    }

    static List<Cell> cells() {
        List<Cell> cells = new ArrayList<>();
        for (Site site : Site.values()) {
            for (Symptom symptom : Symptom.values()) {
                for (Product product : Product.values()) {
                    cells.add(new Cell(site, symptom, true, product));
                    cells.add(new Cell(site, symptom, false, product));
                }
            }
        }
        return cells.stream().filter(Cell::exists).toList();
    }

    /** Seed 1 is {@link #handover}, and each further seed runs the next cell. */
    public static SimulationResult run(long seed) {
        List<Cell> cells = cells();
        return seed == 1 ? handover(seed, Product.DISK) : run(seed, cells.get(Math.floorMod(seed - 2, cells.size())));
    }

    static SimulationResult run(long seed, Cell cell) {
        return new SimulatedSickness(seed, cell).simulate();
    }

    /** A leader hands over, as it does when it closes, right after 1,200 commands that take one follower 20 ms each. */
    static SimulationResult handover(long seed, Product product) {
        SickGroup group = new SickGroup(seed, product, 3, CompactionPolicy.DEFAULT);
        SickMember leader = group.leader();
        group.follower().sicken(Site.APPLY, 20);
        for (int i = 0; i < 1_200; i++) {
            group.write();
        }
        group.at(100, () -> group.call(() -> leader.node.transferLeadership(Optional.empty())));
        group.every(200, 600, 5_000, group::write);
        return group.run(30_000, () -> {
            group.require(!leader.leads(), "handover", "the leader has stayed");
            group.requireServiceFrom(600);
        });
    }

    private SimulationResult simulate() {
        victim.isCutOff = cell.site == Site.RESTORE;
        group.every(200, 0, END_MILLIS, group::write);
        group.every(
                200,
                100,
                END_MILLIS,
                () -> group.call(
                        () -> group.client.read(ReadConsistency.LINEARIZABLE, 0, new byte[0], SickGroup.TIMEOUT)));
        group.at(SICK_MILLIS, this::sicken);
        group.every(100, SICK_MILLIS, BOUND_MILLIS, () -> wasNamed |= isNamed());
        group.at(BOUND_MILLIS, this::checkAtBound);
        group.at(RECOVERY_MILLIS, victim::recover);
        return group.run(END_MILLIS + 10_000, this::checkAtEnd);
    }

    private void sicken() {
        term = group.leader().node.status().term();
        victim.isCutOff = false;
        victim.sicken(
                cell.site,
                switch (cell.symptom) {
                    case HANGS -> SickMember.HANGS;
                    case IS_SLOW -> 100 * cell.site.usualMillis;
                    case FAILS -> SickMember.FAILS;
                });
        if (cell.site == Site.READ) {
            ClientRequest read = new ClientRequest.Read(ReadConsistency.LOCAL, 0, SickStates.SICK_QUERY, 1_000);
            group.every(330, SICK_MILLIS, RECOVERY_MILLIS, () -> submit(victim, read));
        } else if (cell.site == Site.WRITE) {
            // It harms only once the log is full.
            ClientRequest large = new ClientRequest.Propose(new byte[1 << 20]);
            group.every(10, SICK_MILLIS, SICK_MILLIS + 700, () -> submit(group.leader(), large));
        } else if (cell.site == Site.CHECKPOINT) {
            submit(victim, ClientRequest.SnapshotPart.FIRST);
        } else if (cell.site == Site.LISTENER) {
            SickMember next = group.members.stream()
                    .filter(member -> !member.leads() && (member == victim) == cell.ofLeader)
                    .findFirst()
                    .orElseThrow();
            submit(group.leader(), new ClientRequest.TransferLeadership(Optional.of(next.id)));
            term++;
        }
    }

    private static void submit(SickMember member, ClientRequest request) {
        CompletableFuture<?> unused = member.node.submit(request);
    }

    /** A member whose thread is blocked is silent to the others. Otherwise every member must know. */
    private boolean isNamed() {
        boolean isSilent = cell.symptom == Symptom.HANGS
                && (cell.site == Site.FAST_LOG || (cell.site == Site.APPLY && cell.product == Product.COORDINATION));
        return group.members.stream()
                .filter(member -> !isSilent || member == victim)
                .allMatch(member -> member.node.health().findingsOf(victim.id).stream()
                        .anyMatch(finding -> finding.part().equals(cell.site.part)));
    }

    private void checkAtBound() {
        group.require(victim.sickCalls > 0, "scenario", "the fault was never met");
        SickMember leader = group.leader();
        long now = leader.node.status().term();
        boolean mayElect = cell.ofLeader && cell.site != Site.LISTENER;
        group.require(mayElect || now == term, "stability", "a sick follower has caused an election");
        term = now;
        if (cell.symptom == Symptom.FAILS) {
            group.require(victim.hasHalted() != FAIL_ALONE.contains(cell.site), "halt", victim.node.whyNotReady());
            return;
        }
        group.require(wasNamed, "health", "the part is not named: " + victim.node.health());
        if (cell.symptom == Symptom.HANGS && cell.site != Site.LISTENER) {
            group.require(
                    victim.node.health().findingsOf(victim.id).stream().anyMatch(Health.Finding::isProblem),
                    "health",
                    "a hung member counts as working");
            group.require(
                    leader.node.status().progress().stream()
                            .filter(member -> member.id().equals(victim.id))
                            .noneMatch(MemberProgress::caughtUp),
                    "handover",
                    "priorities and the leader balance would choose a hung member");
        }
    }

    private void checkAtEnd() {
        group.requireServiceFrom(cell.ofLeader || cell.site == Site.LISTENER ? BOUND_MILLIS : SICK_MILLIS);
        SickMember leader = group.leader();
        group.require(leader.node.status().term() == term, "stability", "the leadership has moved again");
        for (SickMember member : group.members) {
            boolean mayHalt = member == victim && cell.symptom == Symptom.FAILS;
            List<String> findings = member.node.health().findings().stream()
                    .map(finding -> finding.member() + " " + finding.part())
                    .toList();
            boolean isWell = findings.equals(victim.hasHalted() ? List.of(victim.id + " contact") : List.of())
                    && member.node.status().lastApplied()
                            == leader.node.status().commitIndex();
            group.require(
                    member.hasHalted() ? mayHalt && findings.equals(List.of(victim.id + " halt")) : isWell,
                    "recovery",
                    member + " has not returned: " + member.node.health());
        }
    }
}
