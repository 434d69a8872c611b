package io.balsa.server.command.supervision;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** What Linux tells about a process, and {@link ProcessHandle} does not. */
public final class ProcessStates {
    private static final int SIGINT = 2;
    private static final int SIGTERM = 15;
    private static final Path PROC = Path.of("/proc");

    /**
     * A process's line in {@code /proc/PID/stat}.
     *
     * @param startTicks when it started, in hundredths of a second since the boot
     * @param isThread whether the ID belongs to a further thread of a process
     */
    record Stat(
            long pid,
            long parent,
            long group,
            long session,
            boolean hasMainThreadExited,
            int threads,
            long startTicks,
            boolean isThread) {}

    private ProcessStates() {}

    /** Whether {@code /proc} describes the processes, by the IDs that this process uses for them. */
    public static boolean hasProc() {
        return stat("self")
                .filter(self -> self.pid() == ProcessHandle.current().pid())
                .isPresent();
    }

    /** Whether {@code /proc} has the IDs of another PID namespace, which name other processes here. */
    static boolean isProcForeign() {
        return stat("self").isPresent() && !hasProc();
    }

    /** The IDs of all processes. It reads no process's files. */
    static List<Long> list() {
        return Stream.of(Objects.requireNonNullElse(PROC.toFile().list(), new String[0]))
                .filter(name -> Character.isDigit(name.charAt(0)))
                .map(Long::valueOf)
                .toList();
    }

    /** Whether a process or a thread has this ID. */
    static boolean exists(long id) {
        return new File("/proc/" + id).exists();
    }

    /** The ID that the system gave last to a process or a thread; 0 if it does not tell. See proc_loadavg(5). */
    static long lastId() {
        String line = read(PROC.resolve("loadavg")).orElse("").strip();
        try {
            return Long.parseLong(line.substring(line.lastIndexOf(' ') + 1));
        } catch (NumberFormatException unknown) {
            return 0;
        }
    }

    /** When the calling thread started, on the clock of {@link Stat#startTicks}. */
    static Optional<Long> threadStartTicks() {
        return stat("thread-self").map(Stat::startTicks);
    }

    /** Empty if the process is gone, or the system does not tell. */
    static Optional<Stat> stat(long pid) {
        return stat(Long.toString(pid));
    }

    private static Optional<Stat> stat(String process) {
        // The second field is the program's name in parentheses, which may have any bytes. See proc_pid_stat(5).
        return read(PROC.resolve(process).resolve("stat"))
                .filter(line -> line.contains(") "))
                .map(line -> {
                    String[] fields = line.substring(line.lastIndexOf(") ") + 2).split(" ", -1);
                    return new Stat(
                            Long.parseLong(line.substring(0, line.indexOf(' '))),
                            Long.parseLong(fields[1]),
                            Long.parseLong(fields[2]),
                            Long.parseLong(fields[3]),
                            fields[0].equals("Z"),
                            Integer.parseInt(fields[17]),
                            Long.parseLong(fields[19]),
                            fields[35].equals("-1"));
                });
    }

    /** Whether all threads of a process have exited, and it waits to be reaped. */
    static boolean isZombie(long pid) {
        return stat(pid)
                .filter(stat -> stat.hasMainThreadExited() && stat.threads() <= 1)
                .isPresent();
    }

    /** Whether a process was started with {@code NAME=VALUE} in its environment. False if the system does not tell. */
    static boolean hasVariable(Stat process, String variable) {
        Path directory = PROC.resolve(Long.toString(process.pid()));
        if (!process.hasMainThreadExited()) {
            return hasVariable(directory, variable);
        }
        try (Stream<Path> threads = Files.list(directory.resolve("task"))) {
            return threads.anyMatch(thread -> hasVariable(thread, variable));
        } catch (IOException | UncheckedIOException gone) {
            return false;
        }
    }

    private static boolean hasVariable(Path directory, String variable) {
        return read(directory.resolve("environ"))
                .filter(all -> ("\0" + all).contains("\0" + variable + "\0"))
                .isPresent();
    }

    /** Also true if the system does not tell, except on Windows, where Ctrl-C reaches all processes of the console. */
    static boolean mayIgnoreInterrupt(ProcessHandle process) {
        return field(process.pid(), "SigIgn:")
                .map(mask -> new BigInteger(mask, 16).testBit(SIGINT - 1))
                .orElse(!PlatformFiles.IS_WINDOWS);
    }

    /** Whether a process has a handler for the signal INT or TERM. False if the system does not tell. */
    static boolean handles(ProcessHandle process, String signal) {
        int number = signal.equals("INT") ? SIGINT : SIGTERM;
        return field(process.pid(), "SigCgt:")
                .filter(mask -> new BigInteger(mask, 16).testBit(number - 1))
                .isPresent();
    }

    /** Whether a process has left the process group of this one. False if the system does not tell. */
    static boolean isInAnotherGroup(ProcessHandle process) {
        Optional<Long> group = stat(process.pid()).map(Stat::group);
        return group.isPresent() && !group.equals(stat("self").map(Stat::group));
    }

    private static Optional<String> field(long pid, String name) {
        return read(PROC.resolve(Long.toString(pid)).resolve("status")).stream()
                .flatMap(String::lines)
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(name.length()).strip())
                .findFirst();
    }

    private static Optional<String> read(Path file) {
        try (InputStream in = new FileInputStream(file.toFile())) {
            return Optional.of(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
        } catch (IOException goneOrNotLinux) {
            return Optional.empty();
        }
    }
}
