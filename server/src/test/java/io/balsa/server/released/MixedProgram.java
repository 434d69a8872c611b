package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.support.JarProcess;
import io.balsa.server.support.ReleasedServer;
import io.balsa.server.support.Repository;
import io.balsa.server.support.SourceProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A running program of {@code src/test/resources/mixed}, on the library of the last release or of this version. */
record MixedProgram(JarProcess process) implements AutoCloseable {
    private static final String PROGRESS = "acknowledged ";
    private static final int BATCHES = 10;

    static MixedProgram ofLastRelease(Path directory, String name, String... arguments) {
        return new MixedProgram(ReleasedServer.last().startSource(directory, source(name), arguments));
    }

    static MixedProgram ofThisVersion(Path directory, String name, String... arguments) {
        String jar = JarProcess.jar().toString();
        return new MixedProgram(SourceProgram.start(directory, "this-version", jar, source(name), arguments));
    }

    static Path source(String name) {
        return Repository.file("server/src/test/resources/mixed/" + name + ".java")
                .toAbsolutePath();
    }

    /** Waits until a load has had more of its commands acknowledged. */
    void awaitProgress() {
        int enough = progress().size() + BATCHES;
        await("more commands are acknowledged")
                .atMost(JarProcess.PATIENCE)
                .failFast(() -> assertThat(process.isAlive()).as(process::err).isTrue())
                .until(() -> progress().size() >= enough);
    }

    /** The number of commands that a stopped load has had acknowledged. */
    long acknowledged() {
        List<String> lines = progress();
        return Long.parseLong(lines.get(lines.size() - 1).substring(PROGRESS.length()));
    }

    private List<String> progress() {
        return process.out().lines().filter(line -> line.startsWith(PROGRESS)).toList();
    }

    /** Lets the program finish, and checks that it has succeeded. */
    void stop() throws IOException {
        assertThat(process.isAlive()).as(process::err).isTrue();
        process.type("stop");
        process.awaitEnd().succeeded();
    }

    @Override
    public void close() {
        process.close();
    }
}
