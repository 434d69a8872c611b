package io.balsa.server.command;

import io.balsa.raft.files.PlatformFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** What Linux tells about a process, and {@link ProcessHandle} does not. */
final class ProcessStates {
    private static final int SIGINT = 2;
    private static final int SIGTERM = 15;

    private ProcessStates() {}

    /** Whether a process has exited, and waits to be reaped. */
    static boolean isZombie(long pid) {
        return field(pid, "State:").filter(state -> state.startsWith("Z")).isPresent();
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
        Optional<String> own = field(ProcessHandle.current().pid(), "NSpgid:");
        return field(process.pid(), "NSpgid:")
                .filter(group -> !own.equals(Optional.of(group)))
                .isPresent();
    }

    private static Optional<String> field(long pid, String name) {
        try {
            // The file has the name of the program, which may have any bytes.
            return Files.readAllLines(Path.of("/proc", Long.toString(pid), "status"), StandardCharsets.ISO_8859_1)
                    .stream()
                    .filter(line -> line.startsWith(name))
                    .map(line -> line.substring(name.length()).strip())
                    .findFirst();
        } catch (IOException goneOrNotLinux) {
            return Optional.empty();
        }
    }
}
