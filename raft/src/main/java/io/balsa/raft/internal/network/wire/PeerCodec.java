package io.balsa.raft.internal.network.wire;

import static io.balsa.raft.internal.network.wire.FrameChecks.nodeId;
import static io.balsa.raft.internal.network.wire.FrameChecks.notNegative;
import static io.balsa.raft.internal.network.wire.FrameChecks.require;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.network.proto.PeerFrame;
import io.balsa.raft.internal.port.transport.GroupTransports;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Converts messages between servers to Protobuf and back. A decoded message follows every rule that the core expects of a single message,
 * so damaged and hostile frames do not get further than this class.
 */
public final class PeerCodec {
    private PeerCodec() {}

    /** The bytes of a message, without a length. */
    public static byte[] encode(Message message) {
        ByteBuf frame = Unpooled.buffer();
        try {
            write("", message, frame);
            return ByteBufUtil.getBytes(frame.skipBytes(FrameDecoder.LENGTH_BYTES));
        } finally {
            frame.release();
        }
    }

    /**
     * Appends the frame of a message to a buffer.
     *
     * @param group the group that sends the message; empty in a process with a single group
     */
    public static void write(String group, Message message, ByteBuf target) {
        if (message instanceof Message.AppendEntries append && !append.entries().isEmpty()) {
            EntriesFrame.write(group, append, target);
        } else {
            Frames.write(toFrame(group, message), target);
        }
    }

    /**
     * Reads a message that {@link #encode} has written.
     *
     * @throws MalformedFrameException if the bytes are not a message that a correct server sends
     */
    public static Message decodeMessage(byte[] bytes) throws MalformedFrameException {
        Received received = decode(Unpooled.wrappedBuffer(bytes));
        require(received.message() != null, "a frame without a message");
        return received.message();
    }

    /** The content of a frame: a message of Raft and its group, a keep-alive, or a member message. The others are null. */
    public record Received(
            String group, Message message, PeerFrame.KeepAlive keepAlive, PeerFrame.MemberMessage memberMessage) {}

    /** Reads the content of a frame. Does not release the frame. */
    public static Received decode(ByteBuf content) throws MalformedFrameException {
        ByteBuffer entries = EntriesFrame.isOne(content) ? EntriesFrame.takeEntries(content) : null;
        PeerFrame frame = Frames.decode(PeerFrame.parser(), content);
        if (!frame.getEntries().isEmpty()) {
            require(entries == null, "its entries twice");
            entries = frame.getEntries().asReadOnlyByteBuffer();
        }
        require(entries == null || frame.hasAppendEntries(), "entries in another message than AppendEntries");
        return switch (frame.getMessageCase()) {
            case KEEP_ALIVE -> new Received("", null, frame.getKeepAlive(), null);
            case MEMBER_MESSAGE -> new Received("", null, null, frame.getMemberMessage());
            default -> new Received(group(frame), fromFrame(frame, entries), null, null);
        };
    }

    /** @param group the group that sends the message; empty in a process with a single group */
    static PeerFrame toFrame(String group, Message message) {
        PeerFrame.Builder frame = PeerFrame.newBuilder()
                .setGroup(group)
                .setFrom(message.from().value())
                .setTo(message.to().value())
                .setTerm(message.term());
        PeerFrame.Builder filled =
                switch (message) {
                    case Message.PreVote m ->
                        frame.setPreVote(PeerFrame.PreVote.newBuilder()
                                .setLastLogIndex(m.lastLogIndex())
                                .setLastLogTerm(m.lastLogTerm()));
                    case Message.PreVoteResponse m ->
                        frame.setPreVoteResponse(
                                PeerFrame.PreVoteResponse.newBuilder().setGranted(m.granted()));
                    case Message.RequestVote m ->
                        frame.setRequestVote(PeerFrame.RequestVote.newBuilder()
                                .setLastLogIndex(m.lastLogIndex())
                                .setLastLogTerm(m.lastLogTerm())
                                .setLeadershipTransfer(m.leadershipTransfer()));
                    case Message.RequestVoteResponse m ->
                        frame.setRequestVoteResponse(
                                PeerFrame.RequestVoteResponse.newBuilder().setGranted(m.granted()));
                    case Message.AppendEntries m -> frame.setAppendEntries(heartbeat(m));
                    case Message.AppendEntriesAccepted m ->
                        frame.setAppendEntriesAccepted(PeerFrame.AppendEntriesAccepted.newBuilder()
                                .setMatchIndex(m.matchIndex())
                                .setRound(m.round())
                                .setLoyaltyMillis(m.loyaltyMillis()));
                    case Message.AppendEntriesRejected m ->
                        frame.setAppendEntriesRejected(PeerFrame.AppendEntriesRejected.newBuilder()
                                .setPrevLogIndex(m.prevLogIndex())
                                .setConflictTerm(m.conflictTerm())
                                .setConflictIndex(m.conflictIndex())
                                .setRound(m.round())
                                .setLoyaltyMillis(m.loyaltyMillis()));
                    case Message.TimeoutNow _ -> frame.setTimeoutNow(PeerFrame.TimeoutNow.getDefaultInstance());
                    case Message.InstallSnapshot m -> frame.setInstallSnapshot(installSnapshot(m));
                    case Message.InstallSnapshotResponse m ->
                        frame.setInstallSnapshotResponse(PeerFrame.InstallSnapshotResponse.newBuilder()
                                .setSnapshotIndex(m.snapshotIndex())
                                .setNextOffset(m.nextOffset()));
                    case Message.ReadIndexRequest m ->
                        frame.setReadIndexRequest(
                                PeerFrame.ReadIndexRequest.newBuilder().setRequestId(m.requestId()));
                    case Message.ReadIndexResponse m ->
                        frame.setReadIndexResponse(PeerFrame.ReadIndexResponse.newBuilder()
                                .setRequestId(m.requestId())
                                .setIndex(m.index()));
                };
        return filled.build();
    }

