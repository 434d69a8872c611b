package io.balsa.bench.replication;

import io.balsa.bench.Writers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;

/** A library's group whose members and client run in different processes. It replicates a counter, with fsync. */
public interface RemoteGroup {
    /** The size of a command. */
    int COMMAND_BYTES = 128;

    /**
     * A member that runs in this JVM.
     *
     * @param gracefulStop hands the leadership over, and closes the member
     */
    record Member(Supplier<MemberRole> role, AutoCloseable gracefulStop) {}

    /** Starts or restarts a member, without waiting for the others. */
    Member start(int index, Path directory) throws IOException;

    /** Opens a client that follows the leader. */
    Writers.Client connect();
}
