/** The commands that report on a running cluster: {@code status}, {@code health} and {@code verify}. */
package io.balsa.server.command.status;
