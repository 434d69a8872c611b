package io.balsa.discovery.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.backends.internal.zookeeper.Requests;
import io.balsa.backends.internal.zookeeper.ZooKeeperEnsemble;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.InstanceList;
import io.balsa.discovery.RegistryDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.ServiceUpdate;
import io.balsa.discovery.ServiceUpdate.Changed;
import io.balsa.discovery.ServiceUpdate.Kind;
import io.balsa.discovery.ServiceUpdate.Listed;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.node.CuttableLine;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.utils.ZookeeperFactory;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceProvider;
import org.apache.curator.x.discovery.UriSpec;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ZKConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** The special behaviour of service discovery in ZooKeeper: Curator's format, and the lifetime of nodes. */
@Tag("slow")
@Tag("full")
class ZooKeeperDiscoveryTest {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT.multipliedBy(2);
    private static final ZooKeeperDiscoveryOptions OPTIONS =
            ZooKeeperDiscoveryOptions.defaults().withSessionTimeout(Duration.ofSeconds(6));

    @TempDir
    private static Path directory;

    @AutoClose
    private static ZooKeeperEnsemble ensemble;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private CuratorFramework curator;
    private String service;
    private ServiceInstance instance;

    /** The details of an application that uses Curator alone. */
    public record Details(String zone) {}

    @BeforeAll
    static void start() {
        ensemble = new ZooKeeperEnsemble(directory);
    }

    @BeforeEach
    void open(TestInfo test) {
        service = test.getTestMethod().orElseThrow().getName();
        instance = ServiceInstance.of(service, "i1", "10.0.0.7", 8080);
        curator = client(ensemble.address());
    }

    @AfterEach
    void close() throws Exception {
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
    }

    private <T extends AutoCloseable> T closing(T opening) {
        opened.add(opening);
        return opening;
    }

    /** Its session outlives each cut of a test. */
    private CuratorFramework client(String address) {
        CuratorFramework client =
                closing(CuratorFrameworkFactory.newClient(address, 60_000, 10_000, new RetryOneTime(100)));
        client.start();
        return client;
    }

    private ServiceDiscovery balsa(CuratorFramework client, ZooKeeperDiscoveryOptions options) {
        return closing(ZooKeeperDiscovery.on(client, options, DiscoveryOptions.defaults()));
    }

    private <T> org.apache.curator.x.discovery.ServiceDiscovery<T> curators(Class<T> payload) throws Exception {
        org.apache.curator.x.discovery.ServiceDiscovery<T> discovery = closing(ServiceDiscoveryBuilder.builder(payload)
                .client(curator)
                .basePath("/services")
                .build());
        discovery.start();
        return discovery;
    }

