package io.balsa.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.internal.assembly.LocalPorts;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A coordination node and an application's group of the same name don't apply each other's logs. */
class ForeignDirectoryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final String address = "127.0.0.1:" + LocalPorts.free();

    @TempDir
    private Path data;

    private RaftGroup<Counter> startGroup() {
        return RaftGroup.builder("n1")
                .clusterId("shop")
                .member("n1", address)
                .dataDirectory(data)
                .requestTimeout(TIMEOUT)
                .state(Counter::new)
                .start();
    }

    private CoordinationNode startNode() {
        return CoordinationNode.builder("n1")
                .clusterId("shop")
                .member("n1", address)
                .dataDirectory(data)
                .start();
    }

    @Test
    void aNodeRejectsTheDirectoryOfAGroup() {
        try (RaftGroup<Counter> group = startGroup()) {
            group.propose(new byte[1]).join();
        }
        assertThatThrownBy(this::startNode).hasMessageContaining("the data is that of a ReplicatedState");
        try (RaftGroup<Counter> group = startGroup()) {
            assertThat(group.read(counter -> counter.value).join()).isOne();
        }
    }

    @Test
    void aGroupRejectsTheDirectoryOfANode() {
        try (CoordinationNode node = startNode()) {
            node.awaitReady(TIMEOUT);
        }
        assertThatThrownBy(this::startGroup).hasMessageContaining("the data is that of the coordination service");
    }

    private static final class Counter implements ReplicatedState {
        private int value;

        @Override
        public byte[] apply(byte[] command) {
            value++;
            return command;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeInt(value);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            value = input.readInt();
        }
    }
}
