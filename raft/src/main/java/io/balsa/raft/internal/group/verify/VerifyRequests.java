package io.balsa.raft.internal.group.verify;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.Verification;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** An operator's request for a verification, and its result on the wire. */
public final class VerifyRequests {
    private static final String PART = "balsa-verify";

    private VerifyRequests() {}

    public static ClientRequest.ForPart of(Duration timeout) {
        return new ClientRequest.ForPart(PART, new byte[0], false, timeout.toMillis());
    }

    public static boolean matches(ClientRequest request) {
        return request instanceof ClientRequest.ForPart forPart
                && forPart.part().equals(PART);
    }

    static byte[] encode(Verification result) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream output = new DataOutputStream(bytes)) {
            output.writeLong(result.index());
            output.writeInt(result.members().size());
            for (Verification.Member member : result.members()) {
                output.writeUTF(member.id().value());
                output.writeUTF(member.status().name());
                output.writeUTF(member.digest());
                output.writeUTF(member.detail());
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    /** Empty if the bytes are not a result. */
    public static Optional<Verification> decode(byte[] bytes) {
        try (DataInputStream input = new DataInputStream(new ByteArrayInputStream(bytes))) {
            long index = input.readLong();
            List<Verification.Member> members = new ArrayList<>();
            for (int left = input.readInt(); left > 0; left--) {
                members.add(new Verification.Member(
                        NodeId.of(input.readUTF()),
                        Verification.Status.valueOf(input.readUTF()),
                        input.readUTF(),
                        input.readUTF()));
            }
            return members.isEmpty() ? Optional.empty() : Optional.of(new Verification(index, members));
        } catch (IOException | IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }
}
