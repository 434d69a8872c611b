package io.balsa.raft.internal.health;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Health;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * What a leader and its followers report to each other, and to operators. It only informs choices that are safe either way, so it may be late or
 * lost. Later versions append their fields to its bytes.
 *
 * @param stateBusyPercent the share of the time in which entries waited for the state
 * @param isSlow whether the sender is persistently much slower than another member
 * @param hasResigned whether the sender has recently given up the leadership because it was sick
 * @param isOutvoted whether the sender's state differs from that of a majority
 * @param findings a follower's own, or all that a leader knows
 * @param validation a command that the leader's validator has delayed
 * @param validatesFaster whether this follower was much faster at the last such command
 * @param warmup see {@link LeaderWarmup}; none from a version that does not send it
 * @param awaitsCommits whether reads wait at this follower, or have waited since its last report
 * @param heard the members that a leader hears, including itself; empty from a follower, or a version that does not send them
 * @param metadata of the members; only in a report to an operator
 * @param security of the sender; only in a report to an operator, and not from an earlier version
 */
public record HealthReport(
        long appliedIndex,
        long logLagNanos,
        long stateLagNanos,
        int stateBusyPercent,
        boolean isSlow,
        boolean hasResigned,
        boolean isOutvoted,
        List<Health.Finding> findings,
        ValidatorProbe.Sample validation,
        boolean validatesFaster,
        LeaderWarmup.Summary warmup,
        boolean awaitsCommits,
        Set<NodeId> heard,
        Map<NodeId, Map<String, String>> metadata,
        Optional<SecurityReport> security) {
    /** The part that {@link #request} names. */
    public static final String PART = "balsa-health";

    private static final long TIMEOUT_MILLIS = 2_000;

    /** An older server passes an operator's request to its state, which may respond with any bytes. */
    private static final int MAGIC = 0xBA15A4EA;

    // Together they keep a report within the size of a member message.
    private static final int MAX_FINDINGS = 24;
    private static final int MAX_DETAIL_LENGTH = 700;
    private static final int MAX_PART_LENGTH = 80;
    private static final int MAX_HEARD = 128;

    private static final int MAX_METADATA_LENGTH = 10_000;

    /** A report that does not say who is heard. */
    public HealthReport(
            long appliedIndex,
            long logLagNanos,
            long stateLagNanos,
            int stateBusyPercent,
            boolean isSlow,
            boolean hasResigned,
            boolean isOutvoted,
            List<Health.Finding> findings,
            ValidatorProbe.Sample validation,
            boolean validatesFaster,
            LeaderWarmup.Summary warmup,
            boolean awaitsCommits) {
        this(
                appliedIndex,
                logLagNanos,
                stateLagNanos,
                stateBusyPercent,
                isSlow,
                hasResigned,
                isOutvoted,
                findings,
                validation,
                validatesFaster,
                warmup,
                awaitsCommits,
                Set.of(),
                Map.of(),
                Optional.empty());
    }

    /** The report of a host, which has no figures. */
    static HealthReport of(List<Health.Finding> findings) {
        return new HealthReport(
                0,
                0,
                0,
                0,
                false,
                false,
                false,
                findings,
                ValidatorProbe.Sample.NONE,
                false,
                LeaderWarmup.Summary.NONE,
                false);
    }

    public HealthReport with(Optional<SecurityReport> newSecurity) {
        return with(findings, heard, metadata, newSecurity);
    }

    public HealthReport with(List<Health.Finding> newFindings, Set<NodeId> newHeard) {
        return with(newFindings, newHeard, metadata);
    }

    public HealthReport with(
            List<Health.Finding> newFindings, Set<NodeId> newHeard, Map<NodeId, Map<String, String>> newMetadata) {
        return with(newFindings, newHeard, newMetadata, security);
    }

    private HealthReport with(
            List<Health.Finding> newFindings,
            Set<NodeId> newHeard,
            Map<NodeId, Map<String, String>> newMetadata,
            Optional<SecurityReport> newSecurity) {
        return new HealthReport(
                appliedIndex,
                logLagNanos,
                stateLagNanos,
                stateBusyPercent,
                isSlow,
                hasResigned,
                isOutvoted,
                newFindings,
                validation,
                validatesFaster,
                warmup,
                awaitsCommits,
                newHeard,
                newMetadata,
                newSecurity);
    }

    /** The request of {@link #ask}. */
    public static ClientRequest request() {
        return new ClientRequest.ForPart(PART, new byte[0], false, TIMEOUT_MILLIS);
    }

    /** Whether a request is that of {@link #ask}. */
    public static boolean isRequest(ClientRequest request) {
        return request instanceof ClientRequest.ForPart forPart
                && forPart.part().equals(PART);
    }

    /** Asks a server for its findings; empty if it does not respond, or is too old to have any. */
    public static CompletableFuture<Optional<List<Health.Finding>>> ask(RaftService server) {
        return askReport(server).thenApply(report -> report.map(HealthReport::findings));
    }

    /** Like {@link #ask}, with the server's figures. */
    public static CompletableFuture<Optional<HealthReport>> askReport(RaftService server) {
        return server.submit(request()).thenApply(HealthReport::in);
    }

    /** The report in a response to {@link #request}, if it has one. */
    public static Optional<HealthReport> in(ClientResponse response) {
        return response instanceof ClientResponse.Answer answer ? decode(answer.answer()) : Optional.empty();
    }

    /** The first finding that is a problem. */
    public Optional<Health.Finding> problem() {
        return findings.isEmpty()
                ? Optional.empty()
                : findings.stream().filter(Health.Finding::isProblem).findFirst();
    }

    /** The first problem that keeps the sender from leading. One that lacks checkpoints, or differs like all others, still beats a leader that hangs. */
    public Optional<Health.Finding> disqualification() {
        return findings.stream()
                .filter(finding -> finding.isProblem() && !Part.CHECKPOINT.isNamedBy(finding))
                .filter(finding -> isOutvoted || !Part.DIGEST.isNamedBy(finding))
                .findFirst();
    }

    /** The warnings of many workers must not displace a problem or a broken link, which change the verdict. */
    private List<Health.Finding> findingsThatFit() {
        if (findings.size() <= MAX_FINDINGS) {
            return findings;
        }
        return findings.stream()
                .sorted(Comparator.comparing((Health.Finding finding) -> !finding.isProblem())
                        .thenComparing(finding -> !LinkRules.isLink(finding)))
                .limit(MAX_FINDINGS)
                .toList();
    }

    public byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(MAGIC);
            out.writeLong(appliedIndex);
            out.writeLong(logLagNanos);
            out.writeLong(stateLagNanos);
            out.writeByte(stateBusyPercent);
            out.writeBoolean(isSlow);
            out.writeBoolean(hasResigned);
            out.writeBoolean(isOutvoted);
            List<Health.Finding> sent = findingsThatFit();
            out.writeByte(sent.size());
            for (Health.Finding finding : sent) {
                out.writeUTF(finding.member().value());
                out.writeUTF(finding.part());
                out.writeBoolean(finding.isProblem());
                out.writeUTF(printable(finding.detail(), MAX_DETAIL_LENGTH));
            }
            out.writeLong(validation.index());
            out.writeLong(validation.nanos());
            out.writeBoolean(validatesFaster);
            out.writeLong(warmup.nanos());
            out.writeByte(warmup.parts());
            out.writeBoolean(awaitsCommits);
            Set<NodeId> named = heard.size() <= MAX_HEARD ? new TreeSet<>(heard) : Set.of();
            out.writeByte(named.size());
            for (NodeId member : named) {
                out.writeUTF(member.value());
            }
            writeMetadata(out);
            if (security.isPresent()) {
                // A version that appends further fields writes false for none.
                out.writeBoolean(true);
                writeSecurity(out, security.get());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Empty if the bytes are malformed. */
    public static Optional<HealthReport> decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            return in.readInt() != MAGIC
                    ? Optional.empty()
                    : Optional.of(new HealthReport(
                            in.readLong(),
                            in.readLong(),
                            in.readLong(),
                            in.readUnsignedByte(),
                            in.readBoolean(),
                            in.readBoolean(),
                            in.readBoolean(),
                            readFindings(in),
                            new ValidatorProbe.Sample(in.readLong(), in.readLong()),
                            in.readBoolean(),
                            in.available() == 0
                                    ? LeaderWarmup.Summary.NONE
                                    : new LeaderWarmup.Summary(in.readLong(), in.readUnsignedByte()),
                            in.available() > 0 && in.readBoolean(),
                            readHeard(in),
                            readMetadata(in),
                            in.available() > 0 && in.readBoolean() ? Optional.of(readSecurity(in)) : Optional.empty()));
        } catch (IOException | IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private void writeMetadata(DataOutputStream out) throws IOException {
        out.writeShort(metadata.size());
        for (NodeId member : new TreeSet<>(metadata.keySet())) {
            out.writeUTF(member.value());
            out.writeInt(metadata.get(member).size());
            for (Map.Entry<String, String> entry : metadata.get(member).entrySet()) {
                out.writeUTF(shortened(entry.getKey()));
                out.writeUTF(shortened(entry.getValue()));
            }
        }
    }

    /** Earlier versions accepted metadata of any length, and {@code writeUTF} does not. */
    private static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= MAX_METADATA_LENGTH
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_METADATA_LENGTH)) + "…";
    }

    private static Map<NodeId, Map<String, String>> readMetadata(DataInputStream in) throws IOException {
        Map<NodeId, Map<String, String>> metadata = new TreeMap<>();
        for (int members = in.available() == 0 ? 0 : in.readUnsignedShort(); members > 0; members--) {
            Map<String, String> entries = new TreeMap<>();
            metadata.put(NodeId.of(in.readUTF()), entries);
            for (int left = in.readInt(); left > 0; left--) {
                entries.put(in.readUTF(), in.readUTF());
            }
        }
        return metadata;
    }

    private static void writeSecurity(DataOutputStream out, SecurityReport report) throws IOException {
        out.writeBoolean(report.acceptsTls());
        out.writeBoolean(report.acceptsPlaintext());
        out.writeBoolean(report.dialsTls());
        out.writeUTF(report.signingKey().orElse(""));
        // Each trusted key has a count.
        out.writeInt(report.clients().size());
        for (Map.Entry<String, Integer> count : report.clients().entrySet()) {
            out.writeUTF(count.getKey());
            out.writeBoolean(report.trustedKeys().contains(count.getKey()));
            out.writeInt(count.getValue());
        }
    }

    private static SecurityReport readSecurity(DataInputStream in) throws IOException {
        boolean acceptsTls = in.readBoolean();
        boolean acceptsPlaintext = in.readBoolean();
        boolean dialsTls = in.readBoolean();
        Optional<String> signingKey =
                Optional.of(printable(in.readUTF(), MAX_PART_LENGTH)).filter(key -> !key.isEmpty());
        List<String> trustedKeys = new ArrayList<>();
        Map<String, Integer> clients = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            String key = printable(in.readUTF(), MAX_PART_LENGTH);
            if (in.readBoolean()) {
                trustedKeys.add(key);
            }
            clients.put(key, in.readInt());
        }
        return new SecurityReport(acceptsTls, acceptsPlaintext, dialsTls, trustedKeys, signingKey, clients);
    }

    private static Set<NodeId> readHeard(DataInputStream in) throws IOException {
        Set<NodeId> heard = new HashSet<>();
        for (int left = in.available() == 0 ? 0 : in.readUnsignedByte(); left > 0; left--) {
            heard.add(NodeId.of(in.readUTF()));
        }
        return heard;
    }

    private static List<Health.Finding> readFindings(DataInputStream in) throws IOException {
        List<Health.Finding> findings = new ArrayList<>();
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            findings.add(new Health.Finding(
                    NodeId.of(in.readUTF()),
                    printable(in.readUTF(), MAX_PART_LENGTH),
                    in.readBoolean(),
                    printable(in.readUTF(), MAX_DETAIL_LENGTH)));
        }
        return List.copyOf(findings);
    }

    /** A detail may quote an application's exception, and ends up on an operator's terminal. */
    private static String printable(String text, int maxLength) {
        return text.substring(0, Math.min(text.length(), maxLength)).replaceAll("\\p{Cc}", " ");
    }
}
