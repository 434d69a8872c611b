package io.balsa.statemachine.internal.client;

import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Holders;
import io.balsa.statemachine.internal.client.features.ClusterUsers;
import io.balsa.statemachine.internal.client.features.DetachedLeases;
import io.balsa.statemachine.internal.client.features.LockPages;
import io.balsa.statemachine.internal.client.parked.KeyWatchLoop;
import io.balsa.statemachine.internal.client.reads.ServiceParts;
import io.balsa.statemachine.session.Counters;
import io.balsa.statemachine.session.KeyListener;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.KeyWatch;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.LockListener;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.LockWatch;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceList;
import io.balsa.statemachine.session.ServiceListener;
import io.balsa.statemachine.session.ServicePage;
import io.balsa.statemachine.session.ServiceWatch;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import io.balsa.statemachine.transaction.Participant;
import io.balsa.statemachine.transaction.Transaction;
import io.balsa.statemachine.transaction.TransactionView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A {@link StateClient} over a {@link ClientSession} that has no session at the cluster until a command needs one. */
public final class SessionlessClient implements StateClient {
    private final ClientSession session;
    private final DetachedLeases leases;

    /** @param session made by {@link ClientSession#onDemand} */
    public SessionlessClient(ClientSession session) {
        this(session, session.detachedLeases());
    }

    private SessionlessClient(ClientSession session, DetachedLeases leases) {
        this.session = session;
        this.leases = leases;
    }

    @Override
    public StateClient shownAs(String clientName) {
        return new SessionlessClient(session, leases.shownAs(clientName));
    }

    @Override
    public KeyValues keyValues() {
        return session.keyValues();
    }

    @Override
    public Counters counters() {
        return session.counters();
    }

    @Override
    public Counters latches() {
        return session.latches();
    }

    @Override
    public Participant participant() {
        return session.participant();
    }

    @Override
    public Transaction transaction() {
        return session.transaction();
    }

    @Override
    public <T> T transact(Function<TransactionView, T> function) {
        return session.transact(function);
    }

    @Override
    public <T> CompletableFuture<T> transactAsync(Function<TransactionView, CompletableFuture<T>> function) {
        return session.transactAsync(function);
    }

    @Override
    public Users users() {
        return new ClusterUsers(session.engine());
    }

    @Override
    public LockInfo lock(String name) {
        return session.locks().show(name);
    }

    @Override
    public CompletableFuture<LockInfo> lockAsync(String name) {
        return session.locks().showAsync(name);
    }

    @Override
    public List<LockInfo> locks(String prefix) {
        return session.locks().list(prefix);
    }

    @Override
    public List<LockInfo> locks(String prefix, int most) {
        return session.locks().list(prefix, most);
    }

    @Override
    public CompletableFuture<List<LockInfo>> lockPageAsync(
            String prefix, String after, int limit, boolean onlyWithWaiters) {
        return session.engine().deliver(LockPages.read(session.engine(), prefix, after, limit, onlyWithWaiters));
    }

    @Override
    public CompletableFuture<List<LockInfo>> locksAsync(String prefix) {
        return session.locks().listAsync(prefix);
    }

    @Override
    public LockWatch watchLock(String name, LockListener listener) {
        return session.locks().watch(name, listener);
    }

    @Override
    public KeyWatch watchKey(String key, KeyListener listener) {
        return KeyWatchLoop.start(session.engine(), key, listener);
    }

    @Override
    public CompletableFuture<Optional<LockGrant>> acquireLockAsync(LockRequest request, Optional<String> attempt) {
        return leases.acquire(request, attempt);
    }

    @Override
    public CompletableFuture<Optional<LockGrant>> renewLockAsync(LockId id) {
        return session.engine().deliver(leases.renew(id));
    }

    @Override
    public CompletableFuture<Boolean> releaseLockAsync(LockId id) {
        return Holders.isDetached(id)
                ? session.engine().deliver(leases.release(id))
                : session.locks().releaseAsync(id);
    }

    @Override
    public CompletableFuture<Long> registerServiceAsync(ServiceInstance instance, Duration ttl) {
        return session.engine().deliver(leases.register(instance, ttl));
    }

    @Override
    public ServiceList services(String name, ReadConsistency consistency) {
        return session.services().discover(name, consistency);
    }

    @Override
    public CompletableFuture<ServiceList> servicesAsync(String name, ReadConsistency consistency) {
        return session.services().discoverAsync(name, consistency);
    }

    @Override
    public CompletableFuture<ServicePage> servicePageAsync(
            String name, Optional<ServiceInstance> after, int limit, ReadConsistency consistency) {
        return session.engine().deliver(ServiceParts.page(session.engine(), name, after, limit, consistency));
    }

    @Override
    public CompletableFuture<ServicePage> unhealthyServicePageAsync(
            String name, Optional<ServiceInstance> after, int limit, ReadConsistency consistency) {
        return session.engine().deliver(ServiceParts.unhealthyPage(session.engine(), name, after, limit, consistency));
    }

    @Override
    public ServiceWatch watchServices(String name, ServiceListener listener) {
        return session.services().watch(name, listener);
    }

    @Override
    public ServiceWatch watchServicesFrom(String name, long afterIndex, ServiceListener listener) {
        return session.services().watchFrom(name, afterIndex, listener);
    }

    @Override
    public boolean deregisterService(String name, String id) {
        return session.services().deregister(name, id);
    }

    @Override
    public CompletableFuture<Boolean> deregisterServiceAsync(String name, String id) {
        return session.services().deregisterAsync(name, id);
    }

    @Override
    public CompletableFuture<NodeStatus> statusAsync(String address) {
        return session.engine().deliver(session.engine().status(address));
    }

    @Override
    public long generation() {
        return session.engine().generation();
    }

    @Override
    public void close() {
        session.close();
    }
}
