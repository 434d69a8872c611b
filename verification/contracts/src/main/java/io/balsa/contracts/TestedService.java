package io.balsa.contracts;

/**
 * What a suite needs of the service that it tests: clients, servers, and faults between them. {@link TcpService} implements it for clients that
 * connect to ports of this machine.
 *
 * <p>The suite calls it from one thread.
 *
 * @param <C> the type of the clients
 * @param <O> their options
 */
public interface TestedService<C, O> extends AutoCloseable {
    /** Opens a separate client with its own connections, as in another process. The suite closes it. */
    C open(O options);

    /** Cuts a client off from all servers: its connections end, and new ones are refused. */
    void cut(C client);

    /** Holds back all that a client and the servers send each other, as when the client's machine stands still. Connections stay open. */
    void pause(C client);

    /** Lets a client that was cut off or paused reach the servers again. What was held back arrives now. */
    void restore(C client);

    /** Kills all servers without a message to their clients. */
    void kill();

    /** Starts the servers again, with what they had on disk, where their clients look for them. Returns when they serve. */
    void start();

    /** Ends the servers, after the suite. */
    @Override
    void close();
}
