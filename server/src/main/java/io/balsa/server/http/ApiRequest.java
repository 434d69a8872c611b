package io.balsa.server.http;

import io.balsa.server.json.JsonFields;
import io.balsa.server.json.JsonReader;
import io.balsa.statemachine.internal.state.StateLimit;
import io.netty.handler.codec.http.HttpUtil;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** A request to a {@link Resource}: the parameters of its address, and the fields of the JSON object in its body. */
public final class ApiRequest {
    /** Responses up to this size are covered by the charge for their connection. */
    private static final long UNRESERVED_BYTES = PortMemory.CONNECTION_BYTES / 2;

    private final Inputs inputs;
    private final Map<String, String> parameters;
    private final JsonFields fields;
    private final Call call;
    private final ToIntFunction<String> maxValueBytes;

    private ApiRequest(Inputs inputs, Call call, ToIntFunction<String> maxValueBytes) {
        this.inputs = inputs;
        this.parameters = call.parameters();
        this.fields = fields(call);
        this.call = call;
        this.maxValueBytes = maxValueBytes;
        fields.requireOnly(inputs.fields());
    }

    /** @throws ApiException if the body can't be read, or has other fields than the inputs */
    static ApiRequest of(Call call, Inputs inputs) {
        return of(call, inputs, key -> (int) StateLimit.VALUE_BYTES.value());
    }

    /** @param maxValueBytes see {@link #maxValueBytesOf} */
    static ApiRequest of(Call call, Inputs inputs, ToIntFunction<String> maxValueBytes) {
        return new ApiRequest(inputs, call, maxValueBytes);
    }

    private static JsonFields fields(Call call) {
        if (call.content().length == 0) {
            return JsonFields.none();
        }
        if (!isJson(call)) {
            throw new ApiException(
                    415,
                    "not_json",
                    "the body must be JSON in UTF-8: send the header 'Content-Type: application/json'");
        }
        Object body;
        try {
            body = JsonReader.read(call.content());
        } catch (IllegalArgumentException wrong) {
            throw ApiException.invalid("the body can't be read: " + wrong.getMessage());
        }
        return JsonFields.of("the body", body, "{\"value\":\"…\"}");
    }

    private static boolean isJson(Call call) {
        CharSequence type = HttpUtil.getMimeType(call.contentType());
        return type != null
                && type.toString().strip().equalsIgnoreCase("application/json")
                && (HttpUtil.getCharset(call.contentType(), StandardCharsets.UTF_8)
                                .equals(StandardCharsets.UTF_8)
                        || isAscii(call.content()));
    }

    /** Such a text is the same in UTF-8 as in the encodings that some libraries name for each body. */
    private static boolean isAscii(byte[] content) {
        for (byte each : content) {
            if (each < 0) {
                return false;
            }
        }
        return true;
    }

    /** A parameter of the address that must be there. */
    public String parameter(String name) {
        return parameter(name, "");
    }

    /** A parameter of the address, or what stands for it if it is missing. */
    public String parameter(String name, String otherwise) {
        require(inputs.has(name), name);
        return parameters.getOrDefault(name, otherwise);
    }

    /** A parameter of the address that is a whole number from 0 on, or what stands for it if it is missing. */
    public long number(String name, long otherwise) {
        String number = parameter(name, Long.toString(otherwise));
        try {
            if (number.matches("\\d+")) {
                return Long.parseLong(number);
            }
        } catch (NumberFormatException tooLarge) {
            // The exception below names the expected form.
        }
        throw ApiException.invalid("the parameter '" + name + "' must be a whole number, not '" + number + "'");
    }

    /** Whether a parameter of the address is {@code true}. */
    public boolean isTrue(String name) {
        return flag(name, false);
    }

    /** A parameter of the address that is {@code true} or {@code false}, or what stands for it if it is missing. */
    boolean flag(String name, boolean otherwise) {
        String flag = parameter(name, Boolean.toString(otherwise));
        if (!flag.equals("true") && !flag.equals("false")) {
            throw ApiException.invalid("the parameter '" + name + "' must be true or false, not '" + flag + "'");
        }
        return flag.equals("true");
    }

    private static void require(boolean isListed, String name) {
        if (!isListed) {
            throw new IllegalStateException("the inputs of this route do not have '" + name + "'");
        }
    }

    /** The fields of the body. They are among those of the {@link Inputs}. */
    public JsonFields body() {
        return fields;
    }

    /** An upper bound of the size of a key's value, as far as this node knows. A write in flight may exceed it. */
    public int maxValueBytesOf(String key) {
        return maxValueBytes.applyAsInt(key);
    }

    /**
     * Reserves memory for a response that may be large, and then starts the work that makes it. Requests wait for memory in turn.
     *
     * @param bytes the most that the work can hold
     * @return fails with status 503 if there is no capacity in time; the work is not started then
     */
    public CompletableFuture<Page> withCapacity(long bytes, Supplier<CompletableFuture<Page>> work) {
        if (bytes <= UNRESERVED_BYTES) {
            return work.get();
        }
        Allowance memory = call.memory().responses();
        Allowance.Hold hold = memory.reserve(bytes);
        CompletableFuture<Page> made = hold.granted().isDone()
                ? hold.granted().thenCompose(granted -> work.get())
                : inTime(hold, memory).thenComposeAsync(granted -> work.get(), call.makers());
        CompletableFuture<Page> page = new CompletableFuture<>();
        CompletableFuture<Page> unused = made.whenComplete((response, failure) -> {
            // First, so that the connection has charged the response before the next request gets the memory.
            if (failure == null) {
                page.complete(response);
            } else {
                page.completeExceptionally(failure);
            }
            hold.release();
        });
        return page;
    }

    /**
     * Checks that a response can be larger than its reservation. The connection charges its real size.
     *
     * @throws ApiException with status 503 if these further bytes do not fit now
     */
    public void requireCapacity(long bytes) {
        Allowance memory = call.memory().responses();
        memory.tryReserve(bytes).orElseThrow(memory::exhausted).release();
    }

    private CompletableFuture<Void> inTime(Allowance.Hold hold, Allowance memory) {
        CompletableFuture<Void> granted = hold.granted().copy();
        Future<?> timeout = call.network()
                .schedule(
                        () -> granted.completeExceptionally(memory.exhausted()),
                        call.limits().capacityWait().toMillis(),
                        TimeUnit.MILLISECONDS);
        return whileConnected(granted).whenComplete((done, failure) -> timeout.cancel(false));
    }

    /** Cancels something when the client has closed its connection. */
    public <T> CompletableFuture<T> whileConnected(CompletableFuture<T> answer) {
        CompletableFuture<Void> unused = call.left().thenRun(() -> answer.cancel(false));
        return answer;
    }
}
