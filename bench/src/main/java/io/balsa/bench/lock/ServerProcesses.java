package io.balsa.bench.lock;

import io.balsa.bench.cluster.ServerProcess;
import io.balsa.bench.peer.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** The processes of one service, which end together. Not thread-safe. */
public final class ServerProcesses implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);

    private final List<ServerProcess> processes = new ArrayList<>();
    private final List<Integer> stopped = new ArrayList<>();

    /** Starts one more; all end if it can't be started. */
    public void start(List<String> command, Path log) throws IOException {
        try {
            processes.add(ServerProcess.start(command, log));
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /**
     * Waits until they serve; all end if they do not.
     *
     * @param what names the condition in the message of a failure
     */
    public void await(String what, BooleanSupplier serves) throws IOException, InterruptedException {
        try {
            Deadline.in(START_LIMIT).await(what, serves);
        } catch (TimeoutException e) {
            String outputs = outputs();
            close();
            throw new IllegalStateException(
                    what + " is not there after " + START_LIMIT.toSeconds() + " s; the servers say:\n" + outputs, e);
        } catch (InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Sends a signal to one of them, counted in the order of their start, and waits until it has exited. */
    public void stop(int index, String signal) throws IOException {
        processes.get(index).stop(signal);
        stopped.add(index);
    }

    /** Suspends one of them, until it is killed. */
    public void freeze(int index) throws IOException, InterruptedException {
        processes.get(index).freeze();
    }

    /** Restarts those that were stopped, and returns their number. */
    public int restartStopped() throws IOException {
        int count = stopped.size();
        for (int index : stopped) {
            processes.set(index, processes.get(index).restart());
        }
        stopped.clear();
        return count;
    }

    /** What they have printed. */
    public String outputs() throws IOException {
        StringBuilder all = new StringBuilder();
        for (ServerProcess process : processes) {
            all.append(process.output());
        }
        return all.toString();
    }

    @Override
    public void close() throws IOException {
        while (!processes.isEmpty()) {
            processes.remove(processes.size() - 1).close();
        }
    }
}
