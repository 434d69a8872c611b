package io.balsa.raft.internal.network.server;

import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.port.ClientResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** Passes requests to a group that may start and stop at any time. Thread-safe. */
final class GroupService implements RaftService {
    private final Supplier<RaftService> present;
    private final ClientResponse notStarted;

    /**
     * @param present the service of the group; null while it is not started
     * @param notStarted the answer to requests meanwhile
     */
    GroupService(Supplier<RaftService> present, ClientResponse notStarted) {
        this.present = present;
        this.notStarted = notStarted;
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        RaftService service = present.get();
        return service == null ? CompletableFuture.completedFuture(notStarted) : service.submit(request);
    }

    @Override
    public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
        RaftService service = present.get();
        return service == null
                ? RaftService.super.submitAll(commands, responses)
                : service.submitAll(commands, responses);
    }

    @Override
    public CompletableFuture<RaftService> forClient(ClientIdentity client) {
        return CompletableFuture.completedFuture(new OfClient(client));
    }

    /** The requests of one client. A group that has started again gives it another service. */
    private final class OfClient implements RaftService {
        private record Own(RaftService group, CompletableFuture<RaftService> service) {}

        private final ClientIdentity client;
        private volatile Own last;

        OfClient(ClientIdentity client) {
            this.client = client;
        }

        @Override
        // Another object is another start of the group.
        @SuppressWarnings("ReferenceEquality")
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            RaftService group = present.get();
            if (group == null) {
                return CompletableFuture.completedFuture(notStarted);
            }
            Own own = last;
            if (own == null || own.group() != group) {
                own = new Own(group, group.forClient(client));
                last = own;
            }
            CompletableFuture<RaftService> service = own.service();
            return service.isDone() && !service.isCompletedExceptionally()
                    ? service.join().submit(request)
                    : service.thenCompose(found -> found.submit(request));
        }

        @Override
        public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
            Own own = last;
            boolean isKnown = own != null
                    && own.group() == present.get()
                    && own.service().isDone()
                    && !own.service().isCompletedExceptionally();
            return isKnown
                    ? own.service().join().submitAll(commands, responses)
                    : RaftService.super.submitAll(commands, responses);
        }
    }
}