    /** {@link EntriesFrame} writes the messages that have entries. */
    private static PeerFrame.AppendEntries heartbeat(Message.AppendEntries message) {
        return PeerFrame.AppendEntries.newBuilder()
                .setPrevLogIndex(message.prevLogIndex())
                .setPrevLogTerm(message.prevLogTerm())
                .setLeaderCommit(message.leaderCommit())
                .setMatchIndex(message.matchIndex())
                .setRound(message.round())
                .build();
    }

    private static PeerFrame.InstallSnapshot installSnapshot(Message.InstallSnapshot message) {
        SnapshotMetadata metadata = message.snapshot().metadata();
        return PeerFrame.InstallSnapshot.newBuilder()
                .setIndex(metadata.index())
                .setIndexTerm(metadata.term())
                .setTimeMillis(metadata.timeMillis())
                .setConfiguration(Frames.wrap(metadata.configuration().encode()))
                .setSizeBytes(message.snapshot().sizeBytes())
                .setChecksum(message.snapshot().checksum())
                .setOffset(message.offset())
                .setData(Frames.wrap(message.data()))
                .setDataChecksum(message.dataChecksum())
                .build();
    }

    /** The group of a frame; empty in a process with a single group. */
    static String group(PeerFrame frame) throws MalformedFrameException {
        return checkGroup(frame.getGroup());
    }

    static String checkGroup(String group) throws MalformedFrameException {
        require(group.length() <= GroupTransports.MAX_NAME_LENGTH, "a group name that is too long");
        return group;
    }

    /** @param entries the entries in the form of {@link EntriesFrame}; null if the frame has none */
    private static Message fromFrame(PeerFrame frame, ByteBuffer entries) throws MalformedFrameException {
        NodeId from = nodeId(frame.getFrom());
        NodeId to = nodeId(frame.getTo());
        requireTwoServers(from, to);
        long term = notNegative(frame.getTerm(), "term");
        return switch (frame.getMessageCase()) {
            case PRE_VOTE -> {
                PeerFrame.PreVote m = frame.getPreVote();
                checkCandidate(term, m.getLastLogIndex(), m.getLastLogTerm());
                yield new Message.PreVote(from, to, term, m.getLastLogIndex(), m.getLastLogTerm());
            }
            case PRE_VOTE_RESPONSE ->
                new Message.PreVoteResponse(
                        from, to, term, frame.getPreVoteResponse().getGranted());
            case REQUEST_VOTE -> {
                PeerFrame.RequestVote m = frame.getRequestVote();
                checkCandidate(term, m.getLastLogIndex(), m.getLastLogTerm());
                yield new Message.RequestVote(
                        from, to, term, m.getLastLogIndex(), m.getLastLogTerm(), m.getLeadershipTransfer());
            }
            case REQUEST_VOTE_RESPONSE ->
                new Message.RequestVoteResponse(
                        from, to, term, frame.getRequestVoteResponse().getGranted());
            case APPEND_ENTRIES -> appendEntries(from, to, term, frame.getAppendEntries(), entries);
            case APPEND_ENTRIES_ACCEPTED -> {
                PeerFrame.AppendEntriesAccepted m = frame.getAppendEntriesAccepted();
                yield new Message.AppendEntriesAccepted(
                        from,
                        to,
                        term,
                        notNegative(m.getMatchIndex(), "match index"),
                        notNegative(m.getRound(), "round"),
                        notNegative(m.getLoyaltyMillis(), "loyalty"));
            }
            case APPEND_ENTRIES_REJECTED -> {
                PeerFrame.AppendEntriesRejected m = frame.getAppendEntriesRejected();
                yield new Message.AppendEntriesRejected(
                        from,
                        to,
                        term,
                        notNegative(m.getPrevLogIndex(), "previous index"),
                        notNegative(m.getConflictTerm(), "conflict term"),
                        notNegative(m.getConflictIndex(), "conflict index"),
                        notNegative(m.getRound(), "round"),
                        notNegative(m.getLoyaltyMillis(), "loyalty"));
            }
            case TIMEOUT_NOW -> new Message.TimeoutNow(from, to, term);
            case INSTALL_SNAPSHOT -> installSnapshot(from, to, term, frame.getInstallSnapshot());
            case INSTALL_SNAPSHOT_RESPONSE -> {
                PeerFrame.InstallSnapshotResponse m = frame.getInstallSnapshotResponse();
                yield new Message.InstallSnapshotResponse(
                        from,
                        to,
                        term,
                        notNegative(m.getSnapshotIndex(), "snapshot index"),
                        notNegative(m.getNextOffset(), "offset"));
            }
            case READ_INDEX_REQUEST ->
                new Message.ReadIndexRequest(
                        from, to, term, frame.getReadIndexRequest().getRequestId());
            case READ_INDEX_RESPONSE -> {
                PeerFrame.ReadIndexResponse m = frame.getReadIndexResponse();
                yield new Message.ReadIndexResponse(
                        from, to, term, m.getRequestId(), notNegative(m.getIndex(), "read index"));
            }
            case KEEP_ALIVE, MEMBER_MESSAGE, MESSAGE_NOT_SET ->
                throw new MalformedFrameException("a frame without a known message");
        };
    }

