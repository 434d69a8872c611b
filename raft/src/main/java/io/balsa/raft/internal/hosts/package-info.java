/**
 * Many groups in one process: which groups exist ({@code catalog}), where they bootstrap and lead ({@code placement}),
 * and their {@code backup}.
 */
package io.balsa.raft.internal.hosts;
