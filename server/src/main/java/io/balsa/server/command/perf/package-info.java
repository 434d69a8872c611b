/** The command {@code perf}, which puts load on a running cluster and measures it. */
package io.balsa.server.command.perf;
