package io.balsa.contracts;

import java.util.List;

/** Servers that run on this machine, for {@link TcpService}. */
public interface Servers extends AutoCloseable {
    /** The ports for clients on the loopback interface, one for each server. They stay the same after a new start. */
    List<Integer> ports();

    /** Kills all servers without a message to their clients. */
    void kill();

    /** Starts the servers again, with what they had on disk. Returns when they serve. */
    void start();

    @Override
    void close();
}
