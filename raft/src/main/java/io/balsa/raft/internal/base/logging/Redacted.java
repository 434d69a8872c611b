package io.balsa.raft.internal.base.logging;

import java.util.regex.Pattern;

/** Removes the secrets from what a message quotes. The input may be malformed, since errors quote just that. */
public final class Redacted {
    private static final String HIDDEN = "***";
    private static final Pattern SCHEME = Pattern.compile("^[A-Za-z][A-Za-z0-9+.-]*://");

    /** At least half of an encryption key. A directory of such a name, as Docker's volumes have, is none. */
    private static final Pattern KEY = Pattern.compile("(?<![/\\\\\\p{XDigit}])\\p{XDigit}{32,}");

    private static final Pattern PRIVATE_KEY =
            Pattern.compile("(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(-----END [A-Z ]*PRIVATE KEY-----|\\z)");

    private Redacted() {}

    /** An address or URL without its user, password and query, such as {@code https://***@host:4318/path?***}. */
    public static String address(String address) {
        String rest = SCHEME.matcher(address).replaceFirst("");
        String scheme = address.substring(0, address.length() - rest.length());
        int at = rest.lastIndexOf('@');
        int query = rest.indexOf('?');
        if (query >= 0 && query < at) {
            // Either the password has a question mark, or the query has an at sign.
            return scheme + HIDDEN;
        }
        return scheme
                + (at < 0 ? "" : HIDDEN + "@")
                + (query < 0 ? rest.substring(at + 1) : rest.substring(at + 1, query + 1) + HIDDEN);
    }

    /** A message about a configuration, without the keys that a slip has put in the place of a name or a path. */
    public static String keys(String message) {
        return KEY.matcher(PRIVATE_KEY.matcher(message).replaceAll(HIDDEN)).replaceAll(HIDDEN);
    }
}
