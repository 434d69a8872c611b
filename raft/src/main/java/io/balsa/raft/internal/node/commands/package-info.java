/**
 * Takes a command from its arrival at the leader to its response. It waits in the {@code ProposalQueue} while the
 * {@code CommitWindow} is full, reaches the core through the {@code ProposalBatcher}, and stays in {@code
 * AppendedProposals} until it is applied.
 */
package io.balsa.raft.internal.node.commands;
