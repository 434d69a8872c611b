package io.balsa.bench.users;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What an application does over and over, and the other products that can do it. */
enum Work {
    REPLICATE_DURABLY("replicate, fsync", "jgroups-raft", Work.BARE),
    REPLICATE_IN_MEMORY("replicate, in memory", "jgroups-raft"),
    PUT("put", "redis", Work.THREE_REDIS, "etcd"),
    LOCK("lock and release", "redis", Work.THREE_REDIS, "etcd"),
    READ("strong read", "etcd");

    static final String BALSA = "balsa";
    /** Balsa with the classes of an earlier jar. */
    static final String BEFORE = "before";

    /** Balsa, which is told that the continuations are quick. */
    static final String QUICK = "quick";

    /** Balsa with encrypted data directories. */
    static final String ENCRYPTED = "encrypted";

    /** Balsa with commands of 1 KB instead of 128 bytes. */
    static final String LARGE = "1 KB";

    /** A {@link BareGroup}. */
    static final String BARE = "bare";

    /** A {@link BareGroup} with commands of 1 KB. */
    static final String BARE_LARGE = BARE + " " + LARGE;

    /** A Redis server with two {@link RedisReplicas}. */
    static final String THREE_REDIS = "three redis";

    private final String label;
    // It can't be changed.
    @SuppressWarnings("ImmutableEnumChecker")
    private final List<String> peers;

    Work(String label, String... peers) {
        this.label = label;
        this.peers = List.of(peers);
    }

    /** As it is shown, and matched by {@code --only}. */
    String label() {
        return label;
    }

    /** Whether a group in the JVM of the trial does it, and not servers. */
    boolean replicates() {
        return this == REPLICATE_DURABLY || this == REPLICATE_IN_MEMORY;
    }

    /** All that do it, in the order of their trials. Products that are compared most are neighbours. */
    List<String> products() {
        List<String> products = new ArrayList<>();
        if (this == REPLICATE_DURABLY) {
            products.addAll(List.of(LARGE, ENCRYPTED));
        }
        products.addAll(List.of(BEFORE, BALSA));
        products.addAll(peers);
        if (this == REPLICATE_DURABLY) {
            products.add(BARE_LARGE);
        }
        if (replicates()) {
            products.add(QUICK);
        }
        return products;
    }

    /** The products by whose rates that of a product is divided. */
    List<String> yardsticksOf(String product) {
        return switch (product) {
            case BALSA -> Stream.concat(Stream.of(BEFORE), peers.stream()).toList();
            case BEFORE, QUICK -> peers;
            case ENCRYPTED -> List.of(BALSA);
            case LARGE -> List.of(BALSA, BARE_LARGE);
            case BARE_LARGE -> List.of(BARE);
            case BARE, THREE_REDIS -> List.of(peers.get(0));
            default -> List.of();
        };
    }
}
