package io.balsa.server.http;

import io.balsa.server.json.JsonWriter;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.ScheduledFuture;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One stream of server-sent events. It begins with the first event or heartbeat. So a watch that fails at once is answered with a status
 * code. Thread-safe.
 *
 * <p>An {@code EventSource} gives up for good at any status but 200, and reconnects when a stream ends (HTML Standard, 9.2.2 and 9.2.3). So
 * for a client that accepts {@code text/event-stream}, a transient failure is a stream that ends.
 */
// The connection notices a write that fails.
@SuppressWarnings("FutureReturnValueIgnored")
final class HttpEvents implements EventStream {
    static final String CONTENT_TYPE = "text/event-stream";

    /** A watch that is refused fails before this. */
    private static final long FIRST_HEARTBEAT_MILLIS = 200;

    /** A list that is too large is rejected only after it has been measured, so the first heartbeat waits up to 5 seconds for it. */
    private static final int MAX_POSTPONEMENTS = 24;

    /** The same as {@code Retry-After}. */
    private static final long RETRY_MILLIS = 1_000;

    /** Memory that was set aside is released after this time, since the change that it was for may be gone. */
    private static final long CREDIT_MILLIS = 2_000;

    private final ChannelHandlerContext context;
    private final Outbox outbox;
    private final Call call;
    private final Allowance memory;
    private final Consumer<Page> notBegun;

    private final AtomicLong queuedBytes = new AtomicLong();
    /** The memory that the watch has reserved or waits for. */
    private final Set<Allowance.Hold> reserved = ConcurrentHashMap.newKeySet();
    /** What {@link #whenReady} has set aside, or null. */
    private final AtomicReference<Allowance.Hold> credit = new AtomicReference<>();

    private volatile boolean isOver;
    private volatile boolean isListing;
    private volatile Runnable check = () -> {};

    // Used on the network thread.
    private final List<CompletableFuture<Void>> waitingForClient = new ArrayList<>(1);
    private boolean isBegun;
    private boolean isWithinEvent;
    private ScheduledFuture<?> heartbeat;

    /** The line of an id that is newer than the last event, or empty. */
    private String advancedId = "";

    /** @param notBegun answers the request with a page instead of a stream, on the network thread */
    HttpEvents(ChannelHandlerContext context, Outbox outbox, Call call, Consumer<Page> notBegun) {
        this.context = context;
        this.outbox = outbox;
        this.call = call;
        this.memory = call.memory().events();
        this.notBegun = notBegun;
    }

    @Override
    public Optional<String> lastEventId() {
        return call.lastEventId();
    }

    /** Called when the watch has begun. */
    void begin() {
        onNetwork(() -> scheduleFirstBeat(MAX_POSTPONEMENTS));
    }

    private void scheduleFirstBeat(int postponements) {
        long delayMillis =
                Math.min(FIRST_HEARTBEAT_MILLIS, call.limits().heartbeat().toMillis());
        if (!isOver) {
            heartbeat = context.executor().schedule(() -> firstBeat(postponements), delayMillis, TimeUnit.MILLISECONDS);
        }
    }

