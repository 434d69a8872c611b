package io.balsa.server.http;

import io.balsa.statemachine.session.UnicodeText;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The target of a request, which is its path and its query, and for some clients the whole address. Each text of the query is exactly the one that the client means, or the request
 * is refused.
 *
 * <p>{@code &} and the first {@code =} separate, {@code +} is a space, as forms of browsers write it, and {@code %} begins a byte. All
 * other characters stand for themselves, also those beyond ASCII, if they are in UTF-8.
 *
 * @param host from a whole address, as for a proxy; empty otherwise
 * @param path as the client has written it
 * @param query without the question mark; each character is one byte
 */
record Target(Optional<String> host, String path, String query) {
    private static final Pattern WHOLE_ADDRESS = Pattern.compile("(?i)https?://([^/?]*)(.*)");

    /** @param target from the first line of the request; each character is one byte */
    static Target of(String target) {
        Matcher address = WHOLE_ADDRESS.matcher(target);
        return address.matches() ? of(Optional.of(address.group(1)), address.group(2)) : of(Optional.empty(), target);
    }

    private static Target of(Optional<String> host, String resource) {
        int question = resource.indexOf('?');
        String path = question < 0 ? resource : resource.substring(0, question);
        return new Target(host, path.isEmpty() ? "/" : path, question < 0 ? "" : resource.substring(question + 1));
    }

    /**
     * The names and values of the parameters, in their order.
     *
     * @throws ApiException if a text is no UTF-8, an escape is malformed, or there is a fragment
     */
    List<Map.Entry<String, String>> parameters() {
        List<Map.Entry<String, String>> parameters = new ArrayList<>();
        for (String pair : query.split("&", -1)) {
            if (!pair.isEmpty()) {
                int equals = pair.indexOf('=');
                String name = decode("the name of a parameter", equals < 0 ? pair : pair.substring(0, equals));
                String value = equals < 0 ? "" : pair.substring(equals + 1);
                parameters.add(Map.entry(name, decode("the parameter '" + name + "'", value)));
            }
        }
        return parameters;
    }

    private static String decode(String what, String encoded) {
        if (encoded.indexOf('#') >= 0) {
            throw ApiException.invalid(what + " has a '#', which ends an address; write %23 for this character");
        }
        String bytes;
        try {
            // Netty's own UTF-8 would replace malformed bytes, so that different names became equal.
            bytes = QueryStringDecoder.decodeComponent(encoded, StandardCharsets.ISO_8859_1);
        } catch (IllegalArgumentException malformed) {
            throw ApiException.invalid(
                    what + " has a '%' that two hexadecimal digits do not follow; write %25 for this character");
        }
        try {
            return UnicodeText.decode(what, bytes.getBytes(StandardCharsets.ISO_8859_1));
        } catch (IllegalArgumentException notText) {
            throw ApiException.invalid(notText.getMessage());
        }
    }
}
