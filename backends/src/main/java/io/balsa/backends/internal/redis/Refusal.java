package io.balsa.backends.internal.redis;

import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Classifies the errors of a server by what becomes of the same request later. */
enum Refusal {
    /** The server is a replica, and takes no writes. Its master takes the request. */
    OF_REPLICA,
    /** A temporary error. It ends without a change at the client. */
    PASSING,
    /** A lasting error. The request fails until the configuration is changed. */
    LASTING;

    private static final Set<String> REPLICA_CODES = Set.of("READONLY", "MASTERDOWN");
    private static final Set<String> PASSING_CODES =
            Set.of("LOADING", "BUSY", "NOREPLICAS", "MISCONF", "OOM", "CLUSTERDOWN", "TRYAGAIN");

    /** Up to version 6, an error within a script follows other text: {@code ERR Error running script (…): …: -CODE text}. */
    private static final Pattern WITHIN_SCRIPT = Pattern.compile("^ERR Error running script .*?: -([A-Z]+)\\b.*");

    static Refusal of(String message) {
        String code = codeOf(message);
        if (REPLICA_CODES.contains(code)) {
            return OF_REPLICA;
        }
        // Within scripts, this error is a sentence without a code.
        return PASSING_CODES.contains(code) || message.contains("cluster is down") ? PASSING : LASTING;
    }

    private static String codeOf(String message) {
        Matcher wrapped = WITHIN_SCRIPT.matcher(message);
        return wrapped.find() ? wrapped.group(1) : message.split(" ", 2)[0];
    }

    /** The advice for an error, as the end of a message. */
    static String advice(String message) {
        return switch (codeOf(message)) {
            case "MOVED", "CROSSSLOT" ->
                "; it belongs to a cluster: locks need a server of their own, and service discovery a RedisClusterClient";
            case "NOPERM" -> "; let the user run scripts on the keys and channels of the prefix";
            case "READONLY" -> "; connect to the master, or let the user run ROLE to find it";
            case "NOAUTH", "WRONGPASS" -> "; put user and password into the URI";
            default -> "";
        };
    }
}
