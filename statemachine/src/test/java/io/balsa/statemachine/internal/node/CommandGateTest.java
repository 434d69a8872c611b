package io.balsa.statemachine.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CommandGateTest {
    private static final ClientResponse PASSED = new ClientResponse.Busy();

    private final CommandGate gate = new CommandGate(
            NodeId.of("n1"),
            request -> CompletableFuture.completedFuture(PASSED),
            new CoordinationMachine(),
            MemoryBudget.ofHeap(MemoryBudget.MIN_HEAP_BYTES),
            status -> status);

    @Test
    void passesCommandsOfItsFormat() {
        assertThat(propose(FormatVersions.KNOWN_EVERYWHERE)).isEqualTo(PASSED);
    }

    @Test
    @Tag("case-93")
    void refusesCommandsOfANewerFormat() {
        assertThat(propose(FormatVersions.COMMAND + 1)).isInstanceOf(ClientResponse.Invalid.class);
    }

    @Test
    @Tag("case-86")
    void refusesBytesThatAreNotACommand() {
        byte[] nonsense = {(byte) 0xff, (byte) 0xff, (byte) 0xff};
        assertThat(gate.submit(new ClientRequest.Propose(nonsense)).join()).isInstanceOf(ClientResponse.Invalid.class);

        List<ClientResponse> inRun = new ArrayList<>();
        gate.submitAll(List.of(new ClientRequest.Propose(nonsense)), (first, some) -> inRun.addAll(some));
        assertThat(inRun).hasExactlyElementsOfTypes(ClientResponse.Invalid.class);
    }

    @Test
    void rejectsOnlyTheCommandOfARunThatHasANewerFormat() {
        List<ClientResponse> responses = new ArrayList<>();
        gate.submitAll(
                Stream.of(1, FormatVersions.COMMAND + 1, 1)
                        .map(version -> new ClientRequest.Propose(
                                Command.newBuilder().setVersion(version).build().toByteArray()))
                        .toList(),
                (first, some) -> responses.addAll(some));
        assertThat(responses)
                .hasExactlyElementsOfTypes(
                        ClientResponse.Busy.class, ClientResponse.Invalid.class, ClientResponse.Busy.class);
    }

    private ClientResponse propose(int version) {
        byte[] command = Command.newBuilder().setVersion(version).build().toByteArray();
        return gate.submit(new ClientRequest.Propose(command)).join();
    }
}
