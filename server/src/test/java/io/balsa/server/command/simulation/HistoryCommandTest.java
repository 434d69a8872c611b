package io.balsa.server.command.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryCommandTest {
    private static final String WRITE =
            "{\"client\":\"c1\",\"op\":\"write\",\"key\":null,\"args\":[7],\"call\":1,\"return\":2,\"status\":\"ok\"}\n";

    @TempDir
    Path directory;

    @Test
    void thePageDrawsTheHistory() throws IOException {
        Path page = directory.resolve("timeline.html");
        Path stale = Files.writeString(
                directory.resolve("stale.txt"),
                WRITE + WRITE.replace("write", "read").replace("[7]", "[]").replace("}", ",\"output\":3}"));
        Cli.run("history", "check", "--model", "register", stale.toString(), "--html", page.toString());
        assertThat(page).content().startsWith("<!DOCTYPE html>").contains("<svg");
    }

    @Test
    void withoutTimeThereIsNoVerdict() throws IOException {
        Path file = Files.writeString(directory.resolve("long.txt"), WRITE.repeat(2_000));
        Cli.Result result = Cli.run("history", "check", "--model", "register", file.toString(), "--limit", "0s");
        assertThat(result.exitCode()).isEqualTo(ExitCode.VERDICT_UNKNOWN.code());
        assertThat(result.err())
                .isEqualTo("balsa: cannot tell whether " + file
                        + " is linearizable: the time was over; try a longer --limit\n");
    }
}
