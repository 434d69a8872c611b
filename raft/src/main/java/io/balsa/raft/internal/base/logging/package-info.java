/** Log output that can't block the thread that logs. For Balsa's own modules. Read {@link Log} first. */
package io.balsa.raft.internal.base.logging;
