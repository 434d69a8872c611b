/**
 * Creates the components of a node from its description, and opens its local sessions. Begin with {@link
 * NodeAssembly}.
 */
package io.balsa.statemachine.internal.assembly;
