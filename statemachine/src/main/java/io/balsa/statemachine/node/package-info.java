/**
 * Servers that run in the process of an application. A node joins the Raft node, its storage and connections, the state machine
 * and the port for clients. Begin with {@link io.balsa.statemachine.node.CoordinationNode}, then {@code NodeAssembly}, which creates
 * the parts; {@code CommandGate} is the entry of all client requests.
 *
 * <p>Only the types of this package that the published Javadoc shows are API. Its other public types are <b>internal</b>.
 */
package io.balsa.statemachine.node;
