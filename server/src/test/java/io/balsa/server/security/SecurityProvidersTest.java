package io.balsa.server.security;

import io.balsa.testrules.ProviderJvm;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Repeats the tests of passwords, HTTPS and encrypted backups under an application's security providers. */
@Tag("slow")
class SecurityProvidersTest {
    private static final String[] CONTRACT = {
        "io.balsa.server.security.SecuredClusterTest",
        "io.balsa.server.http.HttpTlsTest",
        "io.balsa.server.security.EncryptionTest",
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
