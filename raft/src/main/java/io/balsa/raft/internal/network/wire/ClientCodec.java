package io.balsa.raft.internal.network.wire;

import static io.balsa.raft.internal.network.wire.FrameChecks.nodeId;
import static io.balsa.raft.internal.network.wire.FrameChecks.notNegative;
import static io.balsa.raft.internal.network.wire.FrameChecks.require;
import static io.balsa.raft.internal.network.wire.Frames.wrap;

import com.google.protobuf.CodedOutputStream;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.network.proto.ClientRequestFrame;
import io.balsa.raft.internal.network.proto.ClientResponseFrame;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.RequestTrace;
import io.balsa.raft.port.CertificateLife;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.MemoryUse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.StateSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts requests of clients and their responses to Protobuf and back. Refuses messages that a correct client or server never sends.
 */
public final class ClientCodec {
    static {
        // A client asks for the status, and hears of other leaders, only when a server fails.
        FullHeap.prepare(
                ClientRequestFrame.class,
                ClientResponseFrame.class,
                Configuration.class,
                MemoryUse.class,
                RejectionCodec.class,
                MemoryBudget.class,
                ClientResponse.Code.class);
        // The JDK generates a class when a pattern switch first runs, which takes heap and time.
        builderOf(new ClientRequest.Status());
        builderOf(new ClientResponse.Done());
    }

    private ClientCodec() {}

    /** The bytes of a request, without a length. */
    public static byte[] encode(long correlationId, ClientRequest request) {
        int size = CommonFrames.size(correlationId, request);
        if (size == CommonFrames.NOT_COMMON) {
            return toFrame(correlationId, request).toByteArray();
        }
        byte[] bytes = new byte[size];
        CommonFrames.write(CodedOutputStream.newInstance(bytes), correlationId, request);
        return bytes;
    }

    /** The bytes of a response, without a length. */
    public static byte[] encode(long correlationId, ClientResponse response) {
        int size = CommonFrames.size(correlationId, response);
        if (size == CommonFrames.NOT_COMMON) {
            return toFrame(correlationId, response).toByteArray();
        }
        byte[] bytes = new byte[size];
        CommonFrames.write(CodedOutputStream.newInstance(bytes), correlationId, response);
        return bytes;
    }

    /**
     * Reads a request. A read gets no watcher: the caller knows how more answers reach the client.
     *
     * @throws MalformedFrameException if the bytes are not a request that a correct client sends
     */
    public static ClientRequest decodeRequest(byte[] bytes) throws MalformedFrameException {
        CommonFrames.Numbered<ClientRequest> common = CommonFrames.readRequest(bytes, bytes.length);
        return common != null ? common.content() : fromFrame(Frames.parse(ClientRequestFrame.parser(), bytes));
    }

    /**
     * Reads a response.
     *
     * @throws MalformedFrameException if the bytes are not a response that a correct server sends
     */
    public static ClientResponse decodeResponse(byte[] bytes) throws MalformedFrameException {
        CommonFrames.Numbered<ClientResponse> common = CommonFrames.readResponse(bytes, bytes.length);
        return common != null ? common.content() : fromFrame(Frames.parse(ClientResponseFrame.parser(), bytes));
    }

    public static ClientRequestFrame toFrame(long correlationId, ClientRequest request) {
        return builderOf(request).setCorrelationId(correlationId).build();
    }

