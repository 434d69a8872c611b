package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.NodeId;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * A host's entry for one name. It is compressed, since a group remembers the id of each replica that it ever had.
 *
 * @param lastIndex the end of the sender's log, if it leads the group during a move
 * @param learners how much of that log each learner has
 * @param roster the digest of the sender's roster
 */
record CatalogMessage(
        String group,
        boolean wantsResponse,
        CatalogEntry entry,
        long lastIndex,
        Map<NodeId, Long> learners,
        long roster) {
    private static final int MAX_ENTRY_BYTES = 2 << 20;
    private static final int BUFFER_BYTES = 512;

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        // Buffered, or each byte would be a call of native code.
        try (DataOutputStream output =
                new DataOutputStream(new BufferedOutputStream(new DeflaterOutputStream(bytes), BUFFER_BYTES))) {
            output.writeUTF(group);
            output.writeBoolean(wantsResponse);
            output.writeLong(lastIndex);
            output.writeInt(learners.size());
            for (Map.Entry<NodeId, Long> learner : learners.entrySet()) {
                output.writeUTF(learner.getKey().value());
                output.writeLong(learner.getValue());
            }
            output.write(entry.encode());
            output.writeLong(roster);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    /** @throws IllegalArgumentException if the bytes are malformed, or of an unsupported version */
    static CatalogMessage decode(byte[] bytes) {
        try (DataInputStream input = new DataInputStream(
                new BufferedInputStream(new InflaterInputStream(new ByteArrayInputStream(bytes)), BUFFER_BYTES))) {
            // Validated, since it becomes part of a file name.
            String group = NodeId.of(input.readUTF()).value();
            boolean wantsResponse = input.readBoolean();
            long lastIndex = input.readLong();
            Map<NodeId, Long> learners = new TreeMap<>();
            for (int left = input.readInt(); left > 0; left--) {
                learners.put(NodeId.of(input.readUTF()), input.readLong());
            }
            DataInputStream rest = new DataInputStream(new ByteArrayInputStream(input.readNBytes(MAX_ENTRY_BYTES)));
            CatalogEntry entry = CatalogEntry.read(rest);
            if (rest.available() == 0) {
                throw new IllegalArgumentException(
                        "its host runs a version of Balsa that is too old; upgrade that host");
            }
            return new CatalogMessage(group, wantsResponse, entry, lastIndex, learners, rest.readLong());
        } catch (IOException e) {
            throw new IllegalArgumentException("it is malformed: " + e, e);
        }
    }
}
