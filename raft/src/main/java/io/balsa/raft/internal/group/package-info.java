/**
 * What a group adds to a node. {@code GroupAssembly} creates a {@code RunningMember} from the subpackages, and {@code
 * SoleGroup} gives it a node of its own.
 */
package io.balsa.raft.internal.group;
