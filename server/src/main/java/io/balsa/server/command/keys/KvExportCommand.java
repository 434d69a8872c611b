package io.balsa.server.command.keys;

import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.FileTrouble;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.shared.Signals;
import io.balsa.server.keyfiles.KeyExport;
import io.balsa.server.keyfiles.KeyFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kv export}: prints keys and values for {@code kv import} and other programs. */
@Command(
        name = "export",
        description = {
            "Export keys and values as JSON Lines, all from the same revision.",
            "Each line is {\"key\":\"a\",\"value\":\"text\"}, with valueBase64 instead of value for binary data. "
                    + "A failed export ends with an {\"error\":…} line, which also fails an import.",
            "Use `kv import` to load the output. To include locks, services, counters and users, use "
                    + "`backup save`."
        })
final class KvExportCommand implements Callable<Integer> {
    private static final int CHUNK_CHARS = 1 << 16;
    private static final long LAST_LINE_TIMEOUT_SECONDS = 2;

    /** Held while whole lines are written. */
    private final Lock writing = new ReentrantLock(true);

    private final StringBuilder chunk = new StringBuilder();

    @Parameters(
            paramLabel = "PREFIX",
            arity = "0..1",
            defaultValue = "",
            description = "Export only keys with this prefix.")
    private String prefix;

    @Option(
            names = "--revision",
            paramLabel = "REVISION",
            defaultValue = "0",
            description = KvCommand.REVISION_DESCRIPTION)
    private long revision;

    @Mixin
    private Cluster cluster;

    @Spec
    private CommandSpec command;

    @SuppressWarnings("try") // the resource is only used by being open
    @Override
    public Integer call() {
        try (Signals signals = Signals.handle(this::stop)) {
            cluster.send(client -> {
                try {
                    KeyExport.print(client.keyValues(), prefix, revision, cluster.timeout(), this::print);
                } catch (IOException e) {
                    throw new CommandFailure(
                            ExitCode.FAILURE,
                            "the export needs a temporary file in " + System.getProperty("java.io.tmpdir") + ": "
                                    + FileTrouble.reasonOf(e)
                                    + "; BALSA_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY names another directory",
                            e);
                }
            });
            flush();
            return ExitCode.OK.code();
        } catch (RuntimeException | Error failure) {
            // A pipeline has the exit code of its last command, so the import must learn of this.
            write(KeyFile.failureLine(String.valueOf(failure.getMessage())) + "\n");
            throw failure;
        }
    }

    /** Returns false if no process reads the output any more, or it can't be written; {@code main} finds the exit code for that. */
    private boolean print(String line) {
        chunk.append(line).append('\n');
        return chunk.length() < CHUNK_CHARS || flush();
    }

    private boolean flush() {
        boolean isWritten = write(chunk.toString());
        chunk.setLength(0);
        return isWritten;
    }

    private boolean write(String lines) {
        writing.lock();
        try {
            PrintWriter out = command.commandLine().getOut();
            out.print(lines);
            return !out.checkError();
        } finally {
            writing.unlock();
        }
    }

    /** The reader may have stopped reading, so the last line is written by another thread, and not awaited for long. */
    private void stop(Signals.Signal signal) {
        Thread lastLine = DaemonThreads.create("balsa-export-stop", () -> {
            // Never unlocked: no line may follow.
            writing.lock();
            write(KeyFile.failureLine("it was stopped by SIG" + signal.name()) + "\n");
        });
        lastLine.start();
        try {
            TimeUnit.SECONDS.timedJoin(lastLine, LAST_LINE_TIMEOUT_SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Runtime.getRuntime().halt(signal.exitCode());
    }
}
