package io.balsa.server.command.locks;

import io.balsa.raft.internal.client.Durations;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import java.time.Duration;
import picocli.CommandLine.Option;

/** How long a command waits for a lock. */
final class AcquireOptions {
    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "0s",
            description = "How long to wait if the lock is held. Default: fail immediately.")
    private Duration waitTime;

    Duration waitTime() {
        return waitTime;
    }

    CommandFailure notAcquired(String name) {
        String when = waitTime.isZero() ? "" : " within " + Durations.text(waitTime);
        return new CommandFailure(ExitCode.LOCK_NOT_ACQUIRED, "lock '" + name + "' was not free" + when);
    }
}
