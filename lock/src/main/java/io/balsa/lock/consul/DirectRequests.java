package io.balsa.lock.consul;

import io.balsa.raft.internal.base.logging.Redacted;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.kiwiproject.consul.ConsulException;

/**
 * The requests that Consul's client can't send, for locks with their own HTTP client. It can't send an empty list of health checks, and it hides
 * when OkHttp sends a request again. Methods block up to the timeouts of the HTTP client.
 *
 * <p>Thread-safe.
 */
final class DirectRequests {
    private static final int OK = 200;
    private static final MediaType JSON = MediaType.get("application/json");
    private static final Pattern ID = Pattern.compile("\"ID\"\\s*:\\s*\"([^\"]+)\"");

    private final OkHttpClient http;
    private final String url;

    /** Consul answered with another status than 200. Only the client can create its own exception for that. */
    private static final class AnsweredException extends ConsulException {
        private static final long serialVersionUID = 1L;
        private final int status;

        AnsweredException(String message, int status) {
            super(message);
            this.status = status;
        }

        @Override
        public boolean hasCode() {
            return true;
        }

        @Override
        public int getCode() {
            return status;
        }
    }

    /** @param address the URL of an agent */
    DirectRequests(OkHttpClient http, String address) {
        // Unlike other interceptors, those of the network see each attempt.
        this.http = http.newBuilder()
                .addNetworkInterceptor(chain -> {
                    chain.request().tag(Runnable.class).run();
                    return chain.proceed(chain.request());
                })
                .build();
        url = (address.endsWith("/") ? address : address + "/") + "v1/";
    }

    /**
     * Opens a session that ends only by its TTL. By default, Consul also ends a session when the agent's node is unhealthy.
     *
     * @return the id of the session
     */
    String open(String name, String ttl, String lockDelay, String behavior) {
        String body = "{\"Name\":" + quoted(name) + ",\"TTL\":" + quoted(ttl) + ",\"LockDelay\":" + quoted(lockDelay)
                + ",\"Behavior\":" + quoted(behavior) + ",\"Checks\":[]}";
        String answer = put("session/create", body, () -> {});
        Matcher id = ID.matcher(answer);
        if (!id.find()) {
            throw new AnsweredException(
                    "Consul at [" + Redacted.address(url) + "] answered without a session: " + answer, OK);
        }
        return id.group(1);
    }

    /**
     * Deletes a key if a session holds it.
     *
     * @param onSend called each time that the request is written to a connection
     */
    void unlock(String key, String session, Runnable onSend) {
        put(
                "txn",
                "[{\"KV\":{\"Verb\":\"check-session\",\"Key\":" + quoted(key) + ",\"Session\":" + quoted(session)
                        + "}},{\"KV\":{\"Verb\":\"delete\",\"Key\":" + quoted(key) + "}}]",
                onSend);
    }

    private String put(String path, String json, Runnable onSend) {
        byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
        Request request = new Request.Builder()
                .url(url + path)
                .put(RequestBody.create(bytes, JSON))
                .tag(Runnable.class, onSend)
                .build();
        try (Response response = http.newCall(request).execute()) {
            String answer = response.body().string();
            if (response.isSuccessful()) {
                return answer;
            }
            throw new AnsweredException(
                    "Consul request to [" + Redacted.address(url + path) + "] failed with status [" + response.code()
                            + "]: " + answer,
                    response.code());
        } catch (IOException e) {
            throw new ConsulException(
                    "Consul request to [" + Redacted.address(url + path) + "] failed due to IOException", e);
        }
    }

    private static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each == '"' || each == '\\') {
                quoted.append('\\').append(each);
            } else if (each < ' ') {
                quoted.append(String.format(Locale.ROOT, "\\u%04x", (int) each));
            } else {
                quoted.append(each);
            }
        }
        return quoted.append('"').toString();
    }
}
