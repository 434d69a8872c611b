/**
 * The values of Raft that applications see: the IDs and roles of members, the membership and its changes, and log
 * entries.
 */
package io.balsa.raft.core;
