package io.balsa.raft.internal.health;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.internal.port.transport.LinkSource;
import io.balsa.raft.port.CertificateLife;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.MemberMessages;
import io.balsa.raft.port.NodeServices;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Watches what the groups of a host share: disk, certificate, memory, connections and services. A server or a single group is a host with one group. It runs
 * on the watchdog, and leaves whatever may block to an executor. Its cost does not grow with the number of groups. Thread-safe.
 */
public final class HostMonitor implements AutoCloseable {
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int ROUNDS_PER_SAMPLE = 5;

    /** A host that is down concerns thousands of groups, whose lines would displace all others. */
    private static final int MAX_LOGGED_GROUPS = 8;

    /** A member of a group on this host. No method may block. */
    public interface Member {
        /** Empty for the only group of a host. */
        String group();

        /** Empty once it stops. */
        Optional<MemberRules.View> view();

        /** Whether {@link MemberRules} may soon find something that this member should log. */
        boolean needsAttention();

        /** Whether it has known no leader since it started. */
        default boolean isStarting() {
            return false;
        }

        /** See {@link ZoneRule}; empty once it stops. */
        default List<Reading> zones() {
            return List.of();
        }

        /** See {@link LearnerRules#heaps}. */
        default List<Reading> heaps() {
            return List.of();
        }
    }

    private final NodeId self;
    private final Optional<File> directory;
    private final Supplier<Optional<CertificateLife>> certificates;
    private final Supplier<HostUsage> meters;
    private final Executor executor;
    private final CheckedServices services;
    private final LostFiles lostFiles;
    private final PeerWarnings peers = new PeerWarnings(PeerWarnings.TOPIC, this::ownFindings);
    private final PeerWarnings peerLinks = new PeerWarnings(PeerWarnings.LINKS_TOPIC, this::linksToVoters);
    private final Set<Member> announced = ConcurrentHashMap.newKeySet();
    private final Map<Member, FindingLog> zoneLogs = new ConcurrentHashMap<>();
    private volatile Optional<HostUsage.Disk> disk = Optional.empty();
    private volatile Supplier<Optional<String>> expiringIssuer = Optional::empty;
    private volatile Supplier<Optional<SecurityReport>> security = Optional::empty;
    private volatile LinkSource links = LinkSource.NONE;
    private volatile List<Reading> certificate = List.of();
    private volatile List<Health.Finding> findings = List.of();
    private volatile Runnable stop = () -> {};
    private volatile boolean isClosed;

    // Used by the watchdog only.
    private final FindingLog usageLog = new FindingLog("");
    private final FindingLog certificateLog = new FindingLog("");
    private final FindingLog serviceLog = new FindingLog("");
    private final FindingLog policyLog = new FindingLog("");
    private final FindingLog filesLog = new FindingLog("");
    private final Map<Member, FindingLog> followed = new HashMap<>();
    private CompletableFuture<Void> sample = CompletableFuture.completedFuture(null);
    private long roundNanos;
    private long rounds;

    /**
     * Creates a monitor that has yet to {@link #start}.
     *
     * @param certificates may read files
     * @param meters must not block
     * @param executor must replace threads that block
     */
    public HostMonitor(
            NodeId self,
            Optional<Path> directory,
            Supplier<Optional<CertificateLife>> certificates,
            Supplier<HostUsage> meters,
            Executor executor) {
        this.self = self;
        this.directory = directory.map(Path::toFile);
        this.certificates = certificates;
        this.meters = meters;
        this.executor = executor;
        this.services = new CheckedServices(self, executor);
        this.lostFiles = new LostFiles(self);
    }

    /** Takes the first sample on this thread. The watchdog is a {@code TaskRunner.watch}. */
    public HostMonitor start(MemberMessages messages, LinkSource newLinks, Function<LongConsumer, Runnable> watchdog) {
        links = newLinks;
        sampleFiles();
        refresh();
        peers.start(messages);
        peerLinks.start(messages);
        stop = watchdog.apply(this::pass);
        return this;
    }

    private void pass(long elapsedNanos) {
        services.pass(elapsedNanos);
        roundNanos += elapsedNanos;
        if (roundNanos < ROUND_NANOS) {
            return;
        }
        roundNanos = 0;
        if (++rounds % ROUNDS_PER_SAMPLE == 0 && sample.isDone()) {
            sample = CompletableFuture.runAsync(this::sampleFiles, executor);
        }
        refresh();
        usageLog.update(self, usage(), ROUND_NANOS);
        certificateLog.log(certificate, ROUND_NANOS);
        filesLog.log(lostFiles.readings(), ROUND_NANOS);
        serviceLog.log(services.readings(), ROUND_NANOS);
        policyLog.log(PolicyRules.readings(self, policyFindings()), ROUND_NANOS);
        peers.round();
        peerLinks.round();
        logGroups();
        logZones();
    }

    private void sampleFiles() {
        lostFiles.sample();
        // Files.getFileStore would read the whole list of mounted file systems.
        disk = directory.map(file -> new HostUsage.Disk(file.getUsableSpace(), file.getTotalSpace()));
        certificate = expiringIssuer
                .get()
                .map(expiry -> CapacityRules.issuer(self, expiry))
                .or(() -> certificates.get().map(life -> CapacityRules.certificate(self, life)))
                .stream()
                .toList();
    }

    private HostUsage usage() {
        return meters.get().with(disk, Optional.empty());
    }

