package io.balsa.statemachine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.fuzz.Check;
import io.balsa.fuzz.Choices;
import io.balsa.fuzz.Decoder;
import io.balsa.fuzz.MessageFiller;
import io.balsa.raft.internal.network.RawInput;
import io.balsa.raft.internal.port.CommandEnvelope;
import io.balsa.statemachine.internal.node.CommandEnvelopes;
import io.balsa.statemachine.internal.proto.Command;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the session of a command for the leader's queue. That happens on the driver's thread, so no bytes may make it
 * throw. It must see the same numbers as the state machine.
 */
public final class EnvelopeDecoder implements Decoder {
    /** The tag that begins a group in field 1. */
    private static final byte START_GROUP = 0x0b;

    @Override
    public void decode(byte[] input) {
        Choices choices = new Choices(input);
        byte[] command = choices.flip()
                ? new MessageFiller(choices).fill(Command.getDefaultInstance()).toByteArray()
                : choices.rest();
        CommandEnvelope envelope = CommandEnvelopes.of(command);
        Check.that(!envelope.isOpen() && envelope.sequence() >= 0, "it would bypass the queue: " + envelope);
        Command parsed;
        try {
            parsed = Command.parseFrom(command);
        } catch (InvalidProtocolBufferException e) {
            // The state machine rejects it.
            return;
        }
        if (parsed.getSession() == 0 || parsed.getSequence() <= 0) {
            Check.that(envelope.sequence() == 0, "a number without a session: " + envelope);
            return;
        }
        boolean isOfOldClient = parsed.getSessionCheck() == 0 && parsed.getAfter() == 0;
        Check.that(envelope.sequence() == parsed.getSequence(), "another number: " + envelope);
        Check.that(
                envelope.after() == parsed.getAfter()
                        || (isOfOldClient && envelope.after() == parsed.getSequence() - 1),
                "another predecessor: " + envelope);
        Command.Builder header =
                Command.newBuilder().setSession(parsed.getSession()).setSequence(1);
        Check.that(sessionOf(header, parsed.getSessionCheck()) == envelope.session(), "another session: " + envelope);
        Check.that(sessionOf(header, parsed.getSessionCheck() + 1) != envelope.session(), "the check does not count");
    }

    private static long sessionOf(Command.Builder header, int check) {
        return CommandEnvelopes.of(header.setSessionCheck(check).build().toByteArray())
                .session();
    }

    @Override
    public List<byte[]> seeds() throws Exception {
        List<byte[]> seeds = new ArrayList<>(MessageFiller.anyDecisions(20, 200));
        byte[] nested = new byte[50_000];
        Arrays.fill(nested, START_GROUP);
        seeds.add(RawInput.of(nested));
        seeds.add(RawInput.of(Command.newBuilder()
                .setSession(7)
                .setSessionCheck(-1)
                .setSequence(3)
                .setAfter(2)
                .build()
                .toByteArray()));
        return seeds;
    }
}
