/** The log of the process: its format, its late start in client commands, and the queue behind a server's streams. */
package io.balsa.server.logging;
