package io.balsa.server;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.spec.ECGenParameterSpec;
import java.util.List;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.KeyAgreement;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Initializes the JDK's cryptography on another CPU while a client command parses its arguments. In a new JVM, that is
 * most of the cost of TLS. The results are discarded, so a wrong guess only wastes CPU time.
 */
final class TlsWarmUp implements Runnable {
    private static final List<String> VARIABLES = List.of("BALSA_CLUSTER_KEY", "BALSA_TLS_CA", "BALSA_TLS_AUTHORITY");

    private TlsWarmUp() {}

    static void startIfLikely(List<String> arguments, Map<String, String> environment) {
        if (isLikely(arguments, environment) && Runtime.getRuntime().availableProcessors() > 1) {
            Thread thread = new Thread(new TlsWarmUp(), "balsa-tls-warm-up");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Whether the command will probably use TLS. Every command runs this, so it has no lambdas to link. */
    static boolean isLikely(List<String> arguments, Map<String, String> environment) {
        for (String variable : VARIABLES) {
            if (!environment.getOrDefault(variable, "").isEmpty()) {
                return true;
            }
        }
        for (String argument : arguments) {
            if (argument.startsWith("--cluster-key") || argument.startsWith("--tls-")) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void run() {
        try {
            // In the order in which the command needs them.
            CertificateFactory.getInstance("X.509");
            signAndVerify();
            SSLContext context = SSLContext.getInstance("TLS");
            // With null, the JDK would read its own store of CAs.
            context.init(new KeyManager[0], new TrustManager[0], null);
            Cipher.getInstance("AES/GCM/NoPadding");
            agreeOnKey();
        } catch (GeneralSecurityException | RuntimeException | LinkageError unavailable) {
            // The command reports this itself, if it needs what is missing.
        }
    }

    private static void signAndVerify() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        Signature signature = Signature.getInstance("SHA256withECDSA");
        KeyPair pair = generator.generateKeyPair();
        signature.initSign(pair.getPrivate());
        byte[] signed = signature.sign();
        signature.initVerify(pair.getPublic());
        boolean unused = signature.verify(signed);
    }

    private static void agreeOnKey() throws GeneralSecurityException {
        KeyPair pair = KeyPairGenerator.getInstance("X25519").generateKeyPair();
        KeyAgreement agreement = KeyAgreement.getInstance("X25519");
        agreement.init(pair.getPrivate());
        agreement.doPhase(pair.getPublic(), true);
    }
}
