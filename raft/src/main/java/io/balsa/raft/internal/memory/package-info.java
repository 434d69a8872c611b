/**
 * Storage and network without disk and TCP, for tests and for clusters within one JVM. They follow the rules of the
 * interfaces in {@code internal.port}, except that their data ends with the process. Begin with {@link
 * io.balsa.raft.internal.memory.MemoryLogStorage}.
 */
package io.balsa.raft.internal.memory;
