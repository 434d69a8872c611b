/** What each operation of a command is, in one table that servers and clients share: {@link OperationTraits}. */
package io.balsa.statemachine.internal.operation;