    private static ClientRequestFrame.Builder builderOf(ClientRequest request) {
        ClientRequestFrame.Builder frame = ClientRequestFrame.newBuilder();
        return switch (request) {
            case ClientRequest.Forward(ClientRequest forwarded) ->
                builderOf(forwarded).setForward(true);
            case ClientRequest.Propose r ->
                frame.setPropose(ClientRequestFrame.Propose.newBuilder()
                        .setCommand(wrap(r.command()))
                        .setUpkeep(r.isUpkeep())
                        .setTimeoutMillis(r.timeoutMillis())
                        .setTrace(wrap(r.trace().traceParent())));
            case ClientRequest.Read r ->
                frame.setRead(ClientRequestFrame.Read.newBuilder()
                        .setConsistency(toProto(r.consistency()))
                        .setMinIndex(r.minIndex())
                        .setQuery(wrap(r.query()))
                        .setTimeoutMillis(r.timeoutMillis())
                        .setTrace(wrap(r.trace().traceParent()))
                        .setWatch(r.isWatched()));
            case ClientRequest.Status _ -> frame.setStatus(ClientRequestFrame.Status.getDefaultInstance());
            case ClientRequest.SnapshotPart r ->
                frame.setStatus(ClientRequestFrame.Status.getDefaultInstance())
                        .setSnapshotPart(ClientRequestFrame.SnapshotPart.newBuilder()
                                .setIndex(r.index())
                                .setOffset(r.offset()));
            case ClientRequest.ForPart r ->
                frame.setStatus(ClientRequestFrame.Status.getDefaultInstance())
                        .setForPart(ClientRequestFrame.ForPart.newBuilder()
                                .setPart(r.part())
                                .setContent(wrap(r.content()))
                                .setChange(r.isChange())
                                .setTimeoutMillis(r.timeoutMillis()));
            case ClientRequest.ChangeMembership r -> frame.setChangeMembership(toProto(r.change()));
            case ClientRequest.TransferLeadership r ->
                frame.setTransferLeadership(ClientRequestFrame.TransferLeadership.newBuilder()
                        .setTarget(r.target().map(NodeId::value).orElse("")));
        };
    }

    /**
     * Why a server could not decode a request; empty if it can. It would close the connection, which leaves the outcome
     * of all requests on it unknown.
     */
    public static Optional<String> whyMalformed(ClientRequest request) {
        ClientRequest inner = request instanceof ClientRequest.Forward forward ? forward.request() : request;
        // The constructors of all other requests check what the decoder does.
        if (inner instanceof ClientRequest.ChangeMembership
                || (inner instanceof ClientRequest.Read read && read.minIndex() < 0)) {
            try {
                requestOf(toFrame(0, inner));
            } catch (MalformedFrameException e) {
                return Optional.of(e.getMessage());
            }
        }
        return Optional.empty();
    }

    public static ClientRequest fromFrame(ClientRequestFrame frame) throws MalformedFrameException {
        ClientRequest request = requestOf(frame);
        return frame.getForward() && ClientRequest.Forward.allows(request)
                ? new ClientRequest.Forward(request)
                : request;
    }

    private static ClientRequest requestOf(ClientRequestFrame frame) throws MalformedFrameException {
        return switch (frame.getRequestCase()) {
            case PROPOSE ->
                new ClientRequest.Propose(
                        frame.getPropose().getCommand().toByteArray(),
                        frame.getPropose().getUpkeep(),
                        RequestTrace.of(frame.getPropose().getTrace().toByteArray()),
                        frame.getPropose().getTimeoutMillis(),
                        false);
            case READ -> {
                ClientRequestFrame.Read read = frame.getRead();
                yield read(
                        read.getConsistency(),
                        read.getMinIndex(),
                        read.getQuery().toByteArray(),
                        read.getTimeoutMillis(),
                        RequestTrace.of(read.getTrace().toByteArray()));
            }
            case STATUS -> {
                if (frame.hasForPart()) {
                    yield fromProto(frame.getForPart());
                }
                yield frame.hasSnapshotPart() ? fromProto(frame.getSnapshotPart()) : new ClientRequest.Status();
            }
            case CHANGE_MEMBERSHIP -> new ClientRequest.ChangeMembership(fromProto(frame.getChangeMembership()));
            case TRANSFER_LEADERSHIP -> {
                String target = frame.getTransferLeadership().getTarget();
                yield new ClientRequest.TransferLeadership(
                        target.isEmpty() ? Optional.empty() : Optional.of(nodeId(target)));
            }
            case KEEP_ALIVE, SELECT_GROUP, REQUEST_NOT_SET ->
                throw new MalformedFrameException("a frame without a known request");
        };
    }

