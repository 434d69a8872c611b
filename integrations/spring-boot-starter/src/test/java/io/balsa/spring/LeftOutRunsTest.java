package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class LeftOutRunsTest {
    @Test
    void anOutageGivesOneWarningHoweverItsRequestsFail(CapturedOutput output) {
        LeftOutRuns runs = new LeftOutRuns();
        runs.add("run 1", new OutcomeUnknownException("no answer"));
        runs.add("run 2", new NotAppliedException("no leader"));
        runs.add("run 3", new NotAppliedException("no leader"));
        runs.add("run 4", new AccessDeniedException("no right"));
        runs.answered("run 5");
        runs.add("run 5", new NotAppliedException("no leader"));
        assertThat(output.getAll().lines().filter(line -> line.contains("WARN")))
                .satisfiesExactly(
                        outage -> assertThat(outage).contains("run 1 is left out"),
                        refusal -> assertThat(refusal).contains("run 4 is left out"),
                        next -> assertThat(next).contains("run 5 is left out"));
    }

    @Test
    void aRunThatIsRefusedGivesOneWarningAlsoWhileOthersAreServed(CapturedOutput output) {
        LeftOutRuns runs = new LeftOutRuns();
        for (int i = 0; i < 3; i++) {
            runs.add("run 1", new AccessDeniedException("no right"));
            runs.answered("run 2");
        }
        assertThat(output.getAll().lines().filter(line -> line.contains("WARN")))
                .hasSize(1);
    }
}
