/**
 * What a server checks before a command enters the log: its format, and the memory that it needs. Begin with {@link
 * CommandGate}, the entry of all client requests.
 */
package io.balsa.statemachine.internal.node;