    private static ClientRequest.SnapshotPart fromProto(ClientRequestFrame.SnapshotPart part)
            throws MalformedFrameException {
        long index = notNegative(part.getIndex(), "index of a snapshot");
        long offset = notNegative(part.getOffset(), "offset in a snapshot");
        require(index > 0 || offset == 0, "a later part of an unnamed snapshot");
        return new ClientRequest.SnapshotPart(index, offset);
    }

    private static ClientRequest.ForPart fromProto(ClientRequestFrame.ForPart request) throws MalformedFrameException {
        require(request.getTimeoutMillis() > 0, "a request for a part of the server without a timeout");
        return new ClientRequest.ForPart(
                request.getPart(), request.getContent().toByteArray(), request.getChange(), request.getTimeoutMillis());
    }

    static ClientRequest read(
            ClientRequestFrame.Read.Consistency consistency,
            long minIndex,
            byte[] query,
            long timeoutMillis,
            RequestTrace trace)
            throws MalformedFrameException {
        require(timeoutMillis > 0, "a read without a timeout");
        return new ClientRequest.Read(
                fromProto(consistency), notNegative(minIndex, "minimal index"), query, timeoutMillis, trace);
    }

    public static ClientResponseFrame toFrame(long correlationId, ClientResponse response) {
        return builderOf(response).setCorrelationId(correlationId).build();
    }

    private static ClientResponseFrame.Builder builderOf(ClientResponse response) {
        ClientResponseFrame.Builder frame = ClientResponseFrame.newBuilder();
        return switch (response) {
            case ClientResponse.Applied r ->
                frame.setApplied(ClientResponseFrame.Applied.newBuilder()
                        .setIndex(r.index())
                        .setResult(wrap(r.result())));
            case ClientResponse.Answer r ->
                frame.setAnswer(ClientResponseFrame.Answer.newBuilder()
                        .setAppliedIndex(r.appliedIndex())
                        .setAnswer(wrap(r.answer()))
                        .setHasMore(r.hasMore()));
            case ClientResponse.Status r -> {
                ClientResponseFrame.Status.Builder status = toProto(r.status()).toBuilder();
                r.encrypts().ifPresent(status::setEncrypts);
                yield frame.setStatus(status);
            }
            case ClientResponse.SnapshotPart r ->
                frame.setSnapshotPart(ClientResponseFrame.SnapshotPart.newBuilder()
                        .setIndex(r.index())
                        .setSizeBytes(r.sizeBytes())
                        .setData(wrap(r.data())));
            case ClientResponse.NotLeader r -> {
                ClientResponseFrame.NotLeader.Builder notLeader = ClientResponseFrame.NotLeader.newBuilder();
                r.leader().ifPresent(hint -> notLeader.setLeader(toProto(hint)));
                yield frame.setNotLeader(notLeader);
            }
            case ClientResponse.Busy r ->
                frame.setCode(RejectionCodec.toProto(r.code()))
                        .setBusy(ClientResponseFrame.Busy.newBuilder()
                                .setReason(r.reason())
                                .setRatePerSecond(r.ratePerSecond()));
            case ClientResponse.Unavailable r ->
                frame.setCode(RejectionCodec.toProto(r.code()))
                        .setUnavailable(
                                ClientResponseFrame.Unavailable.newBuilder().setReason(r.reason()));
            case ClientResponse.Invalid r -> frame.setInvalid(invalid(r.reason()));
            case ClientResponse.NoRoom r -> frame.setInvalid(invalid(r.reason()).setNoRoom(true));
            case ClientResponse.Denied r ->
                frame.setCode(RejectionCodec.toProto(r.code()))
                        .setInvalid(invalid(r.reason()).setDenied(true));
            case ClientResponse.ReadTimedOut _ ->
                frame.setReadTimedOut(ClientResponseFrame.ReadTimedOut.getDefaultInstance());
            case ClientResponse.Unknown r ->
                frame.setUnknown(ClientResponseFrame.Unknown.newBuilder().setReason(r.reason()));
            case ClientResponse.Done _ -> frame.setDone(ClientResponseFrame.Done.getDefaultInstance());
            case ClientResponse.Refused r ->
                frame.setCode(RejectionCodec.toProto(r.code()))
                        .setRefused(ClientResponseFrame.Refused.newBuilder()
                                .setTryAgain(r.tryAgain())
                                .setReason(r.reason()));
            case ClientResponse.TransferTimedOut _ ->
                frame.setTransferTimedOut(ClientResponseFrame.TransferTimedOut.getDefaultInstance());
        };
    }

