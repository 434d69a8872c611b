/**
 * Keys and their values. Begin with {@code KeyValueStore}. {@code KeyHistory} has the earlier revisions, and
 * {@code KeyQueries} answers reads, lists and watches. Not exported.
 *
 * <p>{@code KeyValue} and its changes are in {@code sessions}, since sessions refer to them.
 */
package io.balsa.statemachine.internal.state.keys;
