package io.balsa.raft.internal.client.engine;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.port.RaftService;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** The servers that a client knows, the connections to them, and the one that it believes to be the leader. Owned by the loop. */
public final class Endpoints {
    private static final Log LOG = Log.of(Endpoints.class);
    /**
     * The maximum number of servers that are known only from hints. A server that sends false hints must not make the client
     * connect to any number of addresses.
     */
    private static final int MAX_HINTED = 16;
    /** The maximum number of servers that are known from hints and have proved to lead. */
    private static final int MAX_LEARNED = 8;

    private static final long RETRY_SILENT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final List<String> known;
    private final Supplier<List<String>> found;
    private final Function<String, RaftService> connector;
    private final Map<String, RaftService> given;
    private final String preferred;
    private final int offset;
    private final Map<String, RaftService> connected = new LinkedHashMap<>();
    /**
     * Servers that have led and are not among the {@link #known} ones, the newest first. They were added after this client
     * was created.
     */
    private List<String> learned = List.of();

    /** See {@link LearnedMembers#usable}. */
    private List<String> members = List.of();

    /** See {@link MemberPoller.Servers#shared}. */
    private Supplier<List<String>> shared = List::of;

    /** See {@link LearnedMembers#retired}. They are tried last, since each could add a timeout to every failover. */
    private List<String> retired = List.of();

    /** Servers that did not answer in time, with the time from which one call tries them in their usual place again. */
    private final Map<String, Long> silent = new HashMap<>();

    /** Addresses from hints at which the leader has not been found. They may belong to another cluster. */
    private final Set<String> unverified = new HashSet<>();

    /** The servers to which {@link StandbyLinks} has no open connection. Each could cost a call a timeout. */
    private final Set<String> unconnected = new HashSet<>();
    /** The servers to which it has one. A client without standby connections has nothing in either set. */
    private final Set<String> loggedIn = new HashSet<>();

    private boolean closed;
    /** Read by any thread. */
    private volatile String leader;
    /** The last server that served a request for a part; null before the first. */
    private String lastForParts;
    /** Changes with every response of the leader. */
    private long leaderAnswers;

    /**
     * @param known the addresses of the first servers, at least one
     * @param found the servers that others have found since, best first
     * @param given the services of some of these addresses; not closed by this object
     * @param connector creates the service for any other address; must not block
     * @param preferred the server to try first for reads that need no leader; null for any
     * @param offset the position in {@code known} where this client begins; different for each client, so that they spread
     *     over the servers
     */
    public Endpoints(
            Set<String> known,
            Supplier<List<String>> found,
            Map<String, RaftService> given,
            Function<String, RaftService> connector,
            String preferred,
            int offset) {
        this.known = List.copyOf(known);
        this.found = found;
        this.given = Map.copyOf(given);
        this.connector = connector;
        this.preferred = preferred;
        this.offset = offset;
    }

    Optional<String> leader() {
        return Optional.ofNullable(leader);
    }

    List<String> configured() {
        return known;
    }

    void setMembers(List<String> newMembers, List<String> newRetired) {
        members = newMembers;
        retired = newRetired;
    }

    void setShared(Supplier<List<String>> newShared) {
        shared = newShared;
    }

    /** A copy. */
    Set<String> connectedAddresses() {
        return new LinkedHashSet<>(connected.keySet());
    }

    /** Disconnects from a server. Calls can still use it if it is configured or a member. */
    void forget(String address) {
        notLeader(address);
        learned = learned.stream().filter(other -> !other.equals(address)).toList();
        silent.remove(address);
        unverified.remove(address);
        forgetStandby(address);
        close(connected.remove(address));
    }

    /** Notes whether a connection to a server is open. The search for a leader begins with those that have one. */
    void setConnected(String address, boolean isConnected) {
        if (isConnected) {
            unconnected.remove(address);
            loggedIn.add(address);
        } else {
            unconnected.add(address);
            loggedIn.remove(address);
        }
    }

