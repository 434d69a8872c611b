package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.client.engine.ParkedQueries;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.Query;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A watch beyond a limit retries, perhaps for ever, so the log says why. */
class WatchLimitsTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(ParkedQueries.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final VirtualTime time = new VirtualTime();
    private final VirtualCluster cluster = new VirtualCluster(time);

    @BeforeEach
    void capture() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void release() {
        logger.detachAppender(log);
    }

    private static boolean isWatch(ClientRequest request) {
        try {
            return request instanceof ClientRequest.Read read
                    && Query.parseFrom(read.query()).getWithProgress();
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RaftClient clientWhoseWatchesGet(ClientResponse response) {
        return cluster.client(
                request -> isWatch(request) ? CompletableFuture.completedFuture(response) : cluster.submit(request));
    }

    /** The warnings of five watches in a minute and a half. */
    private List<String> warnings(RaftClient client) {
        KeyValues keys =
                StateClient.over(client, SessionOptions.defaults(), time).keyValues();
        CompletableFuture<Long> unused = keys.putAsync("first", new byte[1]);
        for (int i = 0; i < 5; i++) {
            keys.watch(KeyRange.of("quiet/" + i), changes -> {});
            time.advance(1);
        }
        time.advance(90_000);
        return log.list.stream()
                .filter(event -> event.getLevel().equals(Level.WARN))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    @Test
    void theLimitOfTheClientIsLoggedOnceAMinute() {
        RaftClient client = new RaftClientBuilder()
                .service("server:1", cluster)
                .timer(time.timer())
                .executor(Runnable::run)
                .maxPending(3, 1 << 20)
                .build();
        assertThat(warnings(client)).hasSize(2).allMatch(line -> line.contains("there may be 3"));
    }

    @Test
    void soIsTheLimitOfTheStateMachine() {
        Answer rejection = Answer.newBuilder()
                .setError(Error.newBuilder().setCode(Error.Code.LIMIT).setMessage("no memory for watches"))
                .build();
        assertThat(warnings(clientWhoseWatchesGet(new ClientResponse.Answer(1, rejection.toByteArray()))))
                .hasSize(2)
                .allMatch(line -> line.contains("no memory for watches"));
    }

    @Test
    void soIsAServerThatStaysBusy() {
        assertThat(warnings(clientWhoseWatchesGet(new ClientResponse.Busy("at most 7 reads"))))
                .hasSize(2)
                .allMatch(line -> line.contains("at most 7 reads"));
    }

    @Test
    void anOutageIsNoLimit() {
        assertThat(warnings(clientWhoseWatchesGet(new ClientResponse.Unavailable("can't connect"))))
                .isEmpty();
    }
}
