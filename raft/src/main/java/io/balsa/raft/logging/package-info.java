/** Log output that can't block the thread that logs. For Balsa's own modules. Read {@link io.balsa.raft.logging.Log} first. */
package io.balsa.raft.logging;
