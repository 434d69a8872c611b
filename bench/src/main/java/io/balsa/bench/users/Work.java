package io.balsa.bench.users;

import java.util.List;

/** What an application does over and over. Within a JVM, works are measured in this order, so puts find the warmest servers. */
// Its lists can't be changed.
@SuppressWarnings("ImmutableEnumChecker")
enum Work {
    READ("strong read", Setup.SERVERS, List.of(1, 16, 256), Work.ETCD),
    LOCK("lock and release", Setup.SERVERS, List.of(1, 16, 256), Work.REDIS, Work.THREE_REDIS, Work.ETCD),
    LEASE("lease and release", Setup.SERVERS, List.of(16, 256), Work.REDIS),
    HANDOVER("handover of one lock, one session each", Setup.SERVERS, List.of(16)),
    PUT("put", Setup.SERVERS, List.of(1, 16, 256, 1024), Work.REDIS, Work.THREE_REDIS, Work.ETCD),
    SESSIONS("blocking put, one session each", Setup.SERVERS, List.of(64), Work.REDIS),
    MANY_KEYS("put, 100,000 keys", Setup.SERVERS, List.of(256), Work.REDIS),
    NEW_LEADER("put, new leader", Setup.SERVERS, List.of(256)),
    SECURED("put, TLS and users", Setup.SECURED_SERVERS, List.of(16, 256)),
    EMBEDDED_LEASE("lease and release, embedded node", Setup.EMBEDDED_NODES, List.of(16, 256), Work.REDIS),
    REPLICATE_DURABLY(
            "replicate, fsync",
            Setup.GROUP_ON_DISK,
            List.of(1, 16, 256),
            Work.JGROUPS,
            Work.QUICK,
            Work.ENCRYPTED,
            Work.LARGE,
            Work.BARE,
            Work.BARE_LARGE),
    REPLICATE_IN_MEMORY("replicate, in memory", Setup.GROUP_IN_MEMORY, List.of(1, 16, 256), Work.JGROUPS, Work.QUICK),
    REPLICATE_STORE("replicate, RocksDB", Setup.GROUP_OF_STORES, List.of(1, 16, 256), Work.SOFA_JRAFT, Work.RATIS),
    ONE_GROUP("1 busy group", Setup.HOSTS_OF_1, List.of(256, 4096), Work.SOFA_JRAFT),
    SOME_GROUPS("16 busy groups", Setup.HOSTS_OF_16, List.of(256, 4096), Work.SOFA_JRAFT),
    MANY_GROUPS("256 busy groups", Setup.HOSTS_OF_256, List.of(256, 4096), Work.SOFA_JRAFT);

    static final String BALSA = "balsa";
    /** Balsa with the classes of an earlier jar. */
    static final String BEFORE = "before";

    static final String REDIS = "redis";
    static final String ETCD = "etcd";
    static final String JGROUPS = "jgroups-raft";
    static final String SOFA_JRAFT = "sofa-jraft";
    static final String RATIS = "ratis";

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

    /** The products of a run without {@code --only}, in the order of their trials. */
    static final List<String> USUAL = List.of(BEFORE, BALSA, REDIS, ETCD, JGROUPS);

    /** Measured only if {@code --only} matches them. */
    static final List<String> OPTIONAL =
            List.of(THREE_REDIS, QUICK, ENCRYPTED, LARGE, BARE, BARE_LARGE, SOFA_JRAFT, RATIS);

    /** The load of the warm-up, and the highest at which other products with one group are measured. */
    static final int USUAL_IN_FLIGHT = 256;

    /** What a trial starts. All works of one setup share a JVM and its servers. */
    enum Setup {
        SERVERS,
        SECURED_SERVERS,
        EMBEDDED_NODES,
        GROUP_ON_DISK,
        GROUP_IN_MEMORY,
        GROUP_OF_STORES,
        HOSTS_OF_1,
        HOSTS_OF_16,
        HOSTS_OF_256;

        /** How many groups share three hosts; 0 in the other setups. */
        int shards() {
            return switch (this) {
                case HOSTS_OF_1 -> 1;
                case HOSTS_OF_16 -> 16;
                case HOSTS_OF_256 -> 256;
                default -> 0;
            };
        }

        /** Whether it is measured only if {@code --only} matches it, since its peers are. */
        boolean isOptional() {
            return this == GROUP_OF_STORES || shards() > 0;
        }

        /** Whether it replicates the state of an application, instead of serving locks and keys. */
        boolean isGroup() {
            return this == GROUP_ON_DISK || this == GROUP_IN_MEMORY || isOptional();
        }
    }

    private final String label;
    private final Setup setup;
    private final List<Integer> loads;
    private final List<String> peers;

    Work(String label, Setup setup, List<Integer> loads, String... peers) {
        this.label = label;
        this.setup = setup;
        this.loads = loads;
        this.peers = List.of(peers);
    }

    static boolean isBalsa(String product) {
        return product.equals(BALSA) || product.equals(BEFORE);
    }

    /** As it is shown, and matched by {@code --only}. */
    String label() {
        return label;
    }

    Setup setup() {
        return setup;
    }

    /** Empty if the product does not do this work. */
    List<Case> casesOf(String product) {
        return loads.stream()
                .filter(inFlight -> isBalsa(product)
                        || (peers.contains(product) && (inFlight <= USUAL_IN_FLIGHT || setup.shards() > 0)))
                .map(inFlight -> new Case(this, inFlight))
                .toList();
    }

    /** The work that gets this one's code compiled. */
    Work warmedUpBy() {
        return switch (this) {
            case SESSIONS, MANY_KEYS, NEW_LEADER -> PUT;
            case HANDOVER -> LEASE;
            default -> this;
        };
    }
}