    private void firstBeat(int postponements) {
        if (isListing && !isBegun && postponements > 0) {
            scheduleFirstBeat(postponements - 1);
        } else {
            heartbeat = context.executor()
                    .scheduleAtFixedRate(
                            this::beat, 0, call.limits().heartbeat().toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** Runs a check with each heartbeat, on the network thread. */
    void checkWithHeartbeats(Runnable newCheck) {
        check = newCheck;
    }

    private void beat() {
        check.run();
        // What waits to be written shows a proxy that the connection is in use.
        if (outbox.isEmpty() && !isWithinEvent && !isOver) {
            // Not queued, since an event with a newer id could come between.
            Content content = Content.of((isBegun ? advancedId : resumedId()) + ":\n\n");
            advancedId = isBegun ? "" : advancedId;
            write(content, memory.charge(content.heapBytes()), this::notifyIfCaughtUp);
        }
    }

    @Override
    public void advance(String id) {
        onNetwork(() -> advancedId = "id: " + id + "\n");
    }

    /** By the standard, the first blank line of a stream resets the client's last event id, unless an id comes before it. */
    private String resumedId() {
        return isBegun || !call.acceptsEvents()
                ? ""
                : lastEventId()
                        .filter(id -> id.matches("[0-9.-]+"))
                        .map(id -> "id: " + id + "\n")
                        .orElse("");
    }

    @Override
    public Optional<Runnable> admit(long bytes) {
        Allowance.Hold setAside = credit.getAndSet(null);
        if (setAside != null && setAside.covers(bytes)) {
            return Optional.of(() -> release(setAside));
        }
        if (setAside != null) {
            release(setAside);
        }
        return queuedBytes.get() > Outbox.MODEST_BYTES
                ? Optional.empty()
                : memory.tryReserve(bytes).map(this::track).map(hold -> () -> release(hold));
    }

    @Override
    public CompletableFuture<Void> whenReady(long bytes) {
        return reserve(bytes).thenAccept(hold -> {
            Optional.ofNullable(credit.getAndSet(hold)).ifPresent(this::release);
            context.executor().schedule(() -> expire(hold), CREDIT_MILLIS, TimeUnit.MILLISECONDS);
        });
    }

    private void expire(Allowance.Hold hold) {
        if (credit.compareAndSet(hold, null)) {
            release(hold);
        }
    }

    @Override
    public <T> T withCapacity(long bytes, Supplier<T> work) {
        isListing = true;
        Allowance.Hold hold = reserve(bytes).join();
        try {
            return work.get();
        } finally {
            release(hold);
        }
    }

    /** Waits for the client first, so that a stalled one does not wait for memory while it holds some. */
    private CompletableFuture<Allowance.Hold> reserve(long bytes) {
        CompletableFuture<Void> caughtUp = new CompletableFuture<>();
        if (queuedBytes.get() == 0) {
            caughtUp.complete(null);
        } else if (!onNetwork(() -> {
            waitingForClient.add(caughtUp);
            notifyIfCaughtUp();
        })) {
            caughtUp.cancel(false);
        }
        return caughtUp.thenCompose(ready -> {
            Allowance.Hold hold = track(memory.reserve(bytes));
            if (isOver) {
                throw new ApiException(503, "unavailable", "the stream is closed");
            }
            return hold.granted().thenApply(granted -> hold);
        });
    }

    private void notifyIfCaughtUp() {
        if (outbox.isEmpty() || isOver) {
            List<CompletableFuture<Void>> waiting = List.copyOf(waitingForClient);
            waitingForClient.clear();
            waiting.forEach(caughtUp -> caughtUp.complete(null));
        }
    }

    private Allowance.Hold track(Allowance.Hold hold) {
        reserved.add(hold);
        if (isOver) {
            release(hold);
        }
        return hold;
    }

    private void release(Allowance.Hold hold) {
        reserved.remove(hold);
        hold.release();
    }

    @Override
    public void send(String id, String kind, Map<String, ?> data) {
        queue(Content.json(start(kind), List.of(data), end(id)), false);
    }

    private static String start(String kind) {
        return "event: " + kind + "\ndata: ";
    }

    /** The id comes last. Some clients take it at once, and would resume after an event whose data was cut off. */
    private static String end(String id) {
        return "\nid: " + id + "\n\n";
    }

    @Override
    public PagedEvent sendInPages(String id, String kind, Map<String, ?> fields, String arrayName) {
        String object = JsonWriter.write(fields);
        String start = start(kind) + object.substring(0, object.length() - 1) + ",\"" + arrayName + "\":[";
        return new PagedEvent() {
            private boolean hasPages;
            private boolean hasItems;

            @Override
            public void add(List<?> items, boolean isLast) {
                if (!items.isEmpty() || isLast) {
                    String before = (hasPages ? "" : start) + (hasItems && !items.isEmpty() ? "," : "");
                    queue(Content.json(before, items, isLast ? "]}" + end(id) : ""), !isLast);
                    hasPages = true;
                    hasItems |= !items.isEmpty();
                }
            }

            @Override
            public boolean isBegun() {
                return hasPages;
            }
        };
    }

    private void queue(Content content, boolean leavesEventOpen) {
        Allowance.Hold hold = memory.charge(content.heapBytes());
        queuedBytes.addAndGet(hold.bytes());
        boolean isQueued = onNetwork(() -> {
            if (isOver) {
                hold.release();
                return;
            }
            isWithinEvent = leavesEventOpen;
            advancedId = "";
            write(content, hold, () -> {
                queuedBytes.addAndGet(-hold.bytes());
                notifyIfCaughtUp();
            });
        });
        if (!isQueued) {
            hold.release();
        }
    }

    private void write(Content content, Allowance.Hold hold, Runnable sent) {
        if (!isBegun) {
            isBegun = true;
            context.write(head());
        }
        outbox.send(content, memory, hold, sent);
    }

    private static HttpResponse head() {
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        Responses.addCommon(head.headers());
        head.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, CONTENT_TYPE)
                .set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED)
                // Proxies of this kind would collect the events otherwise.
                .set("X-Accel-Buffering", "no");
        return head;
    }

    @Override
    public void fail(Throwable cause) {
        if (!isOver) {
            end(Gate.pageOf(call, cause));
        }
    }

    /**
     * Ends the stream with an error.
     *
     * @param error the answer if nothing was sent yet. Otherwise its content is the last event
     */
    void end(Page error) {
        onNetwork(() -> {
            if (isOver) {
                return;
            }
            close();
            String text = new String(error.content(), StandardCharsets.UTF_8).strip();
            if (isWithinEvent) {
                outbox.close();
            } else if (call.acceptsEvents() && error.status() >= HttpResponseStatus.INTERNAL_SERVER_ERROR.code()) {
                // A comment, since applications close their EventSource at an event of an error.
                finish(": " + text + "\n" + resumedId() + "retry: " + RETRY_MILLIS + "\n\n");
            } else if (isBegun) {
                finish("event: error\ndata: " + text + "\n\n");
            } else {
                notBegun.accept(error);
            }
        });
    }

    private void finish(String last) {
        if (!isBegun) {
            isBegun = true;
            HttpResponse head = head();
            head.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            context.write(head);
        }
        Content content = Content.of(last);
        write(content, memory.charge(content.heapBytes()), () -> {
            context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT).addListener(ChannelFutureListener.CLOSE);
            context.executor()
                    .schedule(() -> context.close(), call.limits().stall().toMillis(), TimeUnit.MILLISECONDS);
        });
    }

    /** Takes no more events, and releases what the watch has reserved. */
    void close() {
        isOver = true;
        reserved.forEach(this::release);
        onNetwork(() -> {
            if (heartbeat != null) {
                heartbeat.cancel(false);
            }
            notifyIfCaughtUp();
        });
    }

    /** Runs a task after all earlier ones. Returns false if the port is closed. */
    private boolean onNetwork(Runnable task) {
        try {
            context.executor().execute(task);
            return true;
        } catch (RejectedExecutionException closed) {
            return false;
        }
    }
}
