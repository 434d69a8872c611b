/** Logs users in, and checks their permissions before a request is served. Begin with {@link AccessGate}. */
package io.balsa.statemachine.internal.node.permissions;
