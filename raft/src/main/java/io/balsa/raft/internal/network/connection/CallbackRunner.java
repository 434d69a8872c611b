package io.balsa.raft.internal.network.connection;

import java.util.concurrent.Executor;

/** An event loop whose thread may run callbacks of the application. This type exists with each version of Netty, {@link CallbackLoop} does not. */
interface CallbackRunner {
    /** See {@link NetworkThreads#callbacks}. */
    Executor callbacks(Executor others);
}
