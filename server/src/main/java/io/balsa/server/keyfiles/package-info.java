/** Keys in files: what {@code kv export} prints, and the formats that {@code kv import} reads. */
package io.balsa.server.keyfiles;