    /** Notes that {@link StandbyLinks} no longer observes a server. */
    void forgetStandby(String address) {
        unconnected.remove(address);
        loggedIn.remove(address);
    }

    /** Whether a request to a server would first have to connect, although the client has other connections. */
    boolean isDisconnectedFrom(String address) {
        return unconnected.contains(address) && !loggedIn.isEmpty();
    }

    /** Whether the client is logged in at a server, over a connection that shows no sign of trouble. */
    boolean hasStandbyAt(String address) {
        RaftService service = connected.get(address);
        return service != null
                && loggedIn.contains(address)
                && !silent.containsKey(address)
                && service.linkStatus().problem().isEmpty();
    }

    /** Notes any response of a server. */
    void heard(String address) {
        if (address.equals(leader)) {
            leaderAnswers++;
        }
    }

    /** A number that changes when the leader has responded. */
    long leaderAnswers() {
        return leaderAnswers;
    }

    /** All other servers that this client knows or has connected to. */
    List<String> others(String address) {
        return all().stream().filter(other -> !other.equals(address)).toList();
    }

    /** The servers that this client knows or has connected to. */
    List<String> all() {
        Set<String> all = new LinkedHashSet<>(known);
        all.addAll(connected.keySet());
        all.removeAll(unverified);
        all.addAll(members);
        all.removeAll(retired);
        return List.copyOf(all);
    }

    /** Whether a service is still the one for its address. */
    boolean isServiceOf(String address, RaftService service) {
        return service.equals(given.getOrDefault(address, connected.get(address)));
    }

    /** Notes the address of a server that leads, or is said to lead. */
    void leader(String address) {
        if (!address.equals(leader)) {
            unverified.remove(address);
            leader = address;
        }
    }

    /** Keeps an address from a hint out of {@link #others} until it is the {@linkplain #leader(String) leader's}. */
    void distrust(String address) {
        if (!known.contains(address) && !learned.contains(address) && !address.equals(leader)) {
            unverified.add(address);
        }
    }

    /** Whether all servers are reached over connections. The client of an embedded node is a member, and needs no forwarding. */
    boolean areAllRemote() {
        return given.isEmpty();
    }

    /**
     * Notes that a server has responded as the leader. From now on the client tries it like the known ones, which may all
     * have been replaced.
     */
    void provedLeader(String address) {
        leader(address);
        if (!known.contains(address) && !given.containsKey(address) && !learned.contains(address)) {
            learn(address);
        }
    }

    private void learn(String address) {
        List<String> more = new ArrayList<>(learned);
        more.add(0, address);
        if (more.size() > MAX_LEARNED) {
            close(connected.remove(more.remove(MAX_LEARNED)));
        }
        learned = List.copyOf(more);
    }

    /** Notes a server that may be the leader. It is tried first until the leader is known. */
    void perhapsLeader(String address) {
        if (leader == null) {
            leader = address;
        }
    }

    /** Notes that a server is not the leader. */
    void notLeader(String address) {
        if (address.equals(leader)) {
            leader = null;
        }
    }

    /** Notes that a server did not answer in time. Reads that need no leader try it last, until it answers. */
    void silent(String address, long nowNanos) {
        silent.put(address, nowNanos + RETRY_SILENT_NANOS);
    }

    /** Notes that a server has answered. */
    void answered(String address) {
        if (!silent.isEmpty()) {
            silent.remove(address);
        }
    }

    /**
     * The servers to try for a read that needs no leader, best first. Now and then one call gets a silent server in its usual
     * place, since the others would never find out that it answers again.
     */
    List<String> candidatesForAnyRead(long nowNanos) {
        List<String> candidates = candidates(false);
        if (silent.isEmpty()) {
            return candidates;
        }
        List<String> last = new ArrayList<>();
        for (String address : candidates) {
            Long retryNanos = silent.get(address);
            if (retryNanos != null && nowNanos - retryNanos >= 0) {
                silent(address, nowNanos);
            } else if (retryNanos != null) {
                last.add(address);
            }
        }
        candidates.removeAll(last);
        candidates.addAll(last);
        return candidates;
    }

