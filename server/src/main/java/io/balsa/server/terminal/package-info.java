/** Standard output, and text as a terminal shows it. */
package io.balsa.server.terminal;
