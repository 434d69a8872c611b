package io.balsa.server.config;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The parts of a server whose events in the log can be chosen. */
public enum LogTopic {
    /** Elections, members and requests. */
    RAFT(
            "io.balsa.raft.internal.assembly",
            "io.balsa.raft.internal.client",
            "io.balsa.raft.internal.node",
            "io.balsa.raft.internal.port",
            "io.balsa.raft.internal.platform.threads"),
    /** Connections of nodes and clients. */
    NETWORK("io.balsa.raft.internal.network"),
    /** The log, snapshots and other files. */
    STORAGE("io.balsa.raft.internal.storage"),
    /** Locks, sessions and key-values. */
    LOCKS("io.balsa.lock", "io.balsa.statemachine"),
    /** Services and their health. */
    DISCOVERY("io.balsa.discovery"),
    /** Partitions of the network. */
    CAP("io.balsa.cap"),
    /** The HTTP port. */
    HTTP("io.balsa.server.http"),
    /** Leaders that come and go, missing members, and disks and quotas that are nearly full. */
    EVENTS("io.balsa.raft.internal.health", "io.balsa.server.events");

    @SuppressWarnings("ImmutableEnumChecker") // List.of makes it.
    private final List<String> packages;

    LogTopic(String... packages) {
        this.packages = List.of(packages);
    }

    /** The packages whose loggers belong to this part, with those below them. */
    public List<String> packages() {
        return packages;
    }

    String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** All names, as a user writes them. */
    static String texts() {
        return Arrays.stream(values()).map(LogTopic::text).collect(Collectors.joining(", "));
    }
}
