/**
 * Turns the properties {@code balsa.*} into the application's node and session. Begin with {@code EmbeddedNode}, which
 * starts the node and its {@code OptionalParts}, and with {@code Sessions}. {@code AutoMode} decides whether an
 * instance is a node or a client.
 */
package io.balsa.spring.internal.node;
