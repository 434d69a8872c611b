/**
 * Replicates a plain Java class, with records as its commands. It needs no encoding, no code for snapshots and no
 * version number. Begin with {@link io.balsa.typed.Schema}.
 */
package io.balsa.typed;
