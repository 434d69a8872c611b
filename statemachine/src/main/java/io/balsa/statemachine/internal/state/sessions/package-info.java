/**
 * Sessions, the objects that they can own, and the results of their commands. Begin with {@code SessionTable} and
 * {@code LiveSession}. Not exported.
 *
 * <p>A session and its holdings, waits, arrivals and values refer to each other, so they share this package. The tables
 * in {@code locks}, {@code counters} and {@code keys} decide when they change.
 */
package io.balsa.statemachine.internal.state.sessions;
