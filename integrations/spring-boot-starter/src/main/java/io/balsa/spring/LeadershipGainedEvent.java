package io.balsa.spring;

import io.balsa.lock.LockLease;

/**
 * This instance of the application leads from now on. Spring calls listeners on the thread of the election, where they may block: a
 * listener may do the leader's work itself, and its thread is interrupted when the leadership ends. If a listener throws an exception,
 * this instance resigns, and campaigns again.
 *
 * @param election the name of the election
 * @param lease says whether this instance still leads; its token grows with each leader. To close it resigns
 */
public record LeadershipGainedEvent(String election, LockLease lease) implements LeadershipEvent {}
