/** The commands that simulate clusters and check the histories of clients: {@code simulate} and {@code history}. */
package io.balsa.server.command.simulation;
