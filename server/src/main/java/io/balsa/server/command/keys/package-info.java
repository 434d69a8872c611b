/** The commands for stored values: {@code kv}, {@code txn}, {@code map} and {@code counter}. */
package io.balsa.server.command.keys;
