package io.balsa.raft.internal.network.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;

/** The host names and IP addresses in certificates (RFC 5280, 4.2.1.6, and RFC 6125). Nothing here looks up a name. */
public final class CertificateHosts {
    private static final Pattern NUMERIC = Pattern.compile("[0-9.]+");
    private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");
    private static final Pattern IPV6 = Pattern.compile("[0-9a-f.]*:[0-9a-f:.]*");
    private static final Pattern NAME = Pattern.compile("(\\*\\.)?[a-z0-9._-]{1,253}");

    /** The kinds of subject alternative names: dNSName and iPAddress. */
    private static final Set<Integer> HOST_KINDS = Set.of(2, 7);

    private CertificateHosts() {}

    /** The host names and IP addresses among the subject alternative names. */
    static List<String> of(X509Certificate certificate) throws CertificateParsingException {
        return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                .flatMap(Collection::stream)
                .filter(name -> HOST_KINDS.contains((Integer) name.get(0)))
                .map(name -> String.valueOf(name.get(1)))
                .toList();
    }

    /** Why a certificate for this host would never match it; empty if it would. */
    public static Optional<String> problem(String host) {
        String name = canonical(host);
        if (encode(name).isEmpty()) {
            return Optional.of("is not a host name or IP address without a port");
        }
        try {
            if (address(name).isEmpty()) {
                // The JDK matches only what this constructor accepts.
                SNIHostName unused = new SNIHostName(name);
            }
            return Optional.empty();
        } catch (IllegalArgumentException notForTls) {
            return Optional.of(
                    "can't be checked by TLS, which allows only letters, digits and inner hyphens between the dots;"
                            + " use an IP address, or a cluster key (balsa key create), which needs no host names");
        }
    }

    /** The form in which two spellings of one host are equal. */
    static String canonical(String host) {
        String name = withoutRoot(host).toLowerCase(Locale.ROOT);
        return address(name).map(InetAddress::getHostAddress).orElse(name);
    }

    /** A certificate has no dot at the end of a name. */
    static String withoutRoot(String host) {
        return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }

    /** One subject alternative name; empty if the host is neither a name nor an address. */
    static Optional<byte[]> encode(String host) {
        String name = canonical(host);
        Optional<InetAddress> address = address(name);
        if (address.isPresent()) {
            return Optional.of(Der.tagged(7, false, address.get().getAddress()));
        }
        return NAME.matcher(name).matches() && !NUMERIC.matcher(name).matches()
                ? Optional.of(Der.tagged(2, false, name.getBytes(StandardCharsets.US_ASCII)))
                : Optional.empty();
    }

    private static Optional<InetAddress> address(String host) {
        String literal = host.replaceFirst("%.*", "");
        boolean isIpv4 = IPV4.matcher(literal).matches()
                && Stream.of(literal.split("\\.", -1)).allMatch(part -> Integer.parseInt(part) < 256);
        if (!isIpv4 && !IPV6.matcher(literal).matches()) {
            return Optional.empty();
        }
        try {
            // With brackets, a malformed address is rejected instead of looked up.
            return Optional.of(InetAddress.getByName(isIpv4 ? literal : "[" + literal + "]"));
        } catch (UnknownHostException malformed) {
            return Optional.empty();
        }
    }
}
