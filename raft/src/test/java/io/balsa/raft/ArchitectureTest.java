package io.balsa.raft;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.conditions.ArchConditions.onlyHaveDependenciesWhere;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static io.balsa.testrules.PackageOrder.layered;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.balsa.raft.internal.base.logging.Log;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The packages of this module, and which of them may use which. See ARCHITECTURE.md. */
@AnalyzeClasses(
        packages = "io.balsa.raft",
        importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.NoGeneratedCode.class})
class ArchitectureTest {
    /** Leaves out the generated classes. They are more than a third of all classes, and use only Protobuf. */
    static final class NoGeneratedCode implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/proto/");
        }
    }

    private static final String ROOT = "io.balsa.raft";
    private static final String INTERNAL = ROOT + ".internal";

    // These patterns match a package of the API and its internal twin.
    private static final String CORE = ROOT + "..core";
    private static final String PORT = ROOT + "..port";
    private static final String NODE = ROOT + "..node";
    private static final String STORAGE = ROOT + ".[storage|internal.storage]";
    private static final String TLS = ROOT + "..tls";

    private static final String CLIENT_API = ROOT + ".client";
    private static final String ADAPTER = ROOT + ".adapter";
    private static final String CLIENT = INTERNAL + ".client";
    private static final String HEAP = INTERNAL + ".base.heap";
    private static final String LIBRARIES = INTERNAL + ".base.libraries";
    private static final String LOGGING = INTERNAL + ".base.logging";
    private static final String FILES = INTERNAL + ".platform.files";
    private static final String POOLS = INTERNAL + ".platform.pools";
    private static final String THREADS = INTERNAL + ".platform.threads";
    private static final String HEALTH = INTERNAL + ".health";
    private static final String PEERS = INTERNAL + ".peers";
    private static final String HOSTED = INTERNAL + ".state.hosted";
    private static final String SESSIONS = INTERNAL + ".state.sessions";
    private static final String SPILL = INTERNAL + ".state.spill";
    private static final String MEMBERS = INTERNAL + ".members";
    private static final String TRANSFER = INTERNAL + ".node.transfer";
    private static final String NETWORK = INTERNAL + ".network";
    private static final String PROTO = NETWORK + ".proto";
    private static final String MEMORY = INTERNAL + ".memory";
    private static final String ASSEMBLY = INTERNAL + ".assembly";
    private static final String METRICS = INTERNAL + ".group.metrics";
    private static final String NEWS = INTERNAL + ".group.news";
    private static final String READS = INTERNAL + ".group.reads";
    private static final String WORKERS = INTERNAL + ".group.workers";
    private static final String CATALOG = INTERNAL + ".hosts.catalog";
    private static final String PLACEMENT = INTERNAL + ".hosts.placement";

    /** The folders below {@code internal}, in the order of ARCHITECTURE.md. Each uses only those on earlier floors. */
    private static final List<Set<String>> FLOORS = List.of(
            Set.of("core", "base"),
            Set.of("port"),
            Set.of("health", "platform", "peers"),
            Set.of("state", "members"),
            Set.of("node", "client", "storage"),
            Set.of("network"),
            Set.of("memory"),
            Set.of("assembly"),
            Set.of("group"),
            Set.of("hosts"),
            Set.of("local"));

    /** Classes whose results differ between runs, in packages that the core may use. */
    private static final Set<String> IMPURE = Set.of(
            "java.lang.Thread",
            "java.lang.Runtime",
            "java.lang.Process",
            "java.util.Date",
            "java.util.Random",
            "java.util.Timer",
            "java.util.UUID");

    /**
     * The core has no clock, thread, logger, socket, file or global random number: the same inputs always give the same
     * outputs.
     */
    @ArchTest
    static final ArchRule CORE_IS_PURE = classes()
            .that()
            .resideInAPackage(CORE + "..")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            CORE + "..",
                            "java.lang",
                            "java.lang.invoke",
                            "java.lang.runtime",
                            "java.util",
                            "java.util.function",
                            "java.util.stream")
                    .and(not(describe("impure", type -> IMPURE.contains(type.getName())))))
            .because("the core takes time as ticks and randomness as a seed");

    @ArchTest
    static final ArchRule CORE_ASKS_THE_SYSTEM_NOTHING = noClasses()
            .that()
            .resideInAPackage(CORE + "..")
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(Math.class, "random")
            .orShould()
            .callMethod(System.class, "identityHashCode", Object.class);

    /** {@code HostBounds} serves all groups, and {@code Rivals} names its group itself. */
    @ArchTest
    static final ArchRule THE_LINES_OF_A_REPLICA_NAME_ITS_GROUP = fields().that()
            .haveRawType(Log.class)
            .and()
            .areDeclaredInClassesThat(resideInAPackage(NODE + "..").and(not(nameMatching(".*[.](HostBounds|Rivals)"))))
            .should()
            .notBeStatic()
            .because("only Log.ofReplica knows the group on a host of many");

    @ArchTest
    static final ArchRule PORT_KNOWS_ONLY_CORE = ours(PORT, CORE, PORT);

    @ArchTest
    static final ArchRule POOLS_KNOW_ONLY_PORT = ours(POOLS, PORT, HEAP);

    @ArchTest
    static final ArchRule THREADS_KNOW_ONLY_PORT = ours(THREADS, PORT, THREADS);

    @ArchTest
    static final ArchRule NODE_KNOWS_NO_ADAPTER =
            ours(NODE, CORE, PORT, HEALTH, THREADS, HOSTED, HEAP, SESSIONS, MEMBERS, NODE);

    @ArchTest
    static final ArchRule NODE_IS_LAYERED = layered(
            INTERNAL + ".node",
            ".handoff",
            ".gate",
            ".durability",
            ".membership",
            ".transfer",
            ".requests",
            ".leadership",
            ".lifecycle",
            ".commands",
            ".reads",
            ".snapshots",
            ".apply",
            ".driver",
            ".health",
            "");

    /** The package of the API has only values, which the parts of a node use. */
    @ArchTest
    static final ArchRule THE_OPTIONS_OF_A_NODE_KNOW_NO_NODE = ours(ROOT + ".node", CORE, PORT, ROOT + ".node");

    @ArchTest
    static final ArchRule TRANSFER_KNOWS_NO_NODE = ours(TRANSFER, CORE, PORT, THREADS, HOSTED, TRANSFER);

    @ArchTest
    static final ArchRule ONLY_ITS_TASK_KNOWS_TRANSFER = noClasses()
            .that()
            .resideOutsideOfPackage(TRANSFER)
            .and()
            .doNotHaveSimpleName("SnapshotTransfer")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(TRANSFER);

    @ArchTest
    static final ArchRule SPILL_KNOWS_ONLY_PORT = ours(SPILL, PORT, SPILL);

    @ArchTest
    static final ArchRule PLACEMENT_KNOWS_NO_CLIENT =
            ours(PLACEMENT, CORE, PORT, HEALTH, HOSTED, NODE, CATALOG, STORAGE, NETWORK, ASSEMBLY, NEWS, PLACEMENT);

    @ArchTest
    static final ArchRule MEMBERS_KNOW_NO_NODE = ours(MEMBERS, CORE, PORT, MEMBERS);

    @ArchTest
    static final ArchRule HEALTH_KNOWS_NO_NODE = ours(HEALTH, CORE, PORT, HEALTH);

    @ArchTest
    static final ArchRule HOSTED_KNOWS_NO_NODE = ours(HOSTED, CORE, PORT, HEALTH, THREADS, HOSTED);

    @ArchTest
    static final ArchRule CLIENT_KNOWS_NO_ADAPTER = CompositeArchRule.of(Stream.of(CLIENT_API, CLIENT)
            .map(from -> ours(from, CORE, PORT, HEALTH, HEAP, SESSIONS, CLIENT_API, CLIENT))
            .toList());

    /** So that the simulator can run it. */
    @ArchTest
    static final ArchRule CATALOG_KNOWS_NO_ADAPTER = ours(CATALOG, CORE, PORT, NODE, CLIENT_API, CLIENT, CATALOG);

    /** So that the simulator can run it. */
    @ArchTest
    static final ArchRule READS_KNOW_NO_NODE = ours(READS, PORT, HOSTED, CLIENT_API, CLIENT, HEAP, READS);

    @ArchTest
    static final ArchRule WORKERS_KNOW_NO_NODE = ours(WORKERS, CORE, THREADS, CLIENT_API, CLIENT, HEAP, WORKERS);

    @ArchTest
    static final ArchRule SESSIONS_KNOW_ONLY_CORE = ours(SESSIONS, CORE, SESSIONS);

    @ArchTest
    static final ArchRule PEERS_ARE_ONLY_VALUES = ours(PEERS, CORE, ADAPTER, PEERS);

    @ArchTest
    static final ArchRule STORAGE_KNOWS_NO_NETWORK =
            ours(STORAGE, CORE, PORT, HOSTED, SESSIONS, ADAPTER, PEERS, FILES, STORAGE);

    @ArchTest
    static final ArchRule STORAGE_IS_LAYERED = layered(
            INTERNAL + ".storage",
            "",
            ".files",
            ".encryption",
            ".metadata",
            ".log",
            ".snapshot",
            ".store",
            ".directory",
            ".backup");

    @ArchTest
    static final ArchRule FILES_KNOW_ONLY_PORT = ours(FILES, PORT, FILES);

    @ArchTest
    static final ArchRule NETWORK_KNOWS_NO_NODE =
            ours(NETWORK, CORE, PORT, HEALTH, PEERS, STORAGE + ".metadata", PROTO, TLS, HEAP, LIBRARIES, NETWORK);

    /** Servers forward requests as clients, and the port for peers also serves the clients of groups. */
    @ArchTest
    static final ArchRule NETWORK_IS_LAYERED =
            layered(NETWORK, "", ".tls", ".wire", ".connection", ".client", ".server", ".peer");

    @ArchTest
    static final ArchRule ONLY_CONNECTIONS_KNOW_NETTYS_SOCKETS_AND_TLS = noClasses()
            .that()
            .resideOutsideOfPackage(NETWORK + ".connection")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.netty.bootstrap..", "io.netty..nio..", "io.netty..epoll..", "io.netty.handler..");

    @ArchTest
    static final ArchRule MEMORY_KNOWS_NO_NETWORK =
            ours(MEMORY, CORE, PORT, STORAGE + ".log", STORAGE + ".snapshot", MEMORY);

    @ArchTest
    static final ArchRule ASSEMBLY_KNOWS_NO_CLIENT = ours(
            ASSEMBLY, CORE, PORT, THREADS, NODE, ADAPTER, PEERS, STORAGE, NETWORK, MEMORY, MEMBERS, HEAP, TLS,
            ASSEMBLY);

    /**
     * That package is for applications. An engine uses only the interfaces that they implement, and never its front.
     * {@code LocalGroup} is no engine: it uses a group as an application does.
     */
    @ArchTest
    static final ArchRule NO_ROOM_KNOWS_THE_FRONT_DOOR = noClasses()
            .that(resideInAPackage(ROOT + ".*..")
                    .and(not(nameMatching(".*[.](LocalGroup|NodeBuilderAccess|StateLayerAccess)"))))
            .should()
            .dependOnClassesThat(resideInAPackage(ROOT)
                    .and(not(nameMatching(
                            ".*[.](ReplicatedState|CopyOnWriteState([$]View)?|Queryable|LeadershipListener)"))));

    @ArchTest
    static final ArchRule GROUP_IS_LAYERED = layered(
            INTERNAL + ".group",
            ".metrics",
            ".reads",
            ".workers",
            ".layer",
            ".verify",
            ".trial",
            ".agreement",
            ".adapter",
            ".settings",
            ".replica",
            ".calls",
            ".news",
            "");

    @ArchTest
    static final ArchRule HOSTS_ARE_LAYERED = layered(INTERNAL + ".hosts", ".catalog", ".placement", ".backup", "");

    @ArchTest
    static final ArchRule ONLY_THE_NETWORK_KNOWS_NETTY_AND_PROTOBUF = noClasses()
            .that()
            .resideOutsideOfPackages(NETWORK + "..", PROTO + "..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.netty..", "com.google.protobuf..", PROTO + "..");

    @ArchTest
    static final ArchRule ONLY_THE_LOG_KNOWS_CHRONICLE = noClasses()
            .that(not(resideInAPackage(STORAGE + ".log")))
            .should()
            .dependOnClassesThat(resideInAPackage("net.openhft.."));

    @ArchTest
    static final ArchRule ONLY_METRICS_KNOW_MICROMETER = noClasses()
            .that(not(resideInAPackage(METRICS)))
            .and()
            .doNotHaveSimpleName("GroupMetrics")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.micrometer..", METRICS)
            .because("Micrometer is optional");

    @ArchTest
    static final ArchRule TLS_KNOWS_ONLY_THE_JDK = ours(TLS, TLS);

    /** Netty's handlers are a separate jar, of which an application may have another version. Only TLS needs it. */
    @ArchTest
    static final ArchRule OF_NETTYS_HANDLERS_ONLY_TLS = noClasses()
            .that()
            .haveSimpleNameNotStartingWith("Tls")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty.handler..")
            .because("connections in plain text must not load that jar");

    @ArchTest
    static final ArchRule NOBODY_PRINTS = noClasses()
            .that()
            .resideOutsideOfPackage(PROTO + "..")
            .should()
            .accessField(System.class, "out")
            .orShould()
            .accessField(System.class, "err")
            .orShould()
            .callMethod(Throwable.class, "printStackTrace")
            .because("a library logs, or throws an exception");

    @ArchTest
    static final ArchRule FOLDERS_USE_ONLY_LOWER_FLOORS = classes()
            .that()
            .resideInAPackage(ROOT + ".*..")
            .should(onlyHaveDependenciesWhere(describe("the target is in the same folder, or on a lower floor", use -> {
                JavaClass target = use.getTargetClass().getBaseComponentType();
                return !target.getPackageName().startsWith(ROOT + ".")
                        || folderOf(target).equals(folderOf(use.getOriginClass()))
                        || floorOf(target) < floorOf(use.getOriginClass());
            })));

    @ArchTest
    static final ArchRule NO_CIRCLES = slices().assignedFrom(new SliceAssignment() {
                @Override
                public SliceIdentifier getIdentifierOf(JavaClass type) {
                    return type.getPackageName().startsWith(ROOT + ".")
                            ? SliceIdentifier.of(subjectOf(type))
                            : SliceIdentifier.ignore();
                }

                @Override
                public String getDescription() {
                    return "packages";
                }
            })
            .should()
            .beFreeOfCycles();

    /** The name of a package below {@code internal}. A package of the API counts as its internal twin. */
    private static String subjectOf(JavaClass type) {
        String name = type.getPackageName().substring(ROOT.length() + 1);
        return switch (name) {
            case "tls" -> "network.tls";
            case "storage" -> "storage.encryption";
            case "adapter" -> "peers";
            case "node" -> "node.options";
            case "internal.client.builder", "internal.client.engine", "internal.client.loop" -> "client";
            default -> name.replace("internal.", "");
        };
    }

    private static String folderOf(JavaClass type) {
        return subjectOf(type).split("\\.", 2)[0];
    }

    private static int floorOf(JavaClass type) {
        return IntStream.range(0, FLOORS.size())
                .filter(floor -> FLOORS.get(floor).contains(folderOf(type)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("add the folder of " + type.getName() + " to FLOORS"));
    }

    /**
     * Classes in the package {@code from} use only those of this project's classes that are in the allowed packages,
     * logging and pools.
     */
    private static ArchRule ours(String from, String... allowed) {
        String[] patterns = new String[allowed.length + 2];
        patterns[allowed.length] = LOGGING;
        patterns[allowed.length + 1] = POOLS;
        for (int i = 0; i < allowed.length; i++) {
            patterns[i] = allowed[i] + "..";
        }
        return noClasses()
                .that()
                .resideInAPackage(from + "..")
                .should()
                .dependOnClassesThat(resideInAPackage("io.balsa..").and(not(resideInAnyPackage(patterns))));
    }
}
