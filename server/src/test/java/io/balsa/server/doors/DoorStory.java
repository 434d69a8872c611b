package io.balsa.server.doors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cap.CapClient;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.Session;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What every door must do in every state of a cluster. The doors are opened once for each state. */
final class DoorStory implements AutoCloseable {
    /** Names and values with letters of several alphabets, and with characters that mean something to some doors. */
    private static final String TEXT = " «Straße; 北京 & 50% + 😀/…»";

    private final ClusterInState.State state;
    private final ClusterInState cluster;
    private final Map<DoorKind, Door> doors = new EnumMap<>(DoorKind.class);

    DoorStory(ClusterInState.State state, Path directory) {
        this.state = state;
        this.cluster = ClusterInState.begin(state, directory);
    }

    ClusterInState.State state() {
        return state;
    }

    private Door door(DoorKind kind) {
        return doors.computeIfAbsent(kind, each -> each.open(cluster));
    }

    /** Writes, locks and registers through one door, and looks at it through the next one. */
    void tell(DoorKind kind) {
        Door door = door(kind);
        List<DoorKind> kinds = List.of(DoorKind.values());
        Door other = door(kinds.get((kinds.indexOf(kind) + 1) % kinds.size()));
        String name = kind + TEXT;

        door.put(name, "value of " + name);
        assertThat(other.get(name)).contains("value of " + name);

        String lease = door.lock(name).orElseThrow();
        assertThat(other.lock(name)).as("a second holder").isEmpty();
        assertThat(door.release(lease)).isTrue();
        assertThat(other.release(other.lock(name).orElseThrow())).isTrue();

        door.register(name, "1");
        // Some doors answer from the state of one node, which may miss the newest registrations.
        await().atMost(JarProcess.PATIENCE).until(() -> other.find(name).contains("1"));
        tellOfChanges(door, other, name + "/");
        tellOfKeptLifetime(door, name + " ephemeral");
        if (kind == DoorKind.COMMAND_LINE) {
            tellOfMaps();
            tellOfHealth();
        }
    }

    /** One client hears of what the other one does with several keys. */
    private void tellOfChanges(Door door, Door other, String prefix) {
        String key = prefix + "key";
        door.put(key, "first");
        Set<String> heard = ConcurrentHashMap.newKeySet();
        try (AutoCloseable watch = other.watch(prefix, heard::add)) {
            await(watch + " begins").atMost(JarProcess.PATIENCE).until(() -> heard.contains(key));
            door.put(prefix + "brief", "", Duration.ofMillis(200));
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> other.get(prefix + "brief").isEmpty());
            assertThat(door.replace(key, "first", "second", prefix + "other")).isTrue();
            assertThat(other.replace(key, "first", "third", prefix + "never")).isFalse();
            assertThat(other.get(key)).contains("second");
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> heard.containsAll(Set.of(prefix + "brief", prefix + "other")));
            assertThat(heard).doesNotContain(prefix + "never");
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** A door updates a key that another client's session owns. */
    private void tellOfKeptLifetime(Door door, String key) {
        try (Session owner = Session.connect(cluster.addresses(), cluster.sessionOptions())) {
            owner.keyValues().put(key, "first", Lifetime.session());
            assertThat(door.update(key, "second")).isTrue();
            assertThat(door.get(key)).contains("second");
        }
        assertThat(door.update(key, "third"))
                .as("a key that has ended with its session")
                .isFalse();
        assertThat(door.get(key)).isEmpty();
    }

    /** Writes into a map that needs no quorum. Such maps have two doors: their Java client and the command line. */
    private void tellOfMaps() {
        try (CapClient maps = mapsAt(cluster.addresses())) {
            maps.put("flags", "java", TEXT.getBytes(StandardCharsets.UTF_8)).join();
            assertThat(cluster.succeed("map", "get", "flags", "java")).isEqualTo(TEXT + "\n");
            cluster.succeed("map", "put", "flags", "command", TEXT);
        }
        for (ServedNode node : cluster.nodes()) {
            try (CapClient maps = mapsAt(node.node().clientAddress())) {
                await("each node to hear of it")
                        .atMost(JarProcess.PATIENCE)
                        .until(() -> maps.get("flags", "command").join().stream()
                                .anyMatch(value -> new String(value, StandardCharsets.UTF_8).equals(TEXT)));
            }
        }
    }

    /** The command line and the HTTP port judge the cluster by all of its members, also if they know only one. */
    private void tellOfHealth() {
        assertThat(cluster.succeed("health", "--wait=1m")).startsWith("healthy: ");
        HttpDoor http = (HttpDoor) door(DoorKind.HTTP);
        assertThat(http.client().get("/v1/health").status()).isEqualTo(200);
    }

    private CapClient mapsAt(String addresses) {
        return CapClient.connect(addresses, JarProcess.PATIENCE, cluster.tls(), cluster.credentials());
    }

    @Override
    public void close() {
        cluster.close();
    }
}
