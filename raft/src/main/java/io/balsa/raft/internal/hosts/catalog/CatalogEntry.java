package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a host has stored about one name. It tells other hosts nothing else, so all that they hear outlasts a crash.
 *
 * @param replica the id of this host's replica; empty if it has none
 * @param joins whether that replica was added to a running group
 * @param lastMembers while the group is being deleted: the latest members that this host had, committed or not. With a replica: its
 *     members if it has another history than the known group
 */
public record CatalogEntry(
        Incarnation incarnation, Optional<NodeId> replica, boolean joins, Configuration lastMembers) {
    static final CatalogEntry NONE = new CatalogEntry(Incarnation.NONE, Optional.empty(), false, Configuration.EMPTY);

    private static final int VERSION = 1;

    /** That phase is written as {@code DELETING} with this property, which earlier versions ignore and pass on. */
    private static final String REPLACING = "\0replacing";

    /** The members with which the replica starts, unless it is {@linkplain #usesMemberList() one of a member list}. */
    public Configuration initialMembers() {
        return joins ? Configuration.EMPTY : incarnation.initial();
    }

    /** Whether the host's own member list decides how the replica starts. */
    public boolean usesMemberList() {
        return incarnation.isListed() && !joins;
    }

    byte[] encode() {
        Map<String, String> properties = new TreeMap<>(incarnation.properties());
        Incarnation.Phase phase = incarnation.phase();
        if (phase == Incarnation.Phase.REPLACING) {
            phase = Incarnation.Phase.DELETING;
            properties.put(REPLACING, "");
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream output = new DataOutputStream(bytes)) {
            output.writeByte(VERSION);
            output.writeLong(incarnation.number());
            output.writeUTF(phase.name());
            write(output, incarnation.initial());
            output.writeInt(properties.size());
            for (Map.Entry<String, String> property : properties.entrySet()) {
                output.writeUTF(property.getKey());
                output.writeUTF(property.getValue());
            }
            write(output, incarnation.members());
            output.writeInt(incarnation.moves().size());
            for (Move move : incarnation.moves()) {
                output.writeUTF(move.joining().value());
                output.writeUTF(move.address());
                output.writeUTF(move.leaving().map(NodeId::value).orElse(""));
            }
            output.writeUTF(replica.map(NodeId::value).orElse(""));
            output.writeBoolean(joins);
            write(output, lastMembers);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    private static void write(DataOutputStream output, Configuration members) throws IOException {
        byte[] bytes = members.isEmpty() ? new byte[0] : members.encode();
        output.writeInt(bytes.length);
        output.write(bytes);
    }

    /** Throws an {@link IllegalArgumentException} if the bytes are malformed, or of a later version. */
    public static CatalogEntry decode(byte[] bytes) {
        return read(new DataInputStream(new ByteArrayInputStream(bytes)));
    }

    static CatalogEntry read(DataInputStream input) {
        try {
            int version = input.readUnsignedByte();
            if (version != VERSION) {
                throw new IllegalArgumentException("it has version " + version + ", and this Balsa reads " + VERSION);
            }
            long number = input.readLong();
            Incarnation.Phase phase = Incarnation.Phase.valueOf(input.readUTF());
            Configuration initial = readMembers(input);
            Map<String, String> properties = new TreeMap<>();
            for (int left = input.readInt(); left > 0; left--) {
                properties.put(input.readUTF(), input.readUTF());
            }
            if (phase == Incarnation.Phase.DELETING && properties.remove(REPLACING) != null) {
                phase = Incarnation.Phase.REPLACING;
            }
            Configuration members = readMembers(input);
            List<Move> moves = new ArrayList<>();
            for (int left = input.readInt(); left > 0; left--) {
                moves.add(new Move(NodeId.of(input.readUTF()), input.readUTF(), readId(input)));
            }
            return new CatalogEntry(
                    new Incarnation(number, phase, initial, properties, members, moves),
                    readId(input),
                    input.readBoolean(),
                    readMembers(input));
        } catch (IOException e) {
            throw new IllegalArgumentException("it is malformed: " + e, e);
        }
    }

    private static Optional<NodeId> readId(DataInputStream input) throws IOException {
        return Optional.of(input.readUTF()).filter(id -> !id.isEmpty()).map(NodeId::of);
    }

    private static Configuration readMembers(DataInputStream input) throws IOException {
        int length = input.readInt();
        return length == 0 ? Configuration.EMPTY : Configuration.decode(input.readNBytes(length));
    }
}
