/**
 * Data structures that know nothing of the state. Begin with {@code IndexedTree}, the sorted map behind the tables. Not
 * exported.
 */
package io.balsa.statemachine.internal.state.collections;
