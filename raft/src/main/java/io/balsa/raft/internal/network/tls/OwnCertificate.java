package io.balsa.raft.internal.network.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * The certificate and key of this process. Every server that asks gets the certificate. The key managers of the JDK would show none to a
 * server with other authorities, which could then not say what is wrong.
 */
final class OwnCertificate extends X509ExtendedKeyManager {
    private static final String ALIAS = "own";

    private final List<X509Certificate> chain;
    private final PrivateKey key;

    /** @param chain the certificate, followed by those of intermediate authorities */
    OwnCertificate(List<X509Certificate> chain, PrivateKey key) {
        this.chain = List.copyOf(chain);
        this.key = key;
    }

    List<X509Certificate> chain() {
        return chain;
    }

    /** The provider asks for each type of key that the other side supports. */
    private String choose(String... keyTypes) {
        String own = chain.get(0).getPublicKey().getAlgorithm();
        return Stream.of(keyTypes).map(OwnCertificate::algorithmOf).anyMatch(own::equals) ? ALIAS : null;
    }

    /**
     * The JDK may add the issuer's algorithm, as in {@code EC_RSA}. Bouncy Castle adds the curve, as in
     * {@code EC/secp256r1}, which it then checks itself. In TLS 1.2 it names the key exchange instead.
     */
    private static String algorithmOf(String keyType) {
        return switch (keyType) {
            case "ECDHE_ECDSA" -> "EC";
            case "ECDHE_RSA", "DHE_RSA" -> "RSA";
            default -> keyType.split("[_/]", 2)[0];
        };
    }

    @Override
    public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return choose(keyTypes);
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return choose(keyType);
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return choose(keyTypes);
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return choose(keyType);
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return chain.toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return key;
    }
}
