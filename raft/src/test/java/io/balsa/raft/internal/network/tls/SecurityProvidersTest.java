package io.balsa.raft.internal.network.tls;

import io.balsa.testrules.ProviderJvm;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Repeats the tests of TLS and of encryption at rest under an application's security providers. */
@Tag("slow")
class SecurityProvidersTest {
    private static final String[] CONTRACT = {
        "io.balsa.raft.internal.network.tls.CertificateRulesTest",
        "io.balsa.raft.internal.network.tls.CertificateAuthorityTest",
        "io.balsa.raft.internal.network.tls.ChainExpiryTest",
        "io.balsa.raft.internal.network.tls.ClusterKeyClocksTest",
        "io.balsa.raft.internal.network.tls.PemFilesTest",
        "io.balsa.raft.internal.network.tls.SavedPemFilesTest",
        "io.balsa.raft.internal.network.peer.TlsNodesTest",
        "io.balsa.raft.internal.network.server.TlsClientsTest",
        "io.balsa.raft.internal.network.server.CertificateUsersTest",
        "io.balsa.raft.RaftGroupsClientTlsTest",
        "io.balsa.raft.internal.storage.log.EncryptedLogStorageTest",
        "io.balsa.raft.internal.storage.snapshot.EncryptedSnapshotStorageTest",
        "io.balsa.raft.internal.storage.directory.EncryptedDataDirectoryTest",
    };

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource(names = {"CONSCRYPT", "BOUNCY_CASTLE_APPROVED_ONLY"})
    void theContractHolds(ProviderJvm jvm) throws Exception {
        jvm.run(directory, CONTRACT);
    }

    @Test
    @Tag("full")
    void theContractHoldsWithBouncyCastleBeforeTheJdksProviders() throws Exception {
        ProviderJvm.BOUNCY_CASTLE_FIPS.run(directory, CONTRACT);
    }
}
