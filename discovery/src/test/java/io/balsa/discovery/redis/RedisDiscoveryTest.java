package io.balsa.discovery.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.backends.internal.base.ManualLoop;
import io.balsa.backends.internal.redis.MasterServer;
import io.balsa.backends.internal.redis.RedisProcess;
import io.balsa.backends.internal.redis.RedisRequests;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.ServiceUpdate;
import io.balsa.discovery.ServiceUpdate.Changed;
import io.balsa.discovery.ServiceUpdate.Kind;
import io.balsa.discovery.ServiceUpdate.Listed;
import io.balsa.discovery.backend.InstanceJson;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.testrules.TestTimeouts;
import io.lettuce.core.AclSetuserArgs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The special behaviour of a registry in Redis: lost data and outdated entries. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
@Tag("full")
class RedisDiscoveryTest {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;
    private static final RedisDiscoveryOptions OPTIONS =
            RedisDiscoveryOptions.defaults().withTtl(Duration.ofSeconds(6)).withRequestTimeout(Duration.ofSeconds(20));
    /** A stall of a third of the TTL counts as an outage, after which a watch delivers a list instead of changes. */
    private static final RedisDiscoveryOptions NO_OUTAGES = OPTIONS.withTtl(Duration.ofMinutes(10));

    private static final RegistryKeys KEYS = new RegistryKeys(OPTIONS.keyPrefix());
    private static final String LONG_MILLIS = "600000";

    @TempDir
    private static Path directory;

    private final RedisClient client = RedisClient.create();
    private final List<ServiceDiscovery> opened = new ArrayList<>();
    private RedisProcess server;
    private StatefulRedisConnection<String, String> connection;
    private RedisCommands<String, String> redis;

    @BeforeAll
    void start() {
        server = new RedisProcess(directory.resolve("redis")).start();
        connection = client.connect(server.uri());
        redis = connection.sync();
    }

    @BeforeEach
    void empty() {
        redis.flushall();
    }

    @AfterEach
    void closeClients() {
        opened.forEach(ServiceDiscovery::close);
        opened.clear();
    }

    @AfterAll
    void stop() {
        client.shutdown();
        server.close();
    }

    private ServiceDiscovery open() {
        return open(OPTIONS);
    }

    private ServiceDiscovery open(RedisDiscoveryOptions options) {
        ServiceDiscovery discovery = RedisDiscovery.connect(server.uri(), options, DiscoveryOptions.defaults());
        opened.add(discovery);
        return discovery;
    }

    private static ServiceInstance instance(String service, String id) {
        return ServiceInstance.of(service, id, "10.0.0.1", 80);
    }

    /** Returns the updates of a watch, of which the first one has arrived. */
    private static List<ServiceUpdate> watch(ServiceDiscovery client, ServiceSelection selection) {
        List<ServiceUpdate> updates = new CopyOnWriteArrayList<>();
        client.watch(selection, updates::add);
        await().atMost(PATIENCE).until(() -> !updates.isEmpty());
        return updates;
    }

    private static List<Kind> kinds(List<ServiceUpdate> updates) {
        return updates.stream()
                .filter(Changed.class::isInstance)
                .map(update -> ((Changed) update).kind())
                .toList();
    }

    private static List<ServiceInstance> instances(List<ServiceUpdate> updates) {
        return updates.stream()
                .flatMap(update -> update instanceof Listed listed
                        ? listed.list().instances().stream()
                        : Stream.of(((Changed) update).instance()))
                .toList();
    }

    @Test
    void listsNoInstanceOfAnotherDatabase() {
        RedisURI otherDatabase = RedisURI.builder(server.uri()).withDatabase(1).build();
        ServiceDiscovery staging = RedisDiscovery.connect(otherDatabase, NO_OUTAGES, DiscoveryOptions.defaults());
        opened.add(staging);
        ServiceDiscovery production = open(NO_OUTAGES);
        List<ServiceUpdate> ofOne = watch(production, ServiceSelection.service("orders"));
        List<ServiceUpdate> ofAll = watch(production, ServiceSelection.all());
        staging.register(instance("orders", "staging"));
        ServiceInstance own = instance("orders", "production");
        production.register(own);
        await().until(() -> instances(ofOne).contains(own) && instances(ofAll).contains(own));
        assertThat(instances(ofOne)).containsOnly(own);
        assertThat(instances(ofAll)).containsOnly(own);
    }

