package io.balsa.discovery;

import io.balsa.discovery.ServiceUpdate.Changed;
import io.balsa.discovery.ServiceUpdate.Kind;
import io.balsa.discovery.backend.RegistryBackend;
import io.balsa.discovery.backend.RegistryListener;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A registry in memory for services of one name. A test can stop it, delete its data, end its watches, or delay its answers. */
public final class FakeRegistry implements RegistryBackend {
    private final Duration heartbeat;
    private final Duration requestTimeout;
    private final Map<String, ServiceInstance> instances = new TreeMap<>();
    private final List<RegistryListener> listeners = new ArrayList<>();
    private final List<String> requests = new ArrayList<>();
    private final List<Runnable> heldBack = new ArrayList<>();
    private long index;
    private RequestException trouble;
    private boolean holdsBack;
    /** Whether watches hear nothing, and are answered by {@link #relist}. */
    private boolean isSilent;
    /** Why it takes no watch; null if it does. */
    private RequestException refusal;

    /** @param heartbeat null for none */
    FakeRegistry(Duration heartbeat) {
        this(heartbeat, Duration.ofSeconds(1));
    }

    public FakeRegistry(Duration heartbeat, Duration requestTimeout) {
        this.heartbeat = heartbeat;
        this.requestTimeout = requestTimeout;
    }

    /** Fails each request so from now on; null for none. */
    synchronized void fail(RequestException failure) {
        trouble = failure;
    }

    /** Keeps requests until {@link #release}. */
    synchronized void holdBack() {
        holdsBack = true;
    }

    void release() {
        List<Runnable> released;
        synchronized (this) {
            holdsBack = false;
            released = List.copyOf(heldBack);
            heldBack.clear();
        }
        released.forEach(Runnable::run);
    }

    /** Loses all instances, as after a long outage. */
    synchronized void forget() {
        List.copyOf(instances.values()).forEach(this::removed);
    }

    /** Stores an instance without a request. */
    synchronized void put(ServiceInstance instance) {
        instances.put(instance.id(), instance);
    }

    synchronized List<ServiceInstance> instances() {
        return List.copyOf(instances.values());
    }

    /** The requests in their order: {@code register i1}. */
    synchronized List<String> requests() {
        return List.copyOf(requests);
    }

    synchronized int watches() {
        return listeners.size();
    }

    /** Tells watches nothing until {@link #relist}. */
    public synchronized void beSilent() {
        isSilent = true;
    }

    /** Ends all watches, and each new one; null to take watches again. */
    public void refuseWatches(RequestException reason) {
        List<RegistryListener> ended;
        synchronized (this) {
            refusal = reason;
            ended = reason == null ? List.of() : List.copyOf(listeners);
            listeners.removeAll(ended);
        }
        ended.forEach(listener -> listener.ended(reason));
    }

    /** Lists again for all watches, as a registry that has lost its history. */
    public synchronized void relist() {
        isSilent = false;
        listeners.forEach(listener -> listener.listed(list()));
    }

    private InstanceList list() {
        return InstanceList.of(instances(), index);
    }

    private <T> CompletableFuture<T> answer(String request, Supplier<T> work) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        Runnable task = () -> {
            RequestException failure;
            synchronized (this) {
                requests.add(request);
                failure = trouble;
            }
            if (failure == null) {
                answer.complete(work.get());
            } else {
                answer.completeExceptionally(failure);
            }
        };
        synchronized (this) {
            if (holdsBack) {
                heldBack.add(task);
                return answer;
            }
        }
        task.run();
        return answer;
    }

    @Override
    public String name() {
        return "fake";
    }

    @Override
    public Set<Capability> capabilities() {
        return Set.of();
    }

    @Override
    public Duration requestTimeout() {
        return requestTimeout;
    }

    @Override
    public Optional<Duration> heartbeat() {
        return Optional.ofNullable(heartbeat);
    }

    @Override
    public CompletableFuture<Void> register(ServiceInstance instance) {
        return answer("register " + instance.id(), () -> {
            synchronized (this) {
                ServiceInstance before = instances.put(instance.id(), instance);
                index++;
                tell(new Changed(before == null ? Kind.ADDED : Kind.UPDATED, instance, index));
                return null;
            }
        });
    }

    private void removed(ServiceInstance instance) {
        instances.remove(instance.id());
        index++;
        tell(new Changed(Kind.REMOVED, instance, index));
    }

    private void tell(Changed change) {
        if (!isSilent) {
            listeners.forEach(listener -> listener.changed(change));
        }
    }

    @Override
    public synchronized CompletableFuture<Boolean> renew(ServiceInstance instance) {
        return answer("renew " + instance.id(), () -> instances.containsKey(instance.id()));
    }

    @Override
    public CompletableFuture<Boolean> deregister(String service, String id) {
        return answer("deregister " + id, () -> {
            synchronized (this) {
                ServiceInstance present = instances.get(id);
                if (present != null) {
                    removed(present);
                }
                return present != null;
            }
        });
    }

    /** Keeps an instance with another address, as that of another process. */
    @Override
    public CompletableFuture<Boolean> release(ServiceInstance own) {
        return instances().stream()
                        .anyMatch(each ->
                                each.id().equals(own.id()) && !each.address().equals(own.address()))
                ? CompletableFuture.completedFuture(false)
                : deregister(own.name(), own.id());
    }

    @Override
    public CompletableFuture<InstanceList> list(ServiceSelection selection, ReadConsistency consistency) {
        return answer("list", this::list);
    }

    @Override
    public synchronized Registration watch(ServiceSelection selection, RegistryListener listener) {
        if (refusal != null) {
            RequestException reason = refusal;
            var unused = CompletableFuture.runAsync(() -> listener.ended(reason));
            return () -> {};
        }
        if (trouble instanceof NotAppliedException) {
            listener.failed(trouble);
        } else if (!isSilent) {
            listener.listed(list());
        }
        listeners.add(listener);
        return () -> {
            synchronized (this) {
                listeners.remove(listener);
            }
        };
    }

    @Override
    public void close() {}
}
