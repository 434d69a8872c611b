package io.balsa.raft.internal.network.wire;

import io.balsa.fuzz.Check;
import io.balsa.fuzz.Choices;
import io.balsa.fuzz.Decoder;
import io.balsa.fuzz.MessageFiller;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.ConfigurationDecoder;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.network.RawInput;
import io.balsa.raft.internal.network.proto.PeerFrame;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Messages between servers: what is taken is a message that can be sent again, and is then the same. */
public final class PeerMessageDecoder implements Decoder {
    /** Configurations travel as bytes within a message. */
    private static final List<byte[]> CONFIGURATIONS = ConfigurationDecoder.configurations();

    @Override
    public void decode(byte[] input) throws Exception {
        Choices choices = new Choices(input);
        byte[] bytes = choices.flip()
                ? new MessageFiller(choices, CONFIGURATIONS)
                        .fill(PeerFrame.getDefaultInstance())
                        .toByteArray()
                : choices.rest();
        Message message;
        try {
            message = PeerCodec.decodeMessage(bytes);
        } catch (MalformedFrameException refused) {
            return;
        }
        byte[] encoded = PeerCodec.encode(message);
        Message again = PeerCodec.decodeMessage(encoded.clone());
        Check.that(again.getClass() == message.getClass(), message + " became " + again);
        Check.same(encoded, PeerCodec.encode(again), "a message");
    }

    @Override
    public List<byte[]> seeds() throws Exception {
        Set<Class<?>> reached = new HashSet<>();
        List<byte[]> seeds = new ArrayList<>(MessageFiller.anyDecisions(20, 200));
        List<byte[]> messages = MessageFiller.takenForEachCase(
                PeerFrame.getDefaultInstance(),
                "message",
                List.of("keep_alive", "member_message"),
                CONFIGURATIONS,
                bytes -> isMessage(bytes.clone(), reached));
        messages.forEach(bytes -> seeds.add(RawInput.of(bytes)));
        // Their checksums are not found by chance.
        seeds.add(RawInput.of(PeerCodec.encode(new Message.AppendEntries(
                NodeId.of("a"),
                NodeId.of("b"),
                3,
                7,
                2,
                List.of(
                        new LogEntry(8, 2, EntryType.COMMAND, 1, new byte[] {1, 2}),
                        new LogEntry(9, 3, EntryType.NO_OP, 1, new byte[0])),
                7,
                0,
                5))));
        Check.that(
                reached.containsAll(Arrays.asList(Message.class.getPermittedSubclasses())),
                "of all messages only these are decoded from seeds: " + reached);
        return seeds;
    }

    private static boolean isMessage(byte[] bytes, Set<Class<?>> reached) {
        try {
            reached.add(PeerCodec.decodeMessage(bytes).getClass());
            return true;
        } catch (MalformedFrameException refused) {
            return false;
        }
    }
}
