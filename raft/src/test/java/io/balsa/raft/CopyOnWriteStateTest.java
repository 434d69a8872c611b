package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** A state in memory whose snapshot is written while it changes. */
class CopyOnWriteStateTest extends GroupFixture {
    private final Members members = new Members("n1");
    private final CountDownLatch writing = new CountDownLatch(1);
    private final CompletableFuture<Void> mayFinish = new CompletableFuture<>();

    private class Text implements CopyOnWriteState {
        String text = "";

        @Override
        public byte[] apply(byte[] command) {
            text += new String(command, UTF_8);
            return null;
        }

        @Override
        public View freeze() {
            String frozen = text;
            return output -> {
                if (!frozen.isEmpty()) {
                    writing.countDown();
                    mayFinish.join();
                }
                output.writeUTF(frozen);
            };
        }

        @Override
        public void readState(DataInput input) throws IOException {
            text = input.readUTF();
        }
    }

    @Test
    void commandsGoOnWhileTheSnapshotIsWritten() throws Exception {
        open.add(() -> mayFinish.complete(null));
        RaftGroup<Text> group = start(members.builder("n1", data).state(Text::new));
        get(group.propose(command("a")));
        long index = group.status().lastApplied();
        CompletableFuture<Long> first = group.snapshotNow();
        writing.await();
        get(group.propose(command("b")));
        CompletableFuture<Long> second = group.snapshotNow();
        mayFinish.complete(null);
        assertThat(List.of(get(first), get(second))).containsExactly(index, index + 1);
        get(group.propose(command("c")));
        group.close();
        assertThat(get(start(members.builder("n1", data).state(Text::new)).<String>read(state -> state.text)))
                .isEqualTo("abc");
    }

    @Test
    void aSnapshotThatCantBeReadBackFailsAndKeepsTheLog() throws Exception {
        mayFinish.complete(null);
        RaftGroup<Text> group = start(members.builder("n1", data).state(() -> new Text() {
            @Override
            public void readState(DataInput input) {}
        }));
        get(group.propose(command("a")));
        assertThat(group.snapshotNow())
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("can't be read back");
        assertThat(group.status().snapshotIndex()).isZero();
    }
}