    private static ClientResponseFrame.Invalid.Builder invalid(String reason) {
        return ClientResponseFrame.Invalid.newBuilder().setReason(reason);
    }

    public static ClientResponse fromFrame(ClientResponseFrame frame) throws MalformedFrameException {
        return switch (frame.getResponseCase()) {
            case APPLIED ->
                new ClientResponse.Applied(
                        notNegative(frame.getApplied().getIndex(), "index"),
                        frame.getApplied().getResult().toByteArray());
            case ANSWER ->
                new ClientResponse.Answer(
                        notNegative(frame.getAnswer().getAppliedIndex(), "applied index"),
                        frame.getAnswer().getAnswer().toByteArray(),
                        frame.getAnswer().getHasMore());
            case STATUS ->
                new ClientResponse.Status(
                        fromProto(frame.getStatus()),
                        frame.getStatus().hasEncrypts()
                                ? Optional.of(frame.getStatus().getEncrypts())
                                : Optional.empty());
            case SNAPSHOT_PART ->
                new ClientResponse.SnapshotPart(
                        notNegative(frame.getSnapshotPart().getIndex(), "index"),
                        notNegative(frame.getSnapshotPart().getSizeBytes(), "size of a snapshot"),
                        frame.getSnapshotPart().getData().toByteArray());
            case NOT_LEADER -> {
                ClientResponseFrame.NotLeader notLeader = frame.getNotLeader();
                yield new ClientResponse.NotLeader(
                        notLeader.hasLeader() ? Optional.of(fromProto(notLeader.getLeader())) : Optional.empty());
            }
            case BUSY -> RejectionCodec.busy(frame);
            case UNAVAILABLE -> RejectionCodec.unavailable(frame);
            case INVALID -> RejectionCodec.invalid(frame);
            case READ_TIMED_OUT -> new ClientResponse.ReadTimedOut();
            case UNKNOWN -> new ClientResponse.Unknown(frame.getUnknown().getReason());
            case DONE -> new ClientResponse.Done();
            case REFUSED -> RejectionCodec.refused(frame);
            case TRANSFER_TIMED_OUT -> new ClientResponse.TransferTimedOut();
            case KEEP_ALIVE, RESPONSE_NOT_SET -> throw new MalformedFrameException("a frame without a known response");
        };
    }

