package io.balsa.backends.internal.base;

import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.port.Clock;
import java.util.concurrent.Executor;

/**
 * The clock and the one thread of a connection to another product. Its tasks must be short, and run no code of the application. After the close,
 * tasks are ignored. Tests replace it.
 */
public interface Loop extends Timer, Clock, Executor {}
