/** The commands that create the files for TLS and for a cluster key: {@code certificates} and {@code key}. */
package io.balsa.server.command.certificates;
