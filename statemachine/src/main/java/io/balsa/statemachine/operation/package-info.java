/** What each operation of a command is, in one table that servers and clients share: {@link io.balsa.statemachine.operation.OperationTraits}. */
package io.balsa.statemachine.operation;
