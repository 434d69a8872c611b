package io.balsa.server.http;

import io.balsa.server.json.JsonObject;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The response to an HTTP request. Immutable. */
public final class Page {
    static final int OK = 200;

    private static final String JSON = "application/json";

    private final int status;
    private final String contentType;
    private final Content body;
    private final int length;

    /**
     * A page of bytes.
     *
     * @param status the status code of HTTP
     * @param contentType the type of the content, with its character set
     * @param content not changed afterwards
     */
    public Page(int status, String contentType, byte[] content) {
        this(status, contentType, Content.of(content));
    }

    private Page(int status, String contentType, Content body) {
        this.status = status;
        this.contentType = Objects.requireNonNull(contentType, "contentType");
        this.body = body;
        length = body.length();
    }

    /** The status code of HTTP. */
    public int status() {
        return status;
    }

    String contentType() {
        return contentType;
    }

    Content body() {
        return body;
    }

    /** The number of bytes of the content. */
    int length() {
        return length;
    }

    /** A copy of the whole content, for small pages. */
    public byte[] content() {
        ByteBuffer whole = ByteBuffer.allocate(length);
        body.chunks().forEachRemaining(whole::put);
        return whole.array();
    }

    /** A page with one sentence for people. */
    static Page sentence(int status, String sentence) {
        return new Page(status, "text/plain; charset=utf-8", (sentence + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** A page with a JSON value. */
    public static Page json(int status, String json) {
        return new Page(status, JSON, (json + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** The JSON object of a request that has succeeded. */
    public static Page json(Map<String, ?> fields) {
        return json(OK, fields);
    }

    private static Page json(int status, Map<String, ?> fields) {
        return new Page(status, JSON, Content.json("", List.of(fields), "\n"));
    }

    /**
     * The JSON object of a request that has failed.
     *
     * @param code for programs
     * @param message for people
     * @param details further fields
     */
    static Page error(int status, String code, String message, Map<String, Object> details) {
        Map<String, Object> fields =
                new JsonObject().with("error", message).with("code", code).withAll(details);
        return json(status, fields);
    }

    static Page error(int status, String code, String message) {
        return error(status, code, message, Map.of());
    }

    /** A page that was found. */
    static Page of(String contentType, String content) {
        return new Page(OK, contentType, content.getBytes(StandardCharsets.UTF_8));
    }
}
