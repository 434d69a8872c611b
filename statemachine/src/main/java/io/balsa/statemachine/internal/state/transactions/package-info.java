/**
 * Transactions within one group: their conditions, and then all of their actions or none. Begin with
 * {@code TransactionExecutor}. Not exported.
 */
package io.balsa.statemachine.internal.state.transactions;
