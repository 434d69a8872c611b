package io.balsa.raft.internal.storage.snapshot;

import io.balsa.raft.internal.storage.Encryptions;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class EncryptedSnapshotFaultTest extends FileSnapshotFaultTest {
    @Override
    DataEncryption encryption() {
        return Encryptions.ENCRYPTION;
    }

    /** It starts a process that does not encrypt. So it is no test here. */
    @Override
    void aStateFarLargerThanTheHeapIsStreamed() {}
}
