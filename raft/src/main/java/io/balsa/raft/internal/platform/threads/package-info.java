/**
 * Which task runs on which thread. A node consists of {@linkplain io.balsa.raft.internal.platform.threads.Task tasks},
 * such as its Raft core, its log writer and its state machine, and a {@link TaskRunner} gives each of them a thread.
 * Begin with {@code TaskRunner}, then read {@link TaskThread}, which all runners share.
 *
 * <h2>The rules</h2>
 *
 * <ul>
 *   <li>One call of {@link Task#doWork} is a <em>turn</em>. A thread gives turns to its tasks in the order of {@link
 *       TaskKind}, then sleeps until a task is signalled or a timer is due.
 *   <li>The tasks of one node share one thread, its home thread, as long as their turns are short. A hand-over between threads that
 *       sleep takes 20 to 50 µs, which is more than all the work on a command.
 *   <li>A log writer or state machine whose turns become long moves to another thread, so that it does not delay the heartbeats.
 *       {@link TurnMedian} decides this by the median, not by the average: a turn in which another process had the
 *       processor says nothing about the task. A single turn of more than 20 ms suffices too.
 *   <li>A task announces a turn that will take long ({@link Task#mayTakeLong}), such as restoring a snapshot. It then
 *       moves before that turn.
 *   <li>While its other thread can't start, a slow task stays at home, and a turn that was announced as long waits.
 *   <li>A task that was moved returns after a second, if its turns are short again.
 *   <li>Whole snapshots never run on a home thread.
 *   <li>A task that no client waits for ({@link Task#mayWait}) lets the others go first, for 20 ms at most.
 * </ul>
 *
 * <p>If an application says that its continuations are quick, they run on the home thread too, between the turns. They may block: {@link
 * io.balsa.raft.internal.network.connection.NetworkThreads#callbacks} replaces the thread then. So a task must not
 * remember on which thread it was created.
 *
 * <p>The state of a {@code RaftGroup} begins and stays away from the home thread, unless it is declared to be quick. For other tasks, the
 * first turn that hangs still runs on the home thread. Heartbeats of all nodes on that thread stop until it ends, and other
 * servers may elect a leader meanwhile.
 *
 * <h2>The runners</h2>
 *
 * <table>
 *   <caption>Threads of a node</caption>
 *   <tr><th>runner</th><th>home thread</th><th>thread for long turns</th><th>a log moves when half of its turns take</th></tr>
 *   <tr><td>{@link LoopTaskRunner}, for one node</td><td>the network's event loop</td><td>one for each
 *       task</td><td>more than 600 µs</td></tr>
 *   <tr><td>{@link SharedTaskRunner}, for many groups</td><td>one of a few that all nodes share</td><td>one of a few
 *       for each kind of task</td><td>more than 60 µs; it begins there</td></tr>
 *   <tr><td>{@link TaskRunner#ownThreads}</td><td>one for each task</td><td>none</td><td></td></tr>
 * </table>
 *
 * <p>State machines move when half of their turns take more than 600 µs. The limits differ because the tasks of one node lose little while
 * a log syncs on their thread, and the tasks of many nodes lose much.
 */
package io.balsa.raft.internal.platform.threads;
