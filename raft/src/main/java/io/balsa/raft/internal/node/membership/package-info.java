/**
 * Decides whether a server may take part in its group, and explains why not. Begin with {@code MembershipWatch}.
 * {@code Founding} guards the bootstrap, and {@code Rivals} keeps conflicting histories apart. The core changes the
 * members. Not exported.
 */
package io.balsa.raft.internal.node.membership;
