package io.balsa.statemachine.internal.state.sessions;

import com.google.protobuf.ByteString;
import io.balsa.raft.internal.state.sessions.ByteBudget;
import io.balsa.raft.internal.state.sessions.DuplicateTable;
import io.balsa.statemachine.internal.operation.ServiceDigest;
import io.balsa.statemachine.internal.operation.SessionCheck;
import io.balsa.statemachine.internal.state.collections.Chain;
import io.balsa.statemachine.internal.state.time.Expiring;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** An open session: its client, its deadline, and the locks, waits, services, arrivals and values that end with it. */
public final class LiveSession extends Expiring {
    private static final Comparator<EndingValue> BY_KEY = Comparator.comparing(KeyValue::key, Arrays::compareUnsigned);
    private static final Comparator<Arrival> BY_BARRIER = Comparator.<Arrival, String>comparing(
                    arrival -> arrival.barrier().name())
            .thenComparingLong(Arrival::holder);

    /** 0 while the session is ending, also in snapshots. */
    private long ttlMillis;

    private final ByteString nonce;
    private final int check;
    private final String clientName;
    private String owner;
    private final DuplicateTable results;
    private long undoneThrough;

    private final Chain<Expiring> claims = new Chain<>();

    // Null while empty, as in most sessions. They are sorted, since a restored server got their elements in another
    // order.
    private NavigableSet<EndingValue> values;
    private NavigableSet<ServiceKey> services;
    private NavigableSet<Arrival> arrivals;

    /** The {@link ServiceDigest} of {@link #services}. */
    private long serviceDigest;

    private boolean lingers;

    /**
     * @param owner the user that may use the session; empty if it was opened while the cluster had no users
     * @param resultBudget for the results of all sessions
     */
    LiveSession(long id, long ttlMillis, ByteString nonce, String clientName, String owner, ByteBudget resultBudget) {
        super(Kind.SESSION, id);
        this.ttlMillis = ttlMillis;
        this.nonce = nonce;
        this.check = SessionCheck.of(nonce);
        this.clientName = clientName;
        this.owner = owner;
        results = new DuplicateTable(resultBudget);
    }

    public long ttlMillis() {
        return ttlMillis;
    }

    /** The replicated time of its last command, since each one moves the deadline. */
    long lastCommandMillis() {
        return deadlineMillis() - ttlMillis;
    }

    void shortenTtl(long mostMillis) {
        ttlMillis = Math.min(ttlMillis, mostMillis);
    }

    /** Whether it has ended for its client, and {@code Expiry} has yet to end some of what it owns. */
    public boolean isEnding() {
        return ttlMillis == 0;
    }

    void beginToEnd() {
        ttlMillis = 0;
    }

    /** Whether it only waits for late copies of its commands. This is not in snapshots, since its deadline stays the same. */
    boolean lingers() {
        return lingers;
    }

    void lingers(boolean newLingers) {
        lingers = newLingers;
    }

    /** The nonce of the client, and the owner that opened the session. */
    ByteString nonce() {
        return nonce;
    }

    /** Whether a command with this {@link SessionCheck} is meant for this session. */
    public boolean passes(int sessionCheck) {
        return sessionCheck == 0 || sessionCheck == check;
    }

    public String clientName() {
        return clientName;
    }

    public String owner() {
        return owner;
    }

    void setOwner(String newOwner) {
        owner = newOwner;
    }

    public DuplicateTable results() {
        return results;
    }

    /** Transactions over several groups with numbers up to this one are undone, unless they are committed. */
    public long undoneThrough() {
        return undoneThrough;
    }

    public void undoThrough(long number) {
        undoneThrough = Math.max(undoneThrough, number);
    }

    /** The holders and waiters that end with the session, in the order of {@link Expiring#sinceIndex}. */
    public Chain<Expiring> claims() {
        return claims;
    }

    public void add(EndingValue value) {
        values = with(values, value, BY_KEY);
    }

    public void add(ServiceKey service) {
        services = with(services, service, Comparator.naturalOrder());
        serviceDigest += ServiceDigest.of(service.name(), service.id());
    }

    public void add(Arrival arrival) {
        arrivals = with(arrivals, arrival, BY_BARRIER);
    }

    public void remove(EndingValue value) {
        values = without(values, value);
    }

    public void remove(ServiceKey service) {
        services = without(services, service);
        serviceDigest -= ServiceDigest.of(service.name(), service.id());
    }

    public void remove(Arrival arrival) {
        arrivals = without(arrivals, arrival);
    }

    /** Whether nothing would end with the session. */
    public boolean hasNothing() {
        return values == null && services == null && arrivals == null && claims.isEmpty();
    }

    public int valueCount() {
        return values == null ? 0 : values.size();
    }

    /** By key; a copy. */
    public List<EndingValue> values() {
        return values == null ? List.of() : List.copyOf(values);
    }

    public List<Holding> holdings() {
        return claimsOf(Holding.class);
    }

    public List<Waiter> waiters() {
        return claimsOf(Waiter.class);
    }

    /** By name and id; for reading only. */
    public NavigableSet<ServiceKey> services() {
        return services == null ? Collections.emptyNavigableSet() : services;
    }

    long serviceDigest() {
        return serviceDigest;
    }

    /** By barrier and holder; for reading only. */
    public NavigableSet<Arrival> arrivals() {
        return arrivals == null ? Collections.emptyNavigableSet() : arrivals;
    }

    private <T> List<T> claimsOf(Class<T> kind) {
        return claims.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private static <T> NavigableSet<T> with(NavigableSet<T> set, T element, Comparator<? super T> order) {
        NavigableSet<T> result = set == null ? new TreeSet<>(order) : set;
        result.add(element);
        return result;
    }

    private static <T> NavigableSet<T> without(NavigableSet<T> set, T element) {
        return set == null || (set.remove(element) && set.isEmpty()) ? null : set;
    }
}
