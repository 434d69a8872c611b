package io.balsa.raft.internal.network.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.balsa.testrules.ProviderJvm;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Private keys in the forms in which tools write them. */
class PemFilesTest {
    private static final Path OPENSSL = Path.of("/usr/bin/openssl");

    @TempDir
    private Path directory;

    private Path write(String kind, byte[] key) throws IOException {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key);
        return Files.writeString(
                directory.resolve("key.pem"),
                "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n",
                StandardCharsets.US_ASCII);
    }

    private static void assertReads(Path file, PublicKey publicKey) {
        // Also signs with the key.
        assertThat(PemFiles.key(file, publicKey, Path.of("certificate.pem")).getAlgorithm())
                .isEqualTo(publicKey.getAlgorithm());
    }

    @Test
    void readsTheKeysOfCertManager() throws GeneralSecurityException, IOException {
        KeyPairGenerator rsa = KeyPairGenerator.getInstance("RSA");
        // The format is the same for all sizes, and larger primes take seconds to find. FIPS approves no small key.
        rsa.initialize(ProviderJvm.BOUNCY_CASTLE_APPROVED_ONLY.isCurrent() ? 2048 : 1024);
        KeyPair pair = rsa.generateKeyPair();
        RSAPrivateCrtKey key = (RSAPrivateCrtKey) pair.getPrivate();
        byte[] numbers = Der.sequence(Stream.of(
                        BigInteger.ZERO,
                        key.getModulus(),
                        key.getPublicExponent(),
                        key.getPrivateExponent(),
                        key.getPrimeP(),
                        key.getPrimeQ(),
                        key.getPrimeExponentP(),
                        key.getPrimeExponentQ(),
                        key.getCrtCoefficient())
                .map(Der::integer)
                .toArray(byte[][]::new));
        assertReads(write("RSA PRIVATE KEY", numbers), pair.getPublic());

        KeyPairGenerator curves = KeyPairGenerator.getInstance("EC");
        curves.initialize(new ECGenParameterSpec("secp256r1"));
        KeyPair onCurve = curves.generateKeyPair();
        byte[] number = ((ECPrivateKey) onCurve.getPrivate()).getS().toByteArray();
        Path file = write(
                "EC PRIVATE KEY",
                Der.sequence(
                        Der.integer(BigInteger.ONE),
                        Der.octets(number),
                        Der.tagged(0, true, Der.identifier("1.2.840.10045.3.1.7"))));
        assertReads(file, onCurve.getPublic());
        assertThatThrownBy(() -> PemFiles.key(file, pair.getPublic(), Path.of("certificate.pem")))
                .hasMessageContaining("is not the private key of the certificate in certificate.pem");
    }

    @ParameterizedTest
    @CsvSource({
        "EC, ecparam -name prime256v1 -genkey, EC PARAMETERS",
        "EC, ecparam -name secp384r1 -genkey -noout, BEGIN EC PRIVATE KEY",
        "RSA, genrsa -traditional 2048, BEGIN RSA PRIVATE KEY",
        "RSA, genrsa 2048, BEGIN PRIVATE KEY",
        "EdDSA, genpkey -algorithm ed25519, BEGIN PRIVATE KEY"
    })
    @EnabledOnOs(value = OS.LINUX, disabledReason = "it needs OpenSSL 3, and macOS has LibreSSL")
    void readsTheKeysOfOpenssl(String algorithm, String command, String beginning) throws Exception {
        assumeThat(OPENSSL).exists();
        Path file = directory.resolve("key.pem");
        Files.write(file, openssl(command));
        assertThat(file).content().contains(beginning);
        byte[] publicKey = openssl("pkey -pubout -outform DER -in " + file);
        assertReads(file, KeyFactory.getInstance(algorithm).generatePublic(new X509EncodedKeySpec(publicKey)));
    }

    @ParameterizedTest
    @CsvSource({"OPENSSH, ssh-keygen -p -m PKCS8 -f", "DSA, openssl pkcs8 -topk8 -nocrypt -in"})
    void saysHowToConvertOtherKeys(String format, String command) throws Exception {
        Path file = write(format + " PRIVATE KEY", new byte[100]);
        PublicKey any = KeyPairGenerator.getInstance("EC").generateKeyPair().getPublic();
        assertThatThrownBy(() -> PemFiles.key(file, any, Path.of("certificate.pem")))
                .hasMessageContaining("the format of " + format + "; convert it with " + command + " " + file);
    }

    @ParameterizedTest
    @CsvSource({"pkcs8 -topk8, ENCRYPTED PRIVATE KEY", "ec -aes256, 'Proc-Type: 4,ENCRYPTED'"})
    @EnabledOnOs(value = OS.LINUX, disabledReason = "it needs OpenSSL 3, and macOS has LibreSSL")
    void saysHowToRemoveAPassword(String command, String beginning) throws Exception {
        assumeThat(OPENSSL).exists();
        Path plain = directory.resolve("plain.pem");
        Files.write(plain, openssl("ecparam -name prime256v1 -genkey"));
        Path file = directory.resolve("key.pem");
        openssl(command + " -passout pass:secret -in " + plain + " -out " + file);
        assertThat(file).content().contains(beginning);
        PublicKey any = KeyPairGenerator.getInstance("EC").generateKeyPair().getPublic();
        assertThatThrownBy(() -> PemFiles.key(file, any, Path.of("certificate.pem")))
                .hasMessageContaining("openssl pkey -in " + file + " -out NEW_FILE");

        Path decrypted = directory.resolve("NEW_FILE");
        openssl("pkey -in " + file + " -passin pass:secret -out " + decrypted);
        byte[] publicKey = openssl("pkey -pubout -outform DER -in " + plain);
        assertReads(decrypted, KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(publicKey)));
    }

    private static byte[] openssl(String command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder((OPENSSL + " " + command).split(" "))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        byte[] output = process.getInputStream().readAllBytes();
        assertThat(process.waitFor()).as(command).isZero();
        return output;
    }
}
