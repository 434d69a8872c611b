/** The command {@code cap}, which shows and changes how nodes serve requests in a partition or under load. */
package io.balsa.server.command.cap;
