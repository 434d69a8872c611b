/**
 * The commands that change the members of a cluster and its leader: {@code member}, {@code host} and {@code leader}.
 */
package io.balsa.server.command.members;
