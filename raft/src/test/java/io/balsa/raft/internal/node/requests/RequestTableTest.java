package io.balsa.raft.internal.node.requests;

import static io.balsa.raft.internal.node.TestMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.node.commands.Proposal;
import io.balsa.raft.internal.node.reads.ReadRequest;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RequestTableTest {
    private static final int ROOM = 100;

    private final RequestTable table = new RequestTable(new Budget("requests", ROOM, 1 << 20));

    private List<ReadRequest> admit(int count) {
        List<ReadRequest> reads = IntStream.range(0, count)
                .mapToObj(i -> new ReadRequest(bytes("list"), 0, false, Long.MAX_VALUE, table))
                .toList();
        for (ReadRequest read : reads) {
            assertThat(table.admit(read, any -> {})).isSameAs(read).isNotDone();
        }
        return reads;
    }

    private static List<ClientResponse> responses(int count) {
        return IntStream.range(0, count)
                .<ClientResponse>mapToObj(i -> new ClientResponse.Answer(i, bytes("read " + i)))
                .toList();
    }

    @Test
    void requestsThatAreAnsweredTogetherGiveTheirRoomBack() {
        for (int i = 0; i < 3; i++) {
            List<ReadRequest> reads = new ArrayList<>(admit(ROOM));
            assertThat(table.admit(new ReadRequest(bytes("list"), 0, false, Long.MAX_VALUE, table), any -> {}))
                    .isCompletedWithValue(
                            new ClientResponse.Busy("this node takes at most " + ROOM + " unanswered requests"));
            Collections.reverse(reads);
            List<ClientResponse> responses = responses(ROOM);
            Request.answerAll(reads, responses);
            assertThat(table.count()).isZero();
            for (int read = 0; read < ROOM; read++) {
                assertThat(reads.get(read)).isCompletedWithValue(responses.get(read));
            }
        }
    }

    @Test
    void aRequestIsAnsweredOnceAndGivesItsRoomBackOnce() {
        List<ReadRequest> reads = admit(3);
        reads.get(1).answer(new ClientResponse.ReadTimedOut());
        assertThat(table.count()).isEqualTo(2);
        List<ClientResponse> responses = responses(3);
        Request.answerAll(reads, responses);
        Request.answerAll(reads, responses(3));
        assertThat(table.count()).isZero();
        assertThat(reads.get(0)).isCompletedWithValue(responses.get(0));
        assertThat(reads.get(1)).isCompletedWithValueMatching(ClientResponse.ReadTimedOut.class::isInstance);
        assertThat(reads.get(2)).isCompletedWithValue(responses.get(2));
    }

    @Test
    void closingAnswersAllRequestsInTheOrderOfArrival() {
        List<Integer> order = new ArrayList<>();
        List<ReadRequest> reads = admit(ROOM);
        for (int i = 0; i < ROOM; i++) {
            int number = i;
            assertThat(reads.get(i).thenRun(() -> order.add(number))).isNotDone();
        }
        Request.answerAll(reads.subList(0, 10), responses(10));
        table.close("the node was closed");
        assertThat(order.subList(10, ROOM)).isSorted();
        assertThat(order).hasSize(ROOM);
        assertThat(reads.get(10)).isCompletedWithValueMatching(ClientResponse.Unavailable.class::isInstance);
        assertThat(table.count()).isZero();
    }

    @Test
    void aRefusalSaysWhetherThereAreTooManyRequestsOrTooManyBytes() {
        RequestTable small = new RequestTable(new Budget("commands", 10, 1_000));
        assertThat(small.admit(new Proposal(new byte[900], small), any -> {})).isNotDone();
        assertThat(small.admit(new Proposal(new byte[900], small), any -> {}))
                .isCompletedWithValue(new ClientResponse.Busy(
                        "the unanswered commands of this node may have at most 1000 bytes together"));
    }

    @Test
    void upkeepHasRoomOfItsOwn() {
        RequestTable proposals =
                new RequestTable(new Budget("requests", 1, 1 << 20), new Budget("requests", 1, 1 << 20));
        Proposal ordinary = new Proposal(bytes("a"), proposals);
        Proposal upkeep = new Proposal(bytes("b"), true, proposals);
        assertThat(proposals.admit(ordinary, any -> {})).isNotDone();
        assertThat(proposals.admit(new Proposal(bytes("c"), proposals), any -> {}))
                .isDone();
        assertThat(proposals.admit(upkeep, any -> {})).isNotDone();
        assertThat(proposals.admit(new Proposal(bytes("d"), true, proposals), any -> {}))
                .isDone();

        Request.answerAll(List.of(ordinary, upkeep), responses(2));
        assertThat(proposals.admit(new Proposal(bytes("e"), proposals), any -> {}))
                .isNotDone();
        assertThat(proposals.admit(new Proposal(bytes("f"), true, proposals), any -> {}))
                .isNotDone();
    }
}