    /** Updates the findings now, and not only with the next round. Does no I/O. */
    public synchronized void refresh() {
        List<Reading> readings = CapacityRules.of(self, usage(), false);
        readings.addAll(lostFiles.readings());
        readings.addAll(certificate);
        readings.addAll(services.readings());
        findings = Reading.findings(readings);
    }

    /** Logs the findings of {@link MemberRules} for a member, until it needs no more attention. */
    public void follow(Member member) {
        announced.add(member);
    }

    /** Drops a member that has stopped. */
    public void forget(Member member) {
        announced.remove(member);
        zoneLogs.remove(member);
    }

    /** Logs the findings of {@link ZoneRule} for a member whose group has changed, while there are any. */
    public void checkZones(Member member) {
        if (!Reading.findings(member.zones()).isEmpty()) {
            zoneLogs.putIfAbsent(member, new FindingLog(member.group()));
        }
    }

    /** A placement may last for good, so it takes none of the places in {@link #followed}. */
    private void logZones() {
        zoneLogs.entrySet().stream().limit(MAX_LOGGED_GROUPS).forEach(entry -> {
            entry.getValue().log(entry.getKey().zones(), ROUND_NANOS);
            if (entry.getValue().isQuiet()) {
                zoneLogs.remove(entry.getKey());
            }
        });
    }

    private void logGroups() {
        for (Iterator<Member> waiting = announced.iterator();
                waiting.hasNext() && followed.size() < MAX_LOGGED_GROUPS; ) {
            Member member = waiting.next();
            waiting.remove();
            if (member.needsAttention()) {
                followed.putIfAbsent(member, new FindingLog(member.group()));
            }
        }
        followed.entrySet().removeIf(entry -> {
            entry.getValue().setStarting(entry.getKey().isStarting());
            Optional<MemberRules.View> view = entry.getKey().view();
            view.ifPresent(
                    current -> entry.getValue().update(current, entry.getKey().heaps(), ROUND_NANOS));
            return view.isEmpty()
                    || (entry.getValue().isQuiet() && !entry.getKey().needsAttention());
        });
    }

    /** Adds the warnings of a member's host to a list, under the member's ID. */
    public void addWarnings(NodeId member, List<Health.Finding> to) {
        for (Health.Finding finding : member.name().equals(self.name()) ? ownFindings() : peers.of(member.name())) {
            to.add(new Health.Finding(member, finding.part(), false, finding.detail()));
        }
    }

    /**
     * Adds the broken links among some members to a list, under the members' IDs. Those of this host are current, and
     * come first.
     */
    public void addLinks(List<NodeId> members, List<Health.Finding> to) {
        List<Health.Finding> all = new ArrayList<>();
        for (NodeId member : members) {
            boolean isOwn = member.name().equals(self.name());
            all.addAll(
                    isOwn ? 0 : all.size(),
                    (isOwn ? ownLinks(peer -> true) : peerLinks.of(member.name()))
                            .stream()
                                    .map(link -> new Health.Finding(member, link.part(), false, link.detail()))
                                    .toList());
        }
        to.addAll(LinkRules.among(members, all));
    }

    /**
     * The lost files and broken links of this host, and the broken links of others to the hosts that it reaches, as
     * sentences.
     */
    public List<String> problems() {
        Set<NodeId> unreached = links.brokenLinks().keySet();
        Stream<String> broken = Stream.concat(
                        linksToVoters().stream(), peerLinks.all().stream().filter(link -> unreached.stream()
                                .noneMatch(peer -> LinkRules.leadsTo(link, peer))))
                .map(Health.Finding::detail);
        return Stream.concat(lostFiles.problems().stream(), broken).toList();
    }

    private List<Health.Finding> linksToVoters() {
        return ownLinks(links::votesWith);
    }

    private List<Health.Finding> ownLinks(Predicate<NodeId> toPeer) {
        return links.brokenLinks().entrySet().stream()
                .filter(link -> toPeer.test(link.getKey()))
                .map(link -> LinkRules.broken(self, link.getKey(), link.getValue()))
                .toList();
    }

    /** What an operator gets who names no group: the host's broken links, and its security. */
    public HealthReport report() {
        return HealthReport.of(linksToVoters()).with(security());
    }

    /** Sets the source of {@link #security}. */
    public void watchSecurity(Supplier<SecurityReport> report) {
        security = () -> Optional.of(report.get());
    }

    /** How the host protects its connections. May read files. */
    public Optional<SecurityReport> security() {
        return security.get();
    }

    /** Those of the policy are never cached, so that they follow an operator's command at once. */
    private List<Health.Finding> ownFindings() {
        List<Health.Finding> ofPolicy = policyFindings();
        return ofPolicy.isEmpty()
                ? findings
                : Stream.concat(ofPolicy.stream(), findings.stream()).toList();
    }

    private List<Health.Finding> policyFindings() {
        return services.get(RequestPolicy.NAME, RequestPolicy.class)
                .map(RequestPolicy::findings)
                .orElse(List.of());
    }

    /** Warns while a background task keeps failing. */
    public void watch(String name, FallibleTask task) {
        services.register(FallibleTask.PREFIX + name, task);
    }

    /** Lets the certificate's warning name the CA that causes it. The supplier may read files. */
    public void watchIssuers(Supplier<Optional<String>> expiring) {
        expiringIssuer = expiring;
    }

    public LostFiles lostFiles() {
        return lostFiles;
    }

    public NodeServices services() {
        return services;
    }

    /** Whether the host has begun to stop, which it does by closing its monitor. */
    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public void close() {
        isClosed = true;
        stop.run();
    }
}
