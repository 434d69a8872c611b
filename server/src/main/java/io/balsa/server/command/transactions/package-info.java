/** The commands for unfinished transactions and sagas: {@code prepared} and {@code saga}. */
package io.balsa.server.command.transactions;
