/**
 * The bytes on a connection: frames, and the encoding of every message, whose schemas are in {@code src/main/proto}.
 * Nothing here opens a socket or starts a thread. Begin with {@link io.balsa.raft.internal.network.wire.FrameDecoder}.
 *
 * <table>
 * <caption>Where to find what</caption>
 * <tr><th>To find<th>read
 * <tr><td>a message between servers<td>{@link io.balsa.raft.internal.network.wire.PeerCodec};
 *     {@link io.balsa.raft.internal.network.wire.EntriesFrame} is the fast path for entries
 * <tr><td>a client's request and its response<td>{@link io.balsa.raft.internal.network.wire.ClientCodec};
 *     {@link io.balsa.raft.internal.network.wire.CommonFrames} is the fast path for commands and reads
 * <tr><td>the first frames of a connection<td>{@link io.balsa.raft.internal.network.wire.Handshake},
 *     {@link io.balsa.raft.internal.network.wire.ProtocolVersions}
 * </table>
 */
package io.balsa.raft.internal.network.wire;