    private static ClientRequestFrame.ChangeMembership.Builder toProto(MembershipChange change) {
        ClientRequestFrame.ChangeMembership.Builder builder = ClientRequestFrame.ChangeMembership.newBuilder();
        return switch (change) {
            case MembershipChange.AddLearner add ->
                builder.setAddLearner(ClientRequestFrame.AddLearner.newBuilder()
                        .setNodeId(add.id().value())
                        .setAddress(add.address()));
            case MembershipChange.Promote promote ->
                builder.setPromote(ClientRequestFrame.Promote.newBuilder()
                        .setNodeId(promote.id().value()));
            case MembershipChange.Demote demote ->
                builder.setDemote(ClientRequestFrame.Demote.newBuilder()
                        .setNodeId(demote.id().value()));
            case MembershipChange.Remove remove ->
                builder.setRemove(ClientRequestFrame.Remove.newBuilder()
                        .setNodeId(remove.id().value()));
            case MembershipChange.Move move ->
                builder.setMove(ClientRequestFrame.Move.newBuilder()
                        .setNodeId(move.id().value())
                        .setAddress(move.address()));
            case MembershipChange.Replace replace ->
                builder.setReplace(ClientRequestFrame.Replace.newBuilder()
                        .setVoter(replace.voter().value())
                        .setLearner(replace.learner().value()));
        };
    }

    private static MembershipChange fromProto(ClientRequestFrame.ChangeMembership frame)
            throws MalformedFrameException {
        return switch (frame.getChangeCase()) {
            case ADD_LEARNER -> {
                NodeId id = nodeId(frame.getAddLearner().getNodeId());
                String address = frame.getAddLearner().getAddress();
                try {
                    if (!address.isEmpty()) {
                        HostAndPort.parseReachable(address);
                    }
                    yield new MembershipChange.AddLearner(id, address);
                } catch (IllegalArgumentException noAddress) {
                    throw new MalformedFrameException(noAddress.getMessage());
                }
            }
            case PROMOTE ->
                new MembershipChange.Promote(nodeId(frame.getPromote().getNodeId()));
            case DEMOTE -> new MembershipChange.Demote(nodeId(frame.getDemote().getNodeId()));
            case REMOVE -> new MembershipChange.Remove(nodeId(frame.getRemove().getNodeId()));
            case REPLACE ->
                new MembershipChange.Replace(
                        nodeId(frame.getReplace().getVoter()),
                        nodeId(frame.getReplace().getLearner()));
            case MOVE -> {
                try {
                    HostAndPort.parseReachable(frame.getMove().getAddress());
                } catch (IllegalArgumentException noAddress) {
                    throw new MalformedFrameException(noAddress.getMessage());
                }
                yield new MembershipChange.Move(
                        nodeId(frame.getMove().getNodeId()), frame.getMove().getAddress());
            }
            case CHANGE_NOT_SET -> throw new MalformedFrameException("an unknown change of membership");
        };
    }

    private static ClientResponseFrame.Status toProto(NodeStatus status) {
        ClientResponseFrame.Status.Builder builder = ClientResponseFrame.Status.newBuilder()
                .setClusterId(status.clusterId())
                .setNodeId(status.id().value())
                .setRole(toProto(status.role()))
                .setTerm(status.term())
                .setCommitIndex(status.commitIndex())
                .setLastApplied(status.lastApplied())
                .setLastIndex(status.lastIndex())
                .setConfiguration(wrap(status.configuration().encode()))
                .setSnapshotIndex(status.snapshotIndex())
                .setFirstIndex(status.firstIndex());
        status.leader().ifPresent(hint -> builder.setLeader(toProto(hint)));
        status.exclusion().ifPresent(exclusion -> {
            if (exclusion.reason() == Exclusion.Reason.WAITING) {
                builder.setWaiting(exclusion.detail());
            } else {
                builder.setExclusion(toProto(exclusion));
            }
        });
        status.stateSize()
                .ifPresent(size -> builder.setStateSize(ClientResponseFrame.StateSize.newBuilder()
                        .setBytes(size.bytes())
                        .setMaxBytes(size.maxBytes())));
        status.version().ifPresent(builder::setVersion);
        status.clientAddresses()
                .forEach((member, address) -> builder.addClientAddresses(ClientResponseFrame.ClientAddress.newBuilder()
                        .setNodeId(member.value())
                        .setAddress(address)));
        status.certificate()
                .ifPresent(life -> builder.setCertificate(ClientResponseFrame.Certificate.newBuilder()
                        .setRemainingSeconds(life.remaining().toSeconds())
                        .setEndsSoon(life.endsSoon())));
        status.memory().ifPresent(use -> builder.setMemory(ResourceCodec.toProto(use)));
        status.connections().ifPresent(counts -> builder.setConnections(ResourceCodec.toProto(counts)));
        for (MemberProgress progress : status.progress()) {
            builder.addProgress(ClientResponseFrame.Progress.newBuilder()
                    .setNodeId(progress.id().value())
                    .setVoter(progress.voter())
                    .setMatchIndex(progress.matchIndex())
                    .setCaughtUp(progress.caughtUp())
                    .setMode(progress.mode())
                    .setSilentMillis(progress.silentMillis())
                    .setRoundTripMillis(progress.roundTripMillis())
                    .setSlow(progress.slow()));
        }
        return builder.build();
    }

