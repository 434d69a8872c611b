package io.balsa.cap.internal.client;

import com.google.protobuf.ByteString;
import io.balsa.cap.internal.proto.CapRequest;
import io.balsa.cap.internal.proto.CapRequest.Kind;
import io.balsa.cap.map.registry.RegistryOptions;
import io.balsa.discovery.Capability;
import io.balsa.discovery.InstanceList;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.backend.DescribedRegistry;
import io.balsa.discovery.backend.InstanceJson;
import io.balsa.discovery.backend.RegistryListener;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** The services of {@code ServedData} for a client in another process. */
final class CapClientRegistry extends DescribedRegistry {
    private static final long POLL_MILLIS = 1_000;
    private static final Backoff BACKOFF = Backoff.ofMillis(POLL_MILLIS, 10_000);

    private final CapRequester client;
    private final Duration ttl;
    /** Distinguishes the heartbeats of this client from those of others. */
    private final long id = ThreadLocalRandom.current().nextLong();

    CapClientRegistry(CapRequester client, Duration requestTimeout, Duration ttl) {
        super(
                "available",
                Set.of(Capability.WIDE_WATCH),
                requestTimeout,
                Optional.of(RegistryOptions.heartbeat(RegistryOptions.DEFAULT.ttl(), ttl)));
        this.client = client;
        this.ttl = ttl;
    }

    private CompletableFuture<Boolean> ask(Kind kind, ServiceInstance instance) {
        return client.ask(CapRequester.request(kind, instance.name())
                        .setKey(instance.id())
                        .setValue(ByteString.copyFromUtf8(InstanceJson.write(instance)))
                        .setClient(id)
                        .setTtlMillis(ttl.toMillis()))
                .thenApply(answer -> answer.getFound());
    }

    @Override
    public CompletableFuture<Void> register(ServiceInstance instance) {
        return ask(Kind.REGISTER, instance).thenApply(registered -> null);
    }

    @Override
    public CompletableFuture<Boolean> renew(ServiceInstance instance) {
        return ask(Kind.RENEW, instance);
    }

    @Override
    public CompletableFuture<Boolean> release(ServiceInstance instance) {
        return ask(Kind.RELEASE, instance);
    }

    @Override
    public CompletableFuture<Boolean> deregister(String service, String instance) {
        return client.ask(CapRequester.request(Kind.DEREGISTER, service)
                        .setKey(instance)
                        .setClient(id))
                .thenApply(answer -> answer.getFound());
    }

    @Override
    public CompletableFuture<InstanceList> list(ServiceSelection selection, ReadConsistency consistency) {
        if (consistency == ReadConsistency.LINEARIZABLE || consistency == ReadConsistency.LEASE) {
            return CompletableFuture.failedFuture(
                    new NotAppliedException(
                            "a registry that goes on without a quorum has no linearizable reads; use one that is kept by Raft"));
        }
        List<ServiceInstance> instances = new ArrayList<>();
        CapRequest.Builder request = CapRequester.request(Kind.LIST_INSTANCES, selection.text())
                .setIsPrefix(selection.kind() == ServiceSelection.Kind.PREFIX);
        return client.list(
                        request,
                        entry -> instances.add(
                                InstanceJson.read(entry.getValues(0).toStringUtf8())))
                .thenApply(last -> InstanceList.of(instances, last.getIndex()));
    }

    @Override
    public Registration watch(ServiceSelection selection, RegistryListener listener) {
        Poll poll = new Poll(selection, listener);
        poll.ask();
        return poll;
    }

    @Override
    public void close() {}

    /** Asks for the instances each second, and tells a listener of differences. There is one request at a time. */
    private final class Poll implements Registration {
        private final ServiceSelection selection;
        private final RegistryListener listener;
        private volatile boolean isClosed;
        /** Null before the first answer. */
        private Set<ServiceInstance> last;
        /** Each node has numbers of its own, but those of a watch must grow. */
        private long index;

        private int failures;

        Poll(ServiceSelection selection, RegistryListener listener) {
            this.selection = selection;
            this.listener = listener;
        }

        // The next request begins when this one has ended.
        @SuppressWarnings("FutureReturnValueIgnored")
        void ask() {
            long began = System.nanoTime();
            list(selection, ReadConsistency.LOCAL).whenComplete((list, failure) -> {
                if (isClosed) {
                    return;
                }
                if (failure == null) {
                    failures = 0;
                    tell(list, Duration.ofNanos(System.nanoTime() - began));
                } else {
                    failures++;
                    listener.failed(cause(failure));
                }
                ApplicationThreads.schedule(Duration.ofMillis(pauseMillis()), this::askAgain);
            });
        }

        private void askAgain() {
            if (!isClosed) {
                ask();
            }
        }

        private void tell(InstanceList list, Duration ago) {
            Set<ServiceInstance> now = new HashSet<>(list.instances());
            if (now.equals(last)) {
                listener.unchanged(ago);
                return;
            }
            index = Math.max(index + 1, list.index());
            InstanceList numbered = InstanceList.of(list.instances(), index);
            if (last == null) {
                listener.listed(numbered);
            } else {
                listener.followed(numbered);
            }
            last = now;
        }

        private long pauseMillis() {
            return failures == 0 ? POLL_MILLIS : TimeUnit.NANOSECONDS.toMillis(BACKOFF.jitteredNanos(failures));
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }

    private static RequestException cause(Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        return cause instanceof RequestException request
                ? request
                : new NotAppliedException("a node sent an answer that can't be read: " + cause);
    }
}
