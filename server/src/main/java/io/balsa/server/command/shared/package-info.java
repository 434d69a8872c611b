/**
 * What the families of commands share, apart from their connections: output, signals and the types of options.
 *
 * <p>Begin with {@link io.balsa.server.command.shared.Output}.
 */
package io.balsa.server.command.shared;
