/**
 * What spans all subjects of the state: the dispatch of commands and queries, expiry, snapshots of the whole, and what
 * a restored cluster keeps of one. Begin with {@link CoordinationMachine}, then {@code CommandExecutor}.
 */
package io.balsa.statemachine.internal.machine;
