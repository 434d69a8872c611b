package io.balsa.raft.internal.network.connection;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslClosedEngineException;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Finds the reason for which TLS failed on a connection. */
final class TlsFailure {
    // Providers report these failures only in their messages: first the JDK's, then Bouncy Castle's and Conscrypt's.
    private static final Pattern REJECTED_BY_PEER = Pattern.compile(
            "Received fatal alert.*certificate|AlertReceived: \\w*certificate|(TLSV1|SSLV3)_\\w*CERTIFICATE");
    private static final Pattern NO_CERTIFICATE = Pattern.compile(
            "Empty client certificate chain|Alert: certificate_required|PEER_DID_NOT_RETURN_A_CERTIFICATE");

    private TlsFailure() {}

    /** The own check of the other side's certificate failed. */
    static Optional<String> ofCertificate(Throwable failure) {
        return find(failure, CertificateException.class).map(Throwable::getMessage);
    }

    /** The other side refuses the own certificate, or its absence. Its alert does not say why. */
    static boolean isRefusal(Throwable failure) {
        return isOfTls(failure) && REJECTED_BY_PEER.matcher(messageOf(failure)).find();
    }

    /** The other side has presented no certificate, although this side requires one. */
    static boolean isWithoutCertificate(Throwable failure) {
        return NO_CERTIFICATE.matcher(messageOf(failure)).find();
    }

    /** The other side sends plain text. */
    static boolean isPlainText(Throwable failure) {
        return find(failure, NotSslRecordException.class).isPresent();
    }

    /** Whether the failure comes from TLS at all. */
    static boolean isOfTls(Throwable failure) {
        return find(failure, SSLException.class).isPresent();
    }

    /** The other side has closed the connection without an objection, as a process does when it stops. */
    static boolean isDisconnect(Throwable failure) {
        if (!isOfTls(failure)) {
            return find(failure, IOException.class).isPresent();
        }
        return find(failure, SslClosedEngineException.class).isPresent()
                || messageOf(failure).contains("Received close_notify during handshake")
                // A side that closes before it has the keys of TLS 1.3 sends its two-byte alert unencrypted.
                || messageOf(failure).contains("AEAD cipher fragment (2)");
    }

    /** The message of the provider. */
    static String messageOf(Throwable failure) {
        return find(failure, SSLException.class).map(Throwable::getMessage).orElseGet(failure::toString);
    }

    private static <T extends Throwable> Optional<T> find(Throwable failure, Class<T> type) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return Optional.of(type.cast(cause));
            }
        }
        return Optional.empty();
    }
}
