package io.balsa.raft.internal.peers;

import io.balsa.raft.internal.base.logging.Redacted;
import java.util.Objects;

/**
 * The address at which a server listens or can be reached: a host, which is not resolved, and a port.
 *
 * @param host a name, or an address without brackets
 * @param port 0 to 65535; 0 means any free port, for a server that listens
 */
public record HostAndPort(String host, int port) {
    private static final int MAX_HOST_LENGTH = 255;
    private static final int MAX_PORT = 65_535;

    public HostAndPort {
        Objects.requireNonNull(host, "host");
        if (host.isEmpty() || host.length() > MAX_HOST_LENGTH) {
            throw new IllegalArgumentException("a host has 1 to 255 characters, not " + host.length());
        }
        for (int i = 0; i < host.length(); i++) {
            char c = host.charAt(i);
            if (c <= ' ' || c >= 0x7f || c == '[' || c == ']' || c == '/' || c == ',') {
                throw new IllegalArgumentException(
                        "a host is a name or an address; character " + i + " is not allowed");
            }
        }
        if (port < 0 || port > MAX_PORT) {
            throw new IllegalArgumentException("a port is a number from 0 to 65535, not " + port);
        }
    }

    /**
     * Reads {@code host:port}. An IPv6 address must be in brackets.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static HostAndPort parse(String text) {
        Objects.requireNonNull(text, "text");
        if (text.contains("://")) {
            String shown = Redacted.address(text);
            int scheme = shown.indexOf("://");
            throw new IllegalArgumentException("an address has the form host:port, without '"
                    + (scheme < 0 ? "://" : shown.substring(0, scheme + 3)) + "', unlike '" + shown + "'");
        }
        int colon = text.lastIndexOf(':');
        if (colon <= 0 || colon == text.length() - 1) {
            throw new IllegalArgumentException(
                    "an address has the form host:port, unlike '" + Redacted.address(text) + "'");
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            throw new IllegalArgumentException(
                    "an IPv6 address must be in brackets, unlike '" + Redacted.address(text) + "'");
        }
        return new HostAndPort(host, parsePort(text, text.substring(colon + 1)));
    }

    /**
     * Reads an address that clients can connect to. Its port can't be 0.
     *
     * @throws IllegalArgumentException if the text is not of the form {@code host:port}, or the port is 0
     */
    public static HostAndPort parseReachable(String text) {
        HostAndPort address = parse(text);
        if (address.port() == 0) {
            throw new IllegalArgumentException(
                    "the port of an address to connect to can't be 0, as in '" + Redacted.address(text) + "'");
        }
        return address;
    }

    private static int parsePort(String text, String digits) {
        int port = 0;
        for (int i = 0; i < digits.length(); i++) {
            char c = digits.charAt(i);
            if (c < '0' || c > '9' || digits.length() > 5) {
                throw new IllegalArgumentException(
                        "a port is a number from 0 to 65535, unlike that of '" + Redacted.address(text) + "'");
            }
            port = port * 10 + (c - '0');
        }
        return port;
    }

    /**
     * Whether this address of a server should replace a former one. An address that is valid only on one machine never
     * replaces one that others can use.
     */
    public boolean isMoveFrom(String address) {
        if (address.equalsIgnoreCase(toString())) {
            return false;
        }
        try {
            return !isLoopback() || parse(address).isLoopback();
        } catch (IllegalArgumentException e) {
            return true;
        }
    }

    private boolean isLoopback() {
        return host.equalsIgnoreCase("localhost") || host.startsWith("127.") || host.equals("::1");
    }

    // The methods that Java generates for records take 20 ms at their first call, which a short command would notice.
    @Override
    public boolean equals(Object other) {
        return other instanceof HostAndPort address && port == address.port && host.equals(address.host);
    }

    @Override
    public int hashCode() {
        return 31 * host.hashCode() + port;
    }

    /** The form that {@link #parse} reads. */
    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
