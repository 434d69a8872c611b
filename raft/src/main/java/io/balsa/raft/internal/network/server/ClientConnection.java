package io.balsa.raft.internal.network.server;

import io.balsa.raft.internal.base.heap.CoalescedTask;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.connection.IdleCheck;
import io.balsa.raft.internal.network.connection.ReadQuota;
import io.balsa.raft.internal.network.connection.RefusalLog;
import io.balsa.raft.internal.network.proto.ClientRequestFrame;
import io.balsa.raft.internal.network.proto.ClientResponseFrame;
import io.balsa.raft.internal.network.wire.ClientCodec;
import io.balsa.raft.internal.network.wire.CommonFrames;
import io.balsa.raft.internal.network.wire.FrameBatch;
import io.balsa.raft.internal.network.wire.FrameChecks;
import io.balsa.raft.internal.network.wire.FrameDecoder;
import io.balsa.raft.internal.network.wire.Frames;
import io.balsa.raft.internal.network.wire.MalformedFrameException;
import io.balsa.raft.internal.network.wire.RequestKind;
import io.balsa.raft.internal.network.wire.Scratch;
import io.balsa.raft.internal.network.wire.SmallFrames;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.ProgressFuture;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Watcher;
import io.balsa.raft.port.ClientResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.internal.OutOfDirectMemoryError;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Serves one client. This is where the requests of clients enter the server, each in a frame that {@link FrameDecoder} has cut out of the
 * bytes: {@link #channelRead0} reads a request, {@link #serve} passes
 * it to the {@link RaftService}, and {@link #writeAnswers} sends the responses. Responses that are ready at the same time are sent in one
 * write.
 *
 * <p>Requests and responses are charged to the {@link ClientCapacity} for as long as they are held. {@link AdmittedRequests} rejects a request that does not fit.
 * A read whose answer does not fit waits in {@link WaitingReads}. A client that stalls loses the memory that others need ({@link #check}).
 */
// The handlers of the connection notice when a write or a close fails.
@SuppressWarnings("FutureReturnValueIgnored")
final class ClientConnection extends SimpleChannelInboundHandler<Object> {
    /** After this many checks without progress, a transfer has stalled. A long pause of this process counts as one check. */
    static final int STALLED_CHECKS = 4;

    private static final long CHECK_MILLIS = 500;

    /** Rejections are not charged, so only this many wait for the end of a read. */
    private static final int MAX_QUEUED_REJECTIONS = 16;

    /** A correlation id that no client reaches. */
    private static final long NO_REQUEST = Long.MAX_VALUE;

    private static final Log LOG = Log.of(ClientConnection.class);
    private static final ClientResponseFrame KEEP_ALIVE = ClientResponseFrame.newBuilder()
            .setKeepAlive(ClientResponseFrame.KeepAlive.getDefaultInstance())
            .build();

    /** Null unless groups share this connection. */
    private final GroupSwitch groups;

    private final ServiceLimits limits;
    private final ClientCapacity capacity;
    private final RefusalLog refusals;
    private final String host;
    // Used by any thread.
    /** Responses on their way to the event loop, and whether it has a task to write them. */
    private final Queue<Answered> answers = new ConcurrentLinkedQueue<>();

    private final CoalescedTask writing = new CoalescedTask(task -> onLoop(this.context, task), this::writeAnswers);
    private final AnswerWindow window;
    // Used on the event loop only.
    private final AdmittedRequests pending;

    /** Gets the requests that arrive now. */
    private RaftService service;

    private ChannelHandlerContext context;
    private ResponseWriter writer;
    private ReadQuota quota;
    /** The frames that the current turn of this connection has brought. */
    private int framesOfTurn;
    /** Whether bytes have arrived since the last check, and the last of them have completed no frame. */
    private boolean isFrameArriving;
    /** The request that is arriving; null if there is none. */
    private IncomingFrame incoming;
    /** The commands of the current read that the service does not have yet; null if there are none. */
    private GatheredCommands gatheredCommands;
    /** Null unless a read has had to wait recently. */
    private WaitingReads waiting;
    /** The charge of responses that were taken from the queue and are not written yet. */
    private long leavingBytes;

    /** Null for a connection that no port has admitted. */
    private StandbyState standby;

    private int queuedRejections;
    private boolean isCheckScheduled;
    private boolean closing;

    /**
     * A response, and the request that it belongs to.
     *
     * @param request null if it was rejected at once, or for a progress report
     * @param requestBytes the charge of the request, if this response ends it
     * @param responseBytes the charge of the response in the window
     */
    private record Answered(
            long id, ClientRequest request, long requestBytes, ClientResponse response, long responseBytes) {
        boolean hasMore() {
            return response instanceof ClientResponse.Answer answer && answer.hasMore();
        }
    }

    ClientConnection(
            RaftService service, ServiceLimits limits, ClientCapacity capacity, RefusalLog refusals, String host) {
        this.service = service;
        this.groups = service instanceof GroupSwitch shared ? shared : null;
        this.limits = limits;
        this.capacity = capacity;
        this.window = new AnswerWindow(capacity);
        // A few blocked groups would use up the limit of a shared connection. Their charges still bound it.
        this.pending =
                new AdmittedRequests(capacity, groups == null ? limits.maxRequestsPerConnection() : Integer.MAX_VALUE);
        this.refusals = refusals;
        this.host = host;
    }

    /** Called before this handler is added. */
    void setStandby(StandbyState state) {
        standby = state;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext newContext) {
        context = newContext;
        if (standby != null) {
            standby.checkLogin();
        }
        quota = ReadQuota.enforceOn(context.channel(), this::updateReading, () -> reportProgress(NO_REQUEST));
        writer = new ResponseWriter(
                context, capacity.responses(), window, limits.maxUnsentBytes(), this::advanceWaiting);
        FrameDecoder frames = context.pipeline().get(FrameDecoder.class);
        frames.joinSmallFrames();
        frames.gatherBy(length -> {
            incoming = new IncomingFrame(capacity, length);
            scheduleCheck();
            return incoming;
        });
    }

    @Override
    protected void channelRead0(ChannelHandlerContext sameContext, Object message) throws IOException {
        boolean isWanted = !closing && context.channel().isActive();
        if (message instanceof IncomingFrame frame) {
            incoming = null;
            try {
                if (isWanted && frame.isRejected()) {
                    reject(frame.correlationId(), capacity.requests().exhausted());
                } else if (isWanted) {
                    read(frame.content(), frame.content().length, frame);
                }
            } finally {
                frame.release();
            }
        } else if (message instanceof SmallFrames frames) {
            frames.readEach((content, size) -> {
                if (!closing && context.channel().isActive()) {
                    read(content, size, null);
                }
            });
        } else if (isWanted) {
            ByteBuf bytes = (ByteBuf) message;
            int size = bytes.readableBytes();
            byte[] content = Scratch.ofThread().ofAtLeast(size);
            bytes.getBytes(bytes.readerIndex(), content, 0, size);
            read(content, size, null);
        }
    }

    /** @param gathered null if the frame has arrived in one read */
    private void read(byte[] content, int size, IncomingFrame gathered) throws MalformedFrameException {
        framesOfTurn++;
        CommonFrames.Numbered<ClientRequest> common = CommonFrames.readRequest(content, size);
        if (common != null) {
            serve(common.id(), common.content(), size, gathered);
            return;
        }
        ClientRequestFrame frame =
                Frames.parse(ClientRequestFrame.parser(), gathered == null ? Arrays.copyOf(content, size) : content);
        if (frame.hasSelectGroup()) {
            FrameChecks.require(groups != null, "the selection of a group on a connection that is not shared");
            FrameChecks.require(size <= IncomingFrame.SMALL_BYTES, "an overlong name of a group");
            submitGathered();
            service = groups.select(frame.getSelectGroup());
            if (groups.hasGrown()) {
                scheduleCheck();
            }
            return;
        }
        if (frame.hasKeepAlive()) {
            pending.endWatch(frame.getKeepAlive().getEndedWatch());
            if (standby != null && frame.getKeepAlive().getStandby() && pending.isEmpty()) {
                standby.begin();
            }
            FrameBatch batch = FrameBatch.ofThread();
            try {
                batch.add(KEEP_ALIVE);
                write(batch);
            } finally {
                batch.clear();
            }
            return;
        }
        ClientRequest request = ClientCodec.fromFrame(frame);
        boolean isWatched = frame.getRead().getWatch() && request instanceof ClientRequest.Read;
        serve(
                frame.getCorrelationId(),
                isWatched ? watched(frame.getCorrelationId(), (ClientRequest.Read) request) : request,
                size,
                gathered);
    }

    private ClientRequest watched(long id, ClientRequest.Read read) {
        RemoteWatcher watcher = new RemoteWatcher(id);
        watcher.request = read.watchedBy(watcher);
        return watcher.request;
    }

    /**
     * Sends the answers of a watch while there is room in the window. Without room the watch ends, and the client asks again from where it
     * is. It does so when it has read all earlier answers, so a slow client only holds back itself.
     */
    private final class RemoteWatcher extends Watcher {
        private final long id;
        private ClientRequest request;
        /** The size of the answer that ended the watch by not fitting; 0 if there is none. */
        private volatile long droppedBytes;

        RemoteWatcher(long id) {
            this.id = id;
        }

        @Override
        public boolean take(ClientResponse.Answer answer) {
            long bytes = window.bytesOfPushed(answer);
            if (!window.tryTake(bytes)) {
                droppedBytes = bytes;
                return false;
            }
            enqueue(new Answered(id, request, 0, answer, bytes));
            return true;
        }
    }

    private void serve(long id, ClientRequest request, int size, IncomingFrame gathered)
            throws MalformedFrameException {
        FrameChecks.require(pending.get(id) == null, "a correlation id that another request still uses");
        if (standby != null) {
            standby.end();
        }
        Optional<ClientResponse.Busy> rejection = pending.admit(id, request, size, gathered);
        if (rejection.isPresent()) {
            reject(id, rejection.get());
            return;
        }
        long bytes = capacity.requestBytes(size);
        if (request instanceof ClientRequest.Propose command) {
            gather(id, command, bytes);
            return;
        }
        submitGathered();
        if (groups != null) {
            pending.setGroup(id, service);
        }
        if (waiting != null && waiting.isFull() && request instanceof ClientRequest.Read) {
            waiting.defer(new WaitingRead(id, request, bytes));
        } else {
            execute(id, request, bytes, null);
        }
    }

    private void gather(long id, ClientRequest.Propose command, long requestBytes) {
        if (gatheredCommands == null) {
            gatheredCommands = new GatheredCommands(
                    (own, request, bytes, response) -> answered(own, request, bytes, response, null));
        }
        gatheredCommands.add(id, command, requestBytes);
        if (gatheredCommands.isFull()) {
            submitGathered();
        }
    }

    private void submitGathered() {
        GatheredCommands run = gatheredCommands;
        if (run != null) {
            gatheredCommands = null;
            run.submitTo(service);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext sameContext) {
        submitGathered();
        quota.endTurn(framesOfTurn);
        // Unlike the growth of the incoming frame, this also shows the bytes within a record of TLS.
        isFrameArriving = (quota.takeHasRead() || isFrameArriving) && framesOfTurn == 0;
        if (isFrameArriving) {
            scheduleCheck();
        }
        framesOfTurn = 0;
        context.fireChannelReadComplete();
    }

    private void reject(long id, ClientResponse.Busy response) {
        enqueue(new Answered(id, null, 0, response, 0));
        if (++queuedRejections == MAX_QUEUED_REJECTIONS) {
            writeAnswers();
        }
    }

    /** @param waited null if the request has not waited for memory */
    private void execute(long id, ClientRequest request, long requestBytes, WaitingRead waited) {
        CompletableFuture<ClientResponse> future =
                submit(groups == null ? service : pending.groupOf(id).orElse(groups), request);
        if (future instanceof ProgressFuture running) {
            running.onProgress(() -> reportProgress(id));
        }
        future.whenComplete((response, failure) -> answered(
                id,
                request,
                requestBytes,
                failure == null && response != null ? response : ResponseFrames.failed(request, failure),
                waited));
    }

    private void reportProgress(long id) {
        // An older client knows no request with the negated id, and ignores this.
        enqueue(new Answered(-id, null, 0, new ClientResponse.Busy(""), 0));
    }

    private static CompletableFuture<ClientResponse> submit(RaftService service, ClientRequest request) {
        try {
            return service.submit(request);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static void onLoop(ChannelHandlerContext context, Runnable task) {
        try {
            context.executor().execute(task);
        } catch (RejectedExecutionException e) {
            // The connection has ended with the network threads.
            LOG.debug("a response came after the connection had ended", e);
        }
    }

    /** Called on any thread. Even on the event loop, the response is not written before all received requests are read. */
    private void answered(
            long id, ClientRequest request, long requestBytes, ClientResponse response, WaitingRead waited) {
        long bytes = window.bytesOf(response);
        long reserved = waited == null ? 0 : waited.takeReserved();
        // The new answer may have another size, since the state may have changed.
        window.release(bytes <= reserved ? reserved - bytes : reserved);
        long droppedBytes =
                request instanceof ClientRequest.Read read && read.watcher() instanceof RemoteWatcher watcher
                        ? watcher.droppedBytes
                        : 0;
        if (droppedBytes > TieredShare.LARGE_BYTES && response instanceof ClientResponse.ReadTimedOut) {
            drop(new WaitingRead(id, request, requestBytes), droppedBytes);
        } else if (bytes <= reserved || window.tryTake(request, bytes)) {
            enqueue(new Answered(id, request, requestBytes, response, bytes));
        } else if (request.isChange()) {
            String reason = "the server has executed the request, but dropped its result: "
                    + capacity.responses().exhausted().reason();
            enqueue(new Answered(id, request, requestBytes, new ClientResponse.Unknown(reason), 0));
        } else if (RequestKind.isReserved(request)) {
            enqueue(new Answered(id, request, requestBytes, capacity.responses().exhausted(), 0));
        } else {
            drop(waited == null ? new WaitingRead(id, request, requestBytes) : waited, bytes);
        }
    }

    /** Called on any thread. */
    private void drop(WaitingRead read, long answerBytes) {
        read.wasDropped = true;
        if (context.executor().inEventLoop()) {
            await(read, answerBytes);
        } else {
            onLoop(context, () -> await(read, answerBytes));
        }
    }

    private void await(WaitingRead read, long answerBytes) {
        if (!context.channel().isActive()) {
            read.reject(capacity.responses().exhausted());
            return;
        }
        if (waiting == null) {
            waiting = new WaitingReads(capacity, window, context.executor());
        }
        waiting.add(read, answerBytes);
        scheduleCheck();
    }

    private void advanceWaiting() {
        if (waiting != null) {
            waiting.advanceSoon();
        }
    }

    private void enqueue(Answered answer) {
        answers.offer(answer);
        writing.schedule();
    }

    /**
     * A read that waits for memory for its answer. A watch whose answer was dropped may have had earlier ones, so its query must not run
     * again. It ends when it is its turn, and the client asks from where it is.
     */
    private final class WaitingRead extends WaitingReads.Read {
        private final long id;
        private final ClientRequest read;
        private final long requestBytes;
        private volatile boolean wasDropped;

        WaitingRead(long id, ClientRequest read, long requestBytes) {
            super(RequestKind.waitMillis(read));
            this.id = id;
            this.read = read;
            this.requestBytes = requestBytes;
        }

        @Override
        long id() {
            return id;
        }

        @Override
        void execute() {
            if (isEndedWatch()) {
                window.release(takeReserved());
                reject(new ClientResponse.ReadTimedOut());
            } else {
                ClientConnection.this.execute(id, read, requestBytes, this);
            }
        }

        private boolean isEndedWatch() {
            return wasDropped && read instanceof ClientRequest.Read watch && watch.isWatched();
        }

        @Override
        void reject(ClientResponse response) {
            enqueue(new Answered(
                    id, read, requestBytes, isEndedWatch() ? new ClientResponse.ReadTimedOut() : response, 0));
        }
    }

    private void writeAnswers() {
        // Before the queue is read, so that a response that is added from now on schedules this task again.
        writing.rearm();
        queuedRejections = 0;
        FrameBatch batch = FrameBatch.ofThread();
        long requestBytes = 0;
        try {
            for (Answered answer = answers.poll(); answer != null; answer = answers.poll()) {
                requestBytes += answer.requestBytes();
                leavingBytes += answer.responseBytes();
                if (answer.request() == null) {
                    add(batch, answer);
                } else if (pending.get(answer.id()) == answer.request()) {
                    // Otherwise the client has disconnected, or the server is stopping and has answered already.
                    if (!answer.hasMore()) {
                        pending.remove(answer.id());
                    }
                    if (waiting != null) {
                        waiting.answered(answer.id());
                    }
                    add(batch, answer);
                }
            }
            write(batch);
        } catch (RuntimeException | OutOfDirectMemoryError failure) {
            // The responses in the batch are lost. The client learns this when the connection closes.
            exceptionCaught(context, failure);
        } finally {
            batch.clear();
            capacity.requests().release(requestBytes);
            releaseLeaving();
        }
        if (pending.isOversized()) {
            scheduleCheck();
        }
        closeWhenDone();
    }

    private void add(FrameBatch batch, Answered answer) {
        if (!ResponseFrames.add(batch, answer.id(), answer.request(), answer.response(), limits.maxFrameBytes())
                && answer.hasMore()) {
            pending.remove(answer.id());
        }
        if (batch.isFull()) {
            write(batch);
        }
    }

    private void write(FrameBatch batch) {
        Optional<String> tooSlow = writer.write(batch, leavingBytes);
        releaseLeaving();
        if (writer.hasUnsent()) {
            tooSlow.ifPresent(this::disconnect);
            scheduleCheck();
        }
    }

    private void releaseLeaving() {
        if (leavingBytes > 0) {
            window.release(leavingBytes);
            leavingBytes = 0;
            advanceWaiting();
        }
    }

    private void scheduleCheck() {
        if (!isCheckScheduled && context.channel().isActive()) {
            isCheckScheduled = true;
            context.executor().schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Runs periodically while the client holds memory, or waits for it. */
    private void check() {
        isCheckScheduled = false;
        boolean isReceiving = incoming != null && incoming.check();
        if (isFrameArriving) {
            isFrameArriving = false;
            // The sender's pings wait behind the frame, so it would take the connection for dead, and replace it.
            reportProgress(NO_REQUEST);
        }
        boolean isWaiting = waiting != null && waiting.check();
        if (!isWaiting) {
            // Its queues never shrink.
            waiting = null;
        }
        writer.check().ifPresent(this::disconnect);
        if (isReceiving
                || isWaiting
                || writer.hasUnsent()
                || pending.isOversized()
                || (groups != null && groups.hasGrown())) {
            scheduleCheck();
        }
        // Last, since these allocate, and a full heap must not stop the checks.
        pending.shrinkIfQuiet();
        if (groups != null) {
            groups.forgetUnused();
        }
    }

    private void disconnect(String reason) {
        refusals.warn(host, "TOO_SLOW", "closed a client connection of " + host + ": " + reason);
        context.close();
    }

    /** Ends waiting reads at once, and closes when all changes are answered, at the latest after the timeout. */
    void closeGracefully(Channel channel, long timeoutMillis) {
        ChannelHandlerContext present = channel.pipeline().context(this);
        if (present == null) {
            channel.close();
            return;
        }
        onLoop(present, () -> {
            closing = true;
            answerAll(false, "the server is stopping");
            writeAnswers();
            context.executor()
                    .schedule(
                            () -> {
                                answerAll(true, "the server stopped before the outcome was known");
                                writeAnswers();
                            },
                            timeoutMillis,
                            TimeUnit.MILLISECONDS);
        });
    }

    private void answerAll(boolean alsoChanges, String reason) {
        pending.forEach((id, request) -> {
            if (alsoChanges || !request.isChange()) {
                answers.offer(new Answered(id, request, 0, ResponseFrames.lost(request, reason), 0));
            }
        });
    }

    private void closeWhenDone() {
        if (closing && pending.isEmpty()) {
            context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext sameContext) {
        updateReading();
        context.fireChannelWritabilityChanged();
    }

    private void updateReading() {
        // No new requests are read while the client does not read its responses, so that these do not fill the memory.
        context.channel().config().setAutoRead(context.channel().isWritable() && !quota.isPaused());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext sameContext, Object event) {
        if (event == IdleCheck.SILENT) {
            LOG.debug("closing the connection of {}: no request within {} ms", host, limits.idleTimeoutMillis());
            context.close();
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext sameContext) {
        submitGathered();
        pending.clear();
        if (waiting != null) {
            waiting.close();
        }
        if (!answers.isEmpty()) {
            // Releases the responses that a failed write has left in the queue.
            writeAnswers();
        }
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext sameContext, Throwable failure) {
        // If the heap is full, the steps below may fail too, and no further request may be admitted.
        closing = true;
        try {
            if (failure instanceof MalformedFrameException) {
                refusals.warn(
                        host,
                        "MALFORMED",
                        "closed a client connection of " + host + ": it sent " + failure.getMessage());
            } else if (!(failure instanceof IOException)) {
                refusals.warn(host, "FAILED", "closed a client connection of " + host + ": " + failure);
            }
        } finally {
            context.close();
        }
    }
}
