/**
 * Counters and latches, in {@code CounterTable}, and barriers, in {@code BarrierTable}. Not exported.
 *
 * <p>{@code Barrier} and its arrivals are in {@code sessions}, since sessions refer to them.
 */
package io.balsa.statemachine.internal.state.counters;
