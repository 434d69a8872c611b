/**
 * Many groups in one process. Begin with {@code GroupsHost}, which opens what they share, and {@code ReplicaLifeCycle},
 * which starts each replica. Below them are the {@code catalog} of groups, their {@code placement} and their {@code
 * backup}.
 */
package io.balsa.raft.internal.hosts;
