/** The rules of operations that servers and clients share, most of them in one table: {@link OperationTraits}. */
package io.balsa.statemachine.internal.operation;