    private static void awaitList(ServiceDiscovery balsa, String service, ServiceInstance... expected) {
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(balsa.discover(service).instances()).containsExactly(expected));
    }

    private String path() {
        return "/services/" + service + "/i1";
    }

    /** Lets the server of Curator's client learn what other clients have changed. */
    private void catchUp() throws Exception {
        Requests.confirm(curator.getZookeeperClient().getZooKeeper(), "/").join();
    }

    private Stat stat() throws Exception {
        catchUp();
        return curator.checkExists().forPath(path());
    }

    @Test
    void itsInstancesAreFoundByCurator() throws Exception {
        ServiceProvider<Details> provider = closing(curators(Details.class)
                .serviceProviderBuilder()
                .serviceName(service)
                .build());
        provider.start();
        ServiceDiscovery balsa = balsa(client(ensemble.address()), OPTIONS);
        balsa.register(instance.withMetadata(Map.of("team", "shop")));
        await().atMost(PATIENCE).until(() -> provider.getInstance() != null);
        assertThat(provider.getInstance().buildUriSpec()).isEqualTo("http://10.0.0.7:8080");
        balsa.register(ServiceInstance.of(service, "i1", "10.0.0.8", 8080));
        await().atMost(PATIENCE).until(() -> provider.getInstance().getAddress().equals("10.0.0.8"));
        balsa.deregister(service, "i1");
        await().atMost(PATIENCE).until(() -> provider.getInstance() == null);
    }

    @Test
    void findsInstancesOfCurator() throws Exception {
        ServiceDiscovery balsa = balsa(client(ensemble.address()), OPTIONS);
        assertThat(balsa.discover(service).instances()).isEmpty();
        var curators = curators(Details.class);
        var registered = org.apache.curator.x.discovery.ServiceInstance.<Details>builder()
                .name(service)
                .id("i1")
                .address("10.0.0.7")
                .port(8080)
                .uriSpec(new UriSpec("{scheme}://{address}:{port}"))
                .payload(new Details("eu-1"))
                .build();
        curators.registerService(registered);
        awaitList(balsa, service, instance.withZone("eu-1"));
        curator.create().forPath("/services/" + service + "/other", "no instance".getBytes(StandardCharsets.UTF_8));
        assertThat(balsa.discover(service, ReadConsistency.LINEARIZABLE).instances())
                .containsExactly(instance.withZone("eu-1"));
        assertThat(balsa.deregister(service, "i1")).isTrue();
        catchUp();
        assertThat(curators.queryForInstance(service, "i1")).isNull();
    }

    @Test
    @Tag("case-78")
    void takesTheNodeOfAnEarlierSessionIntoThePresentOne() throws Exception {
        CuratorFramework earlier = client(ensemble.address());
        earlier.create()
                .creatingParentsIfNeeded()
                .withMode(CreateMode.EPHEMERAL)
                .forPath(path(), new byte[0]);
        CuratorFramework present = client(ensemble.address());
        ServiceDiscovery balsa = balsa(present, OPTIONS);
        balsa.register(instance);
        earlier.close();
        assertThat(balsa.discover(service, ReadConsistency.LINEARIZABLE).instances())
                .containsExactly(instance);
        assertThat(stat().getEphemeralOwner())
                .isEqualTo(present.getZookeeperClient().getZooKeeper().getSessionId());
    }

    @Test
    @Tag("case-78")
    void registersAgainInTheNextSession() throws Exception {
        CuratorFramework client = client(ensemble.address());
        ServiceDiscovery balsa = balsa(client, OPTIONS);
        balsa.register(instance.withVersion("1"));
        ServiceInstance newest = instance.withVersion("2");
        balsa.register(newest);
        ServiceDiscovery other = balsa(curator, OPTIONS);
        awaitList(other, service, newest);
        ZooKeeper session = client.getZookeeperClient().getZooKeeper();
        long first = session.getSessionId();
        // A second client of the same session ends it.
        ZooKeeper twin = new ZooKeeper(ensemble.address(), 6_000, event -> {}, first, session.getSessionPasswd());
        await().atMost(PATIENCE).until(() -> twin.getState().isConnected());
        twin.close();
        await().atMost(PATIENCE).until(() -> stat() != null && stat().getEphemeralOwner() != first);
        awaitList(other, service, newest);
        awaitList(balsa, service, newest);
    }

    @Test
    @Tag("case-79")
    void anInstanceThatIsDeregisteredWithoutAConnectionVanishesWithTheNext() throws Exception {
        CuttableLine line = closing(new CuttableLine(ensemble.ports()));
        CuratorFramework client = client(line.address());
        ServiceDiscovery balsa = balsa(client, OPTIONS.withRequestTimeout(Duration.ofMillis(500)));
        await().atMost(PATIENCE).ignoreExceptions().until(() -> {
            balsa.register(instance);
            return true;
        });
        long session = client.getZookeeperClient().getZooKeeper().getSessionId();
        line.cut();
        assertThatThrownBy(() -> balsa.deregister(service, "i1"))
                .isInstanceOf(RequestException.class)
                .hasMessageContaining("no server of ZooKeeper is connected");
        assertThatThrownBy(() -> balsa.deregister(service, "i1")).as("again").isInstanceOf(RequestException.class);
        assertThatThrownBy(() -> balsa.register(instance)).isInstanceOf(RequestException.class);
        line.restore();
        await().atMost(PATIENCE).until(() -> stat() == null);
        assertThat(client.getZookeeperClient().getZooKeeper().getSessionId()).isEqualTo(session);
    }

    @Test
    @Tag("case-79")
    void aRegistrationThatWasReportedAsFailedLeavesNothingBehind() throws Exception {
        // A confirmed read at the leader would make it catch up.
        curator = client(ensemble.followerAddress());
        CuttableLine toFollower = closing(new CuttableLine(List.of(ensemble.followerPort())));
        CuttableLine toLeader = closing(new CuttableLine(List.of(ensemble.leaderPort())));
        toLeader.cut();
        ServiceDiscovery balsa = balsa(
                client(toFollower.address() + "," + toLeader.address()),
                OPTIONS.withRequestTimeout(Duration.ofMillis(500)));
        ServiceInstance other = ServiceInstance.of(service, "i2", "10.0.0.8", 8080);
        await().atMost(PATIENCE).ignoreExceptions().until(() -> {
            balsa.register(other);
            return true;
        });
        closing(ensemble.makeLeaderLag());
        toFollower.loseAnswers();
        assertThatThrownBy(() -> balsa.register(instance)).isInstanceOf(OutcomeUnknownException.class);
        await().atMost(PATIENCE).until(() -> stat() != null);
        toFollower.cut();
        toLeader.restore();
        await().atMost(PATIENCE).until(() -> stat() == null);
        awaitList(balsa, service, other);
    }

    @Test
    @Tag("case-79")
    void aRegistrationThatTimedOutDoesNotContinueWhenItsFirstAnswerArrives() throws Exception {
        CuttableLine line = closing(new CuttableLine(ensemble.ports()));
        CuratorFramework client = client(line.address());
        ServiceDiscovery hasty = balsa(client, OPTIONS.withRequestTimeout(Duration.ofMillis(500)));
        client.blockUntilConnected();
        line.pause();
        assertThatThrownBy(() -> hasty.register(instance)).isInstanceOf(RequestException.class);
        line.restore();

        // This takes as many round trips as the first instance would, in the same session.
        ServiceDiscovery patient = balsa(client, OPTIONS);
        ServiceInstance other = ServiceInstance.of(service, "i2", "10.0.0.8", 8080);
        patient.register(other);
        assertThat(patient.discover(service, ReadConsistency.LINEARIZABLE).instances())
                .containsExactly(other);
    }

    @Test
    @Tag("case-81")
    void aWatchTellsWhatChangedWhileItsConnectionWasCut() throws Exception {
        CuttableLine line = closing(new CuttableLine(ensemble.ports()));
        ServiceDiscovery watching = balsa(client(line.address()), OPTIONS);
        ServiceDiscovery balsa = balsa(curator, OPTIONS);
        ServiceInstance removed = ServiceInstance.of(service, "i2", "10.0.0.8", 8080);
        ServiceInstance added = ServiceInstance.of(service, "i3", "10.0.0.9", 8080);
        balsa.register(instance);
        balsa.register(removed);
        awaitList(watching, service, instance, removed);
        List<ServiceUpdate> updates = new CopyOnWriteArrayList<>();
        watching.watch(service, updates::add);
        await().atMost(PATIENCE).until(() -> updates.size() == 1);
        line.cut();
        balsa.register(instance.withVersion("2"));
        balsa.deregister(service, "i2");
        balsa.register(added);
        line.restore();
        awaitList(watching, service, instance.withVersion("2"), added);
        await().atMost(PATIENCE).until(() -> updates.size() == 4);
        assertThat(updates.subList(1, 4).stream().map(update -> ((Changed) update).kind()))
                .containsExactlyInAnyOrder(Kind.UPDATED, Kind.ADDED, Kind.REMOVED);
    }

    /** A client of ZooKeeper that counts its reads, and may lose all notifications of its persistent watches. */
    // As its parent closes.
    @SuppressWarnings("try")
    private static final class CountingClient extends ZooKeeper {
        private static final AtomicInteger NODES = new AtomicInteger();
        private static final AtomicInteger LISTS = new AtomicInteger();
        private final boolean isDeaf;

        CountingClient(String servers, int timeout, Watcher watcher, boolean isDeaf) throws IOException {
            super(servers, timeout, watcher);
            this.isDeaf = isDeaf;
        }

        @Override
        public void getData(String path, Watcher watcher, AsyncCallback.DataCallback callback, Object context) {
            NODES.incrementAndGet();
            super.getData(path, watcher, callback, context);
        }

        @Override
        public void getChildren(
                String path, Watcher watcher, AsyncCallback.Children2Callback callback, Object context) {
            LISTS.incrementAndGet();
            super.getChildren(path, watcher, callback, context);
        }

        @Override
        public void addWatch(
                String path, Watcher watcher, AddWatchMode mode, AsyncCallback.VoidCallback callback, Object context) {
            super.addWatch(path, isDeaf ? event -> {} : watcher, mode, callback, context);
        }
    }

    private CuratorFramework client(ZookeeperFactory handles) {
        CuratorFramework client = closing(CuratorFrameworkFactory.builder()
                .connectString(ensemble.address())
                .retryPolicy(new RetryOneTime(100))
                .zookeeperFactory(handles)
                .build());
        client.start();
        return client;
    }

    private ServiceDiscovery counting(boolean isDeaf) {
        return balsa(
                client((servers, timeout, watcher, isReadOnly) ->
                        new CountingClient(servers, timeout, watcher, isDeaf)),
                OPTIONS);
    }

    @Test
    void aChangeCostsAWatchingClientOneRead() {
        ServiceDiscovery balsa = balsa(curator, OPTIONS);
        for (int i = 1; i <= 20; i++) {
            balsa.register(ServiceInstance.of(service, "i" + i, "10.0.0.7", 8080));
        }
        ServiceDiscovery watching = counting(false);
        // Its server may not know all of them before.
        assertThat(watching.discover(service, ReadConsistency.LINEARIZABLE).instances())
                .hasSize(20);
        assertThat(watching.discover(service).instances()).hasSize(20);
        int nodes = CountingClient.NODES.get();
        int lists = CountingClient.LISTS.get();
        balsa.register(instance.withVersion("2"));
        await().atMost(PATIENCE)
                .until(() -> watching.discover(service).instances().contains(instance.withVersion("2")));
        balsa.deregister(service, "i1");
        await().atMost(PATIENCE)
                .until(() -> watching.discover(service).instances().size() == 19);
        assertThat(CountingClient.NODES.get() - nodes).isEqualTo(1);
        assertThat(CountingClient.LISTS.get() - lists).isZero();
    }

    @Test
    void aWatchThatFallsSilentIsNoticed() {
        ServiceDiscovery watching = counting(true);
        awaitList(watching, service);
        ServiceDiscovery balsa = balsa(curator, OPTIONS);
        balsa.register(instance);
        awaitList(watching, service, instance);
    }

    /** Curator then says that it is not connected, until its next event. */
    @Test
    @Tag("case-81")
    void goesOnWhenTheLastEventOfAnExpiredSessionComesAfterTheNextSessionBegan() throws Exception {
        AtomicInteger handles = new AtomicInteger();
        CuratorFramework client = client((servers, timeout, watcher, isReadOnly) -> {
            boolean isFirst = handles.incrementAndGet() == 1;
            return new ZooKeeper(servers, timeout, event -> {
                watcher.process(event);
                if (!isFirst && event.getState() == KeeperState.SyncConnected) {
                    watcher.process(new WatchedEvent(EventType.None, KeeperState.Closed, null));
                }
            });
        });
        ServiceDiscovery watching = balsa(client, OPTIONS);
        awaitList(watching, service);
        ZooKeeper first = client.getZookeeperClient().getZooKeeper();
        first.getTestable().injectSessionExpiration();
        await().atMost(PATIENCE).until(() -> {
            ZooKeeper next = client.getZookeeperClient().getZooKeeper();
            return next != first && next.getState().isConnected();
        });
        balsa(curator, OPTIONS).register(instance);
        awaitList(watching, service, instance);
        assertThat(client.getZookeeperClient().isConnected()).isFalse();
    }

    /** ZooKeeper's client can lose answers at the end of a session. */
    @Test
    @Tag("case-81")
    void listsAgainWhenTheAnswersOfAnExpiredSessionAreLost() throws Exception {
        balsa(curator, OPTIONS).register(instance);
        AtomicInteger handles = new AtomicInteger();
        CountDownLatch lost = new CountDownLatch(1);
        CuratorFramework client = client((servers, timeout, watcher, isReadOnly) -> handles.incrementAndGet() > 1
                ? new ZooKeeper(servers, timeout, watcher)
                : new SilentClient(servers, timeout, watcher, lost));
        CompletableFuture<InstanceList> listed =
                balsa(client, OPTIONS.withRequestTimeout(PATIENCE)).discoverAsync(service);
        lost.await();
        client.getZookeeperClient().getZooKeeper().getTestable().injectSessionExpiration();
        assertThat(listed.get(PATIENCE.toSeconds(), TimeUnit.SECONDS).instances())
                .containsExactly(instance);
    }

    /** A client of ZooKeeper that never answers which nodes are below another. */
    @SuppressWarnings("try")
    private static final class SilentClient extends ZooKeeper {
        private final CountDownLatch lost;

        SilentClient(String servers, int timeout, Watcher watcher, CountDownLatch lost) throws IOException {
            super(servers, timeout, watcher);
            this.lost = lost;
        }

        @Override
        public void getChildren(
                String path, Watcher watcher, AsyncCallback.Children2Callback callback, Object context) {
            lost.countDown();
        }
    }

    @Test
    void saysHowToListMoreInstancesThanAnAnswerHolds() {
        ServiceDiscovery balsa = balsa(curator, OPTIONS);
        for (int i = 1; i <= 20; i++) {
            balsa.register(ServiceInstance.of(service, "x".repeat(100) + i, "10.0.0.7", 8080));
        }
        ZKClientConfig small = new ZKClientConfig();
        small.setProperty(ZKConfig.JUTE_MAXBUFFER, "1500");
        CuratorFramework client = closing(CuratorFrameworkFactory.builder()
                .connectString(ensemble.address())
                .retryPolicy(new RetryOneTime(100))
                .zkClientConfig(small)
                .ensembleTracker(false)
                .build());
        client.start();
        ServiceDiscovery reading = balsa(client, OPTIONS.withRequestTimeout(Duration.ofSeconds(2)));
        // On a slow host the first call may time out before the client is connected.
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThatThrownBy(() -> reading.discover(service, ReadConsistency.SESSION))
                        .isInstanceOf(NotAppliedException.class)
                        .hasMessageContaining("-Djute.maxbuffer"));
    }

    @Test
    void aServiceMayBeBelowAnother() {
        ServiceDiscovery balsa = balsa(curator, OPTIONS);
        ServiceInstance below = ServiceInstance.of(service + "/eu", "i1", "10.0.0.8", 8080);
        balsa.register(below);
        List<ServiceUpdate> updates = new CopyOnWriteArrayList<>();
        balsa.watch(ServiceSelection.prefix(service), updates::add);
        await().atMost(PATIENCE).until(() -> updates.size() == 1);
        assertThat(((Listed) updates.get(0)).list().instances()).containsExactly(below);
        balsa.register(instance);
        await().atMost(PATIENCE).until(() -> updates.size() == 2);
        assertThat(((Changed) updates.get(1)).instance()).isEqualTo(instance);
        assertThat(balsa.discover(service).instances()).containsExactly(instance);
        assertThat(balsa.discover(service + "/eu").instances()).containsExactly(below);
    }

    @Test
    void itsIndexGrowsWithEachChange() throws Exception {
        ServiceDiscovery balsa = balsa(curator, OPTIONS);
        List<Long> indices = new ArrayList<>();
        balsa.register(instance);
        indices.add(balsa.discover(service, ReadConsistency.LINEARIZABLE).index());
        balsa.register(instance.withVersion("2"));
        indices.add(balsa.discover(service, ReadConsistency.LEASE).index());
        balsa.deregister(service, "i1");
        indices.add(balsa.discover(service, ReadConsistency.LINEARIZABLE).index());
        curator.delete().forPath("/services/" + service);
        indices.add(balsa.discover(service, ReadConsistency.LINEARIZABLE).index());
        assertThat(indices).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void strongReadsShowWhatAFollowerAcknowledgedBeforeTheLeaderAppliedIt() throws Exception {
        ServiceDiscovery atFollower = balsa(client(ensemble.followerAddress()), OPTIONS);
        ServiceDiscovery atLeader = balsa(client(ensemble.leaderAddress()), OPTIONS);
        assertThat(atLeader.discover(service, ReadConsistency.LEASE).instances())
                .isEmpty();
        closing(ensemble.makeLeaderLag());

        atFollower.register(instance);
        assertThat(atLeader.discover(service, ReadConsistency.LEASE).instances())
                .containsExactly(instance);
        atFollower.deregister(service, "i1");
        assertThat(atLeader.discover(service, ReadConsistency.LINEARIZABLE).instances())
                .isEmpty();
    }

    @Test
    void aStrongReadIsConfirmedWithoutPermissionToReadTheBasePath() throws Exception {
        ZooKeeperDiscoveryOptions options = OPTIONS.withBasePath("/" + service);
        CuratorFramework leader = client(ensemble.leaderAddress());
        ACL createOnly = new ACL(ZooDefs.Perms.CREATE, ZooDefs.Ids.ANYONE_ID_UNSAFE);
        leader.create().withACL(Collections.singletonList(createOnly)).forPath(options.basePath());
        closing(ensemble.makeLeaderLag());

        balsa(client(ensemble.followerAddress()), options).register(instance);
        assertThat(balsa(leader, options)
                        .discover(service, ReadConsistency.LEASE)
                        .instances())
                .containsExactly(instance);
    }

    /** Servers before 3.6 have no persistent watches. */
    @Test
    void followsServersWithoutPersistentWatches() throws Exception {
        ServiceDiscovery watching = closing(RegistryDiscovery.over(
                new ZooKeeperRegistry(curator, false, OPTIONS, false), DiscoveryOptions.defaults()));
        ServiceDiscovery balsa = balsa(client(ensemble.address()), OPTIONS);
        awaitList(watching, service);
        balsa.register(instance);
        awaitList(watching, service, instance);
        balsa.register(instance.withVersion("2"));
        awaitList(watching, service, instance.withVersion("2"));
        balsa.deregister(service, "i1");
        awaitList(watching, service);
    }

    @Test
    void refusesInstancesAndNamesThatAreTooLarge() {
        ServiceDiscovery balsa = balsa(curator, OPTIONS);
        assertThatThrownBy(() -> balsa.register(instance.withMetadata(Map.of("text", "x".repeat(100_000)))))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("shorten its metadata");
        assertThat(balsa.discoverAsync("x".repeat(2_000), ReadConsistency.SESSION))
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withMessageContaining("the limit is 1000");
    }

    @Test
    void saysWhatToDoWithAClientThatWasNotStartedOrWasClosed() {
        CuratorFramework client = CuratorFrameworkFactory.newClient(ensemble.address(), new RetryOneTime(100));
        assertThatThrownBy(() -> ZooKeeperDiscovery.on(client))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("call start()");
        ServiceDiscovery balsa = balsa(curator, OPTIONS);
        curator.close();
        assertThatThrownBy(() -> balsa.register(instance))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("the Curator client was closed");
    }
}