    private static void awaitList(ServiceDiscovery client, ServiceInstance... expected) {
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(client.discover("orders").instances()).containsExactly(expected));
    }

    /** Registers an instance that gets no heartbeats. Returns the index of its registration. */
    private long registerSilently(ServiceInstance instance, String channels, String ttlMillis) {
        return redis.<Long>eval(
                RegistryScripts.REGISTER.source(),
                RegistryScripts.REGISTER.output(),
                KEYS.all(),
                channels,
                RegistryKeys.member(instance.name(), instance.id()),
                InstanceJson.write(instance),
                ttlMillis);
    }

    /** Sends one heartbeat. Returns 0 if the instance must be registered again. */
    private long renew(ServiceInstance instance, long index, String ttlMillis) {
        List<Long> answers = redis.eval(
                RegistryScripts.RENEW.source(),
                RegistryScripts.RENEW.output(),
                KEYS.all(),
                KEYS.channels(),
                ttlMillis,
                RegistryKeys.member(instance.name(), instance.id()),
                Long.toString(index));
        return answers.get(0);
    }

    @Test
    void noticesAChangeWhoseMessageWasLost() {
        List<ServiceUpdate> updates = watch(open(NO_OUTAGES), ServiceSelection.service("orders"));
        registerSilently(instance("orders", "o1"), "another-channel:", LONG_MILLIS);
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(kinds(updates)).containsExactly(Kind.ADDED));
    }

    @Test
    void neverListsAnExpiredInstanceAndLeavesNothingOfIt() {
        ServiceDiscovery discovery = open();
        int count = 1_200;
        for (int i = 0; i < count; i++) {
            registerSilently(instance("orders", "o" + i), KEYS.channels(), "0");
        }
        assertThat(redis.zcard(KEYS.instances())).isEqualTo(count);
        assertThat(discovery.discover("orders", ReadConsistency.SESSION).instances())
                .isEmpty();
        assertThat(redis.keys("*")).containsExactly("balsa:{balsa:services}:index");
    }

    @Test
    void letsTheServerRemoveTheRegistryWhenNoClientIsLeft() {
        registerSilently(instance("orders", "o1"), KEYS.channels(), LONG_MILLIS);
        assertThat(KEYS.all()).allSatisfy(key -> assertThat(redis.pttl(key))
                .isGreaterThan(Long.parseLong(LONG_MILLIS))
                .isLessThanOrEqualTo(Long.parseLong(LONG_MILLIS) + 60_000));
    }

    @Test
    void startsAnewWhenTheServerEvictedAPart() {
        ServiceDiscovery discovery = open();
        ServiceInstance living = instance("orders", "living");
        discovery.register(living);
        registerSilently(instance("orders", "dead"), KEYS.channels(), LONG_MILLIS);
        redis.del(KEYS.all()[1]);
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(
                        discovery.discover("orders", ReadConsistency.SESSION).instances())
                .containsExactly(living));
    }

    @Test
    void keepsServicesApartWhateverTheirNames() {
        ServiceDiscovery discovery = open(NO_OUTAGES);
        List<String> names = List.of("a", "a*", "a\0", "a\0b", "a\1", "a\1\1", "a{b}", "a?[ü]", "a\\", "a 😀\n:");
        names.forEach(name -> discovery.register(instance(name, "b\0i")));
        assertThat(instances(watch(open(), ServiceSelection.all()))).hasSize(names.size());
        for (String name : names) {
            assertThat(discovery.discover(name, ReadConsistency.SESSION).instances())
                    .as(name)
                    .containsExactly(instance(name, "b\0i"));
            List<ServiceUpdate> some = watch(discovery, ServiceSelection.prefix(name));
            ServiceInstance second = instance(name, "second");
            discovery.register(second);
            await().atMost(PATIENCE).until(() -> instances(some).contains(second));
            assertThat(instances(some))
                    .allSatisfy(found -> assertThat(found.name()).startsWith(name));
            assertThat(kinds(some)).containsExactly(Kind.ADDED);
        }
    }

    @Test
    void keepsWhatItKnowsUntilProcessesHadTimeToComeBack() throws IOException {
        ServiceInstance living = instance("orders", "living");
        ServiceInstance dead = instance("orders", "dead");
        open().register(living);
        registerSilently(dead, KEYS.channels(), LONG_MILLIS);
        // It gives them more time than this test takes.
        ServiceDiscovery patient = open(OPTIONS.withTtl(Duration.ofMinutes(10)));
        List<ServiceUpdate> updates = watch(patient, ServiceSelection.service("orders"));
        awaitList(patient, dead, living);
        server.kill();
        try (Stream<Path> files = Files.walk(directory.resolve("redis"))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        server.start();
        await().atMost(PATIENCE).ignoreExceptions().until(() -> redis.zcard(KEYS.instances()) == 1);
        ServiceInstance young = instance("orders", "young");
        registerSilently(young, KEYS.channels(), LONG_MILLIS);
        awaitList(patient, dead, living, young);
        assertThat(kinds(updates)).doesNotContain(Kind.REMOVED);
    }

    @Test
    void prolongsNoInstanceThatAnotherProcessRegistered() {
        ServiceInstance own = instance("orders", "o1");
        ServiceInstance others = own.withVersion("2");
        long index = registerSilently(own, KEYS.channels(), LONG_MILLIS);
        registerSilently(others, KEYS.channels(), LONG_MILLIS);
        String expiry = KEYS.all()[1];
        String member = RegistryKeys.member("orders", "o1");
        double before = redis.zscore(expiry, member);
        assertThat(renew(own, index, LONG_MILLIS + "0")).as("nothing to do").isEqualTo(1);
        assertThat(redis.zscore(expiry, member)).isEqualTo(before);
        registerSilently(others, KEYS.channels(), "0");
        assertThat(renew(own, index, LONG_MILLIS)).as("to be registered again").isZero();
    }

    @Test
    void letsNothingExpireWhileTheServerRefusesHeartbeatsForWantOfMemory() {
        ServiceInstance instance = instance("orders", "o1");
        long index = registerSilently(instance, KEYS.channels(), "0");
        ManualLoop loop = new ManualLoop();
        redis.configSet("maxmemory", "1");
        try (RedisRequests connection =
                new RedisRequests(MasterServer.following(client, server.uri(), true), loop, PATIENCE, () -> {})) {
            RegistryRequests requests =
                    new RegistryRequests(connection, KEYS, new Outages(OPTIONS.ttl(), loop::nanoTime));
            assertThatThrownBy(() -> renew(instance, index, LONG_MILLIS)).hasMessageContaining("OOM");
            var listing = requests.list(ServiceSelection.service("orders"));
            await("its repetition, beside its timeout").atMost(PATIENCE).until(() -> loop.pending() == 2);
            assertThat(redis.zcard(KEYS.instances())).isEqualTo(1);
            assertThat(listing).isNotDone();
        } finally {
            redis.configSet("maxmemory", "0");
        }
    }

    @Test
    void findsChangesWithoutTheRightToHearOfThem() {
        redis.aclSetuser(
                "deaf",
                AclSetuserArgs.Builder.on()
                        .addPassword("secret")
                        .keyPattern("balsa:*")
                        .allCommands()
                        .resetChannels());
        RedisURI uri = RedisURI.builder(server.uri())
                .withAuthentication("deaf", "secret")
                .build();
        ServiceDiscovery deaf = RedisDiscovery.connect(uri, OPTIONS, DiscoveryOptions.defaults());
        opened.add(deaf);
        awaitList(deaf);
        ServiceInstance instance = instance("orders", "o1");
        deaf.register(instance);
        awaitList(deaf, instance);
    }

    @Test
    void refusesAnInstanceThatIsTooLarge() {
        ServiceInstance large = instance("orders", "o1").withMetadata(Map.of("k", "v".repeat(100_000)));
        assertThatThrownBy(() -> open().register(large))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("shorten its metadata");
    }
}
