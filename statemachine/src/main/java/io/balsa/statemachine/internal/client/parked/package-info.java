/**
 * Queries that a server keeps until there is news: watches, and waits for locks, counters and barriers. Not exported.
 */
package io.balsa.statemachine.internal.client.parked;