    private static NodeStatus fromProto(ClientResponseFrame.Status status) throws MalformedFrameException {
        List<MemberProgress> progress = new ArrayList<>(status.getProgressCount());
        for (ClientResponseFrame.Progress member : status.getProgressList()) {
            progress.add(new MemberProgress(
                    nodeId(member.getNodeId()),
                    member.getVoter(),
                    notNegative(member.getMatchIndex(), "match index"),
                    member.getCaughtUp(),
                    member.getMode(),
                    notNegative(member.getSilentMillis(), "silence"),
                    notNegative(member.getRoundTripMillis(), "round trip"),
                    member.getSlow()));
        }
        Map<NodeId, String> clientAddresses = new HashMap<>();
        for (ClientResponseFrame.ClientAddress member : status.getClientAddressesList()) {
            clientAddresses.put(nodeId(member.getNodeId()), member.getAddress());
        }
        return new NodeStatus(
                status.getClusterId(),
                nodeId(status.getNodeId()),
                fromProto(status.getRole()),
                notNegative(status.getTerm(), "term"),
                status.hasLeader() ? Optional.of(fromProto(status.getLeader())) : Optional.empty(),
                configuration(status),
                notNegative(status.getCommitIndex(), "commit index"),
                notNegative(status.getLastApplied(), "applied index"),
                notNegative(status.getSnapshotIndex(), "snapshot index"),
                notNegative(status.getFirstIndex(), "first index"),
                notNegative(status.getLastIndex(), "last index"),
                progress,
                exclusion(status),
                status.hasStateSize() ? Optional.of(fromProto(status.getStateSize())) : Optional.empty(),
                Optional.of(status.getVersion()).filter(version -> !version.isEmpty()),
                clientAddresses,
                status.hasCertificate() ? Optional.of(fromProto(status.getCertificate())) : Optional.empty(),
                status.hasMemory() ? Optional.of(ResourceCodec.fromProto(status.getMemory())) : Optional.empty(),
                status.hasConnections()
                        ? Optional.of(ResourceCodec.fromProto(status.getConnections()))
                        : Optional.empty());
    }

    private static Optional<Exclusion> exclusion(ClientResponseFrame.Status status) throws MalformedFrameException {
        if (!status.getWaiting().isEmpty()) {
            return Optional.of(new Exclusion(Exclusion.Reason.WAITING, status.getWaiting()));
        }
        return status.hasExclusion() ? Optional.of(fromProto(status.getExclusion())) : Optional.empty();
    }

    private static StateSize fromProto(ClientResponseFrame.StateSize size) throws MalformedFrameException {
        return new StateSize(
                notNegative(size.getBytes(), "size of the state"),
                notNegative(size.getMaxBytes(), "largest size of the state"));
    }

    private static CertificateLife fromProto(ClientResponseFrame.Certificate life) throws MalformedFrameException {
        long seconds = notNegative(life.getRemainingSeconds(), "rest of the life of a certificate");
        return new CertificateLife(Duration.ofSeconds(seconds), life.getEndsSoon());
    }

