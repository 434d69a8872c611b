/** The command {@code serve}, which runs a node until it gets a signal. */
package io.balsa.server.command.serve;
