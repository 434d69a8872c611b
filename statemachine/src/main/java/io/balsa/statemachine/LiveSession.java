package io.balsa.statemachine;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** An open session: its client, its deadline, and the locks, waits, services, arrivals and values that end with it. */
final class LiveSession extends Expiring {
    private long ttlMillis;
    private final ByteString nonce;
    private final String clientName;
    private String owner;
    private final DuplicateTable results;
    private long undoneThrough;

    private final Chain<Chain.Link> claims = new Chain<>();

    /** The registrations and values that end with the session. Null while empty, as in most sessions. A linked set has the same order on every server. */
    private Set<Object> belongings;

    private int valueCount;
    private boolean lingers;

    /**
     * @param owner the user that may use the session; empty if it was opened while the cluster had no users
     * @param resultBudget for the results of all sessions
     */
    LiveSession(long id, long ttlMillis, ByteString nonce, String clientName, String owner, ByteBudget resultBudget) {
        super(Kind.SESSION, id);
        this.ttlMillis = ttlMillis;
        this.nonce = nonce;
        this.clientName = clientName;
        this.owner = owner;
        results = new DuplicateTable(resultBudget);
    }

    long ttlMillis() {
        return ttlMillis;
    }

    void shortenTtl(long mostMillis) {
        ttlMillis = Math.min(ttlMillis, mostMillis);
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

    String clientName() {
        return clientName;
    }

    String owner() {
        return owner;
    }

    void setOwner(String newOwner) {
        owner = newOwner;
    }

    DuplicateTable results() {
        return results;
    }

    /** Transactions over several groups with numbers up to this one are undone, unless they are committed. */
    long undoneThrough() {
        return undoneThrough;
    }

    void undoThrough(long number) {
        undoneThrough = Math.max(undoneThrough, number);
    }

    /** The holders, waiters and arrivals that end with the session. */
    Chain<Chain.Link> claims() {
        return claims;
    }

    /** @param belonging a registration or value that ends with the session */
    void add(Object belonging) {
        if (belongings == null) {
            belongings = new LinkedHashSet<>(2);
        }
        if (belongings.add(belonging) && belonging instanceof EndingValue) {
            valueCount++;
        }
    }

    void remove(Object belonging) {
        if (belongings == null || !belongings.remove(belonging)) {
            return;
        }
        valueCount -= belonging instanceof EndingValue ? 1 : 0;
        belongings = belongings.isEmpty() ? null : belongings;
    }

    /** Whether nothing would end with the session. */
    boolean hasNothing() {
        return belongings == null && claims.isEmpty();
    }

    int valueCount() {
        return valueCount;
    }

    /** By key: a restored session has them in another order than they came. */
    List<EndingValue> values() {
        return all(belongings, EndingValue.class).stream()
                .sorted(Comparator.comparing(KeyValue::key, Arrays::compareUnsigned))
                .toList();
    }

    List<Holding> holdings() {
        return all(claims, Holding.class);
    }

    List<Waiter> waiters() {
        return all(claims, Waiter.class);
    }

    List<ServiceKey> services() {
        return all(belongings, ServiceKey.class);
    }

    List<Arrival> arrivals() {
        return all(claims, Arrival.class);
    }

    /** A copy, since ending them changes the original. */
    private static <T> List<T> all(Collection<?> among, Class<T> kind) {
        return among == null || among.isEmpty()
                ? List.of()
                : among.stream().filter(kind::isInstance).map(kind::cast).toList();
    }
}
