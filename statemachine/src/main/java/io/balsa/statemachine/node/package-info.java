/**
 * Servers that run in the process of an application. A node joins the Raft node, its storage and connections, the
 * state machine and the port for clients. Begin with {@link CoordinationNode}.
 */
package io.balsa.statemachine.node;