    private static Message appendEntries(
            NodeId from, NodeId to, long term, PeerFrame.AppendEntries m, ByteBuffer entryBytes)
            throws MalformedFrameException {
        EntryChecks checks = new EntryChecks(term, m.getPrevLogIndex(), m.getPrevLogTerm());
        return new Message.AppendEntries(
                from,
                to,
                term,
                m.getPrevLogIndex(),
                m.getPrevLogTerm(),
                entryBytes == null ? List.of() : EntriesFrame.decode(entryBytes, checks),
                notNegative(m.getLeaderCommit(), "commit index"),
                notNegative(m.getMatchIndex(), "match index"),
                notNegative(m.getRound(), "round"));
    }

    private static void requireTwoServers(NodeId from, NodeId to) throws MalformedFrameException {
        require(!from.equals(to), "a server that sends to itself");
    }

    static void checkPayload(EntryType type, byte[] payload) throws MalformedFrameException {
        if (type == EntryType.CONFIGURATION) {
            configuration(payload);
        } else {
            require(type == EntryType.COMMAND || payload.length == 0, "a payload in an entry whose type has none");
        }
    }

    /** Checks a configuration before it reaches the log, since the core could not read an invalid one. */
    private static Configuration configuration(byte[] bytes) throws MalformedFrameException {
        try {
            Configuration configuration = Configuration.decode(bytes);
            require(!configuration.isEmpty(), "a configuration without voters");
            return configuration;
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("an invalid configuration", e);
        }
    }

    private static Message installSnapshot(NodeId from, NodeId to, long term, PeerFrame.InstallSnapshot m)
            throws MalformedFrameException {
        require(m.getIndex() > 0, "a snapshot at index 0");
        require(
                m.getIndexTerm() > 0 && m.getIndexTerm() <= term,
                "a snapshot whose term is 0 or above that of the message");
        long sizeBytes = m.getSizeBytes();
        require(sizeBytes > 0, "an empty snapshot");
        long offset = notNegative(m.getOffset(), "offset");
        require(offset <= sizeBytes - m.getData().size(), "a part of a snapshot beyond its end");
        SnapshotMetadata metadata = new SnapshotMetadata(
                m.getIndex(),
                m.getIndexTerm(),
                notNegative(m.getTimeMillis(), "time"),
                configuration(m.getConfiguration().toByteArray()));
        return new Message.InstallSnapshot(
                from,
                to,
                term,
                new SnapshotDescription(metadata, sizeBytes, m.getChecksum()),
                offset,
                m.getData().toByteArray(),
                m.getDataChecksum());
    }

    private static void checkCandidate(long term, long lastLogIndex, long lastLogTerm) throws MalformedFrameException {
        require(term > 0, "a candidate in term 0");
        notNegative(lastLogIndex, "last index");
        notNegative(lastLogTerm, "last term");
        require((lastLogIndex == 0) == (lastLogTerm == 0), "a last index without a last term, or the reverse");
        require(lastLogTerm <= term, "a last term above the term of the message");
    }
}
