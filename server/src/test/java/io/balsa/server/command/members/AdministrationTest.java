package io.balsa.server.command.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.port.ClientResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class AdministrationTest {
    private static final ClientResponse.Refused TOO_EARLY = new ClientResponse.Refused(true, "n4 lacks 7 entries");

    private final List<Duration> attempts = new ArrayList<>();
    private Duration now = Duration.ZERO;

    @Test
    void theLastRefusalIsReportedWhenThereIsNoTimeForAnotherAttempt() {
        assertThat(perform(remaining -> {
                            now = now.plusMillis(50);
                            return CompletableFuture.completedFuture(TOO_EARLY);
                        })
                        .join())
                .isEqualTo(TOO_EARLY);
        assertThat(attempts).hasSizeGreaterThan(10).allSatisfy(remaining -> assertThat(remaining)
                .isGreaterThanOrEqualTo(Duration.ofMillis(500)));
    }

    @Test
    void anAttemptWithoutAnAnswerReportsTheRefusalBeforeIt() {
        CompletableFuture<?> result = perform(remaining -> attempts.size() == 1
                ? CompletableFuture.completedFuture(TOO_EARLY)
                : CompletableFuture.failedFuture(new OutcomeUnknownException("no leader answered")));
        assertThatThrownBy(result::join)
                .hasCauseInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("no leader answered")
                .hasMessageContaining("n4 lacks 7 entries");
    }

    private CompletableFuture<ClientResponse.Administered> perform(
            Function<Duration, CompletableFuture<ClientResponse.Administered>> leader) {
        return new Administration.Attempts(
                        remaining -> {
                            attempts.add(remaining);
                            return leader.apply(remaining);
                        },
                        () -> now.toNanos(),
                        next -> {
                            now = now.plusMillis(100);
                            next.run();
                        },
                        Duration.ofSeconds(5))
                .next(Optional.empty());
    }
}
