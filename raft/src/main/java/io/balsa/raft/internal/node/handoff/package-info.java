/**
 * What passes between the driver and other threads. {@code Mailbox} and {@code Reports} bring its inputs;
 * {@code Observed} and {@code ReadLease} publish its state. Not exported.
 */
package io.balsa.raft.internal.node.handoff;
