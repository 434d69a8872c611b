package io.balsa.raft.internal.state.sessions;

import io.balsa.fuzz.Check;
import io.balsa.fuzz.Choices;
import io.balsa.fuzz.Decoder;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** The sessions of a group: any commands of clients, and then any snapshot. No command throws, and a snapshot gives the same sessions again. */
public final class GroupSessionsDecoder implements Decoder {
    private static final int MAX_COMMANDS = 16;

    @Override
    public void decode(byte[] input) throws IOException {
        Choices choices = new Choices(input);
        GroupSessions sessions = new GroupSessions();
        for (int index = 1, last = choices.below(MAX_COMMANDS); index <= last; index++) {
            byte[] payload = choices.bytes(choices.below(64));
            GroupSessions.Step step = sessions.take(new LogEntry(index, 1, EntryType.COMMAND, index, payload));
            sessions.respond(step, step.entry().payload());
        }
        GroupSessions copy = new GroupSessions();
        copy.restore(new ByteArrayInputStream(sessions.toBytes()));
        Check.that(Arrays.equals(copy.toBytes(), sessions.toBytes()), "a snapshot has changed the sessions");
        try {
            copy.restore(new ByteArrayInputStream(choices.rest()));
        } catch (IOException corrupt) {
            // The node treats it as any other corrupt snapshot.
        }
    }

    @Override
    public List<byte[]> seeds() {
        List<byte[]> commands = List.of(
                SessionCommand.open(0, 0),
                SessionCommand.encode(1, 1, 0, 0, new byte[] {7}),
                SessionCommand.encode(1, 1, 0, 0, new byte[] {7}),
                SessionCommand.encode(1, 3, 2, 0, new byte[0]),
                SessionCommand.encode(2, 1, 0, 0, new byte[0]));
        GroupSessions sessions = new GroupSessions();
        ByteBuffer seed = ByteBuffer.allocate(512).put((byte) commands.size());
        for (int i = 0; i < commands.size(); i++) {
            seed.put((byte) commands.get(i).length).put(commands.get(i));
            sessions.respond(sessions.take(new LogEntry(i + 1, 1, EntryType.COMMAND, 0, commands.get(i))), null);
        }
        seed.put(sessions.toBytes());
        return List.of(Arrays.copyOf(seed.array(), seed.position()));
    }
}
