package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.assembly.LocalPorts;
import io.balsa.server.support.Host;
import io.balsa.server.support.JarProcess;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Scripts that use the commands, flags and configuration keys of released versions run unchanged. */
class ReleasedCommandsIT {
    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withCommands")
    void aReleasedScriptRuns(Release release) {
        Host.Result result =
                JarProcess.runScript(release.file("programs/commands.sh"), Integer.toString(LocalPorts.free()));
        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(result.output()).endsWith("ok\n");
    }
}