    /** The servers to try for a part beside Raft: the last one that served, the known ones, and the other members. */
    List<String> candidatesForParts() {
        List<String> candidates = new ArrayList<>(known);
        Collections.rotate(candidates, -Math.max(0, candidates.indexOf(lastForParts)));
        candidates.addAll(members);
        if (candidates.remove(lastForParts)) {
            candidates.add(0, lastForParts);
        }
        return withRetiredLast(candidates, lastForParts);
    }

    void servedPart(String address) {
        lastForParts = address;
    }

    /** The known servers in whose place calls use learned ones. No call would notice their return. */
    List<String> bypassed() {
        return isLearnedUsedForParts() ? known : retired;
    }

    /** Notes that a probe has reached a member. Requests for parts return to a known server, which is often the nearest. */
    void reached(String address) {
        if (isLearnedUsedForParts() && known.contains(address)) {
            lastForParts = address;
        }
    }

    private boolean isLearnedUsedForParts() {
        return lastForParts != null && !known.contains(lastForParts);
    }

    /** Whether the client may follow a hint to this address. */
    boolean mayConnectTo(String address) {
        return !address.isEmpty()
                && (given.containsKey(address)
                        || known.contains(address)
                        || members.contains(address)
                        || connected.containsKey(address)
                        || connected.size()
                                < known.size()
                                        + learned.size()
                                        + found.get().size()
                                        + shared.get().size()
                                        + MAX_HINTED);
    }

    /** The servers to try, best first. */
    List<String> candidates(boolean needsLeader) {
        List<String> candidates = new ArrayList<>(known.size() + 1);
        String first = needsLeader ? leader : preferred;
        if (first != null) {
            candidates.add(first);
        }
        for (int i = 0; i < known.size(); i++) {
            String address = known.get(Math.floorMod(offset + i, known.size()));
            if (!address.equals(first)) {
                candidates.add(address);
            }
        }
        for (String address : learned) {
            if (!address.equals(first)) {
                candidates.add(address);
            }
        }
        for (String address : members) {
            if (!candidates.contains(address)) {
                candidates.add(address);
            }
        }
        // Any server leads to the leader, and each retired one may cost a timeout. Other reads stay spread over the
        // known ones.
        int position = needsLeader ? candidates.indexOf(first) + 1 : candidates.size();
        for (String address : found.get()) {
            if (!candidates.contains(address)) {
                candidates.add(position++, address);
            }
        }
        for (String address : shared.get()) {
            if (!candidates.contains(address)) {
                candidates.add(address);
            }
        }
        if (needsLeader && !unconnected.isEmpty()) {
            candidates.sort(Comparator.comparing(address -> !address.equals(first) && unconnected.contains(address)));
        }
        return withRetiredLast(candidates, first);
    }

    private List<String> withRetiredLast(List<String> candidates, String first) {
        for (String address : retired) {
            if (!address.equals(first) && candidates.remove(address)) {
                candidates.add(address);
            }
        }
        return candidates;
    }

    /** The service for an address. Throws the exceptions of the connector. */
    RaftService service(String address) {
        RaftService service = given.get(address);
        if (service != null) {
            return service;
        }
        if (closed) {
            throw new IllegalStateException("the client was closed");
        }
        return connected.computeIfAbsent(address, connector);
    }

    /** A further service for an address, which the caller closes. Throws the exceptions of the connector. */
    RaftService newService(String address) {
        return connector.apply(address);
    }

    /** Forgets all connections. Returns the task that closes them, which may block. */
    Runnable close() {
        closed = true;
        List<RaftService> services = List.copyOf(connected.values());
        Runnable closing = () -> services.forEach(Endpoints::close);
        connected.clear();
        return closing;
    }

    static void close(RaftService service) {
        if (service instanceof AutoCloseable closeable) {
            try {
                closeable.close();
            } catch (Exception failure) {
                LOG.warn("closing a connection failed", failure);
            }
        }
    }
}
