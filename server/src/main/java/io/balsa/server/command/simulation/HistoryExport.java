package io.balsa.server.command.simulation;

import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.FileTrouble;
import io.balsa.simulation.SimulationResult;
import io.balsa.simulation.history.History;
import io.balsa.simulation.history.HistoryWriter;
import io.balsa.simulation.internal.history.KnownModel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Writes the requests and answers of simulated clients, so that other programs can check them. Each seed and model gets a file of
 * JSON lines. Thread-safe.
 */
final class HistoryExport {
    private final Path directory;
    private IOException failure;
    private Path failedFile;

    /** Creates the directory if it is missing. */
    HistoryExport(Path directory) {
        this.directory = directory;
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw unwritten(directory, e);
        }
    }

    /**
     * Writes the histories of one run, and replaces earlier ones.
     *
     * @return the {@code balsa} command that checks each history, for those that it can check
     */
    List<String> write(SimulationResult result) {
        List<String> commands = new ArrayList<>();
        for (Map.Entry<String, History> history : result.histories().entrySet()) {
            Path file = directory.resolve("seed-" + result.seed() + "-" + history.getKey() + ".jsonl");
            // Without any answer there is no history to check.
            if (!history.getValue().operations().isEmpty()
                    && written(history.getValue(), file)
                    && isKnown(history.getKey())) {
                commands.add("balsa history check --model " + history.getKey() + " " + file);
            }
        }
        return commands;
    }

    private static boolean isKnown(String model) {
        return Arrays.stream(KnownModel.values()).anyMatch(known -> known.name().equalsIgnoreCase(model));
    }

    private boolean written(History history, Path file) {
        try {
            HistoryWriter.write(history, file);
            return true;
        } catch (IOException e) {
            remember(file, e);
            return false;
        }
    }

    private synchronized void remember(Path file, IOException e) {
        if (failure == null) {
            failedFile = file;
            failure = e;
        }
    }

    /** Throws the first failure to write, if there was one. */
    synchronized void check() {
        if (failure != null) {
            throw unwritten(failedFile, failure);
        }
    }

    private static CommandFailure unwritten(Path file, IOException e) {
        return new CommandFailure(ExitCode.FAILURE, file + " cannot be written: " + FileTrouble.reasonOf(e), e);
    }
}