    private static ClientResponseFrame.Exclusion toProto(Exclusion exclusion) {
        return ClientResponseFrame.Exclusion.newBuilder()
                .setReason(
                        exclusion.reason() == Exclusion.Reason.REMOVED
                                ? ClientResponseFrame.Exclusion.Reason.REMOVED
                                : ClientResponseFrame.Exclusion.Reason.REFUSED)
                .setDetail(exclusion.detail())
                .build();
    }

    private static Exclusion fromProto(ClientResponseFrame.Exclusion exclusion) throws MalformedFrameException {
        return switch (exclusion.getReason()) {
            case REMOVED -> new Exclusion(Exclusion.Reason.REMOVED, exclusion.getDetail());
            case REFUSED -> new Exclusion(Exclusion.Reason.REFUSED, exclusion.getDetail());
            case UNSPECIFIED, UNRECOGNIZED -> throw new MalformedFrameException("an unknown exclusion");
        };
    }

    private static Configuration configuration(ClientResponseFrame.Status status) throws MalformedFrameException {
        try {
            return Configuration.decode(status.getConfiguration().toByteArray());
        } catch (IllegalArgumentException malformed) {
            throw new MalformedFrameException("a malformed configuration: " + malformed.getMessage());
        }
    }

    private static ClientResponseFrame.LeaderHint toProto(LeaderHint hint) {
        return ClientResponseFrame.LeaderHint.newBuilder()
                .setNodeId(hint.id().value())
                .setClientAddress(hint.clientAddress())
                .setBootId(hint.bootId())
                .build();
    }

    private static LeaderHint fromProto(ClientResponseFrame.LeaderHint hint) throws MalformedFrameException {
        return new LeaderHint(nodeId(hint.getNodeId()), hint.getClientAddress(), hint.getBootId());
    }

    static ClientRequestFrame.Read.Consistency toProto(ReadConsistency consistency) {
        return switch (consistency) {
            case LINEARIZABLE -> ClientRequestFrame.Read.Consistency.LINEARIZABLE;
            case LEASE -> ClientRequestFrame.Read.Consistency.LEASE;
            case SESSION -> ClientRequestFrame.Read.Consistency.SESSION;
            case LOCAL -> ClientRequestFrame.Read.Consistency.LOCAL;
        };
    }

    private static ReadConsistency fromProto(ClientRequestFrame.Read.Consistency consistency)
            throws MalformedFrameException {
        return switch (consistency) {
            case LINEARIZABLE -> ReadConsistency.LINEARIZABLE;
            case LEASE -> ReadConsistency.LEASE;
            case SESSION -> ReadConsistency.SESSION;
            case LOCAL -> ReadConsistency.LOCAL;
            case UNSPECIFIED, UNRECOGNIZED -> throw new MalformedFrameException("a read of an unknown consistency");
        };
    }

    private static ClientResponseFrame.Status.Role toProto(Role role) {
        return switch (role) {
            case FOLLOWER -> ClientResponseFrame.Status.Role.FOLLOWER;
            case PRE_CANDIDATE -> ClientResponseFrame.Status.Role.PRE_CANDIDATE;
            case CANDIDATE -> ClientResponseFrame.Status.Role.CANDIDATE;
            case LEADER -> ClientResponseFrame.Status.Role.LEADER;
        };
    }

    private static Role fromProto(ClientResponseFrame.Status.Role role) throws MalformedFrameException {
        return switch (role) {
            case FOLLOWER -> Role.FOLLOWER;
            case PRE_CANDIDATE -> Role.PRE_CANDIDATE;
            case CANDIDATE -> Role.CANDIDATE;
            case LEADER -> Role.LEADER;
            case UNSPECIFIED, UNRECOGNIZED -> throw new MalformedFrameException("an unknown role");
        };
    }
}
