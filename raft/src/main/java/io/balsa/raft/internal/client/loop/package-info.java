/**
 * Runs the tasks that change the state of a client, one at a time and in order. Begin with {@code Loop}. {@code Turns}
 * decides which thread runs them.
 */
package io.balsa.raft.internal.client.loop;
