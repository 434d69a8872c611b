package io.balsa.server.doors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.config.ConfigException;
import io.balsa.server.config.ServerConfig;
import io.balsa.server.json.JsonWriter;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.StateClient;
import io.balsa.testrules.TestSeeds;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What one door writes, each other door reads. */
@Timeout(TestTimeouts.TEST_SECONDS)
class DoorsTest {
    private static final int NAMES_OF_PAIR = 8;

    private static ServedNode node;
    private static Session session;
    private static StateClient client;
    private static List<Door> doors;

    @BeforeAll
    static void openTheDoors(@TempDir Path directory) {
        node = ServedNode.alone(directory);
        session = Session.connect(node.node().clientAddress());
        client = StateClient.connect(node.node().clientAddress());
        doors = List.of(
                new SessionDoor(session),
                new ClientDoor(client),
                new HttpDoor(HttpApiClient.of(node.http())),
                CommandDoor.to(node.node().clientAddress()));
    }

    @AfterAll
    static void closeThem() {
        client.close();
        session.close();
        node.close();
    }

    @Test
    void eachDoorReadsWhatEachOtherWrites() {
        for (Door writer : doors) {
            writer.put("key of " + writer, "value of " + writer);
            String lease = writer.lock("lock of " + writer).orElseThrow();
            writer.register("service of " + writer, "1");
            for (Door reader : doors) {
                assertThat(reader.get("key of " + writer)).contains("value of " + writer);
                assertThat(reader.lock("lock of " + writer)).isEmpty();
                await().atMost(JarProcess.PATIENCE)
                        .until(() -> reader.find("service of " + writer).contains("1"));
            }
            assertThat(writer.release(lease)).isTrue();
            assertThat(writer.release(lease)).isFalse();
        }
    }

    /** Each name has its own value, so a name that became another one shows at once. */
    @Test
    @Tag("case-100")
    @Tag("random")
    void anyTextIsTheSameNameAtBothDoorsOrRefusedByBoth() {
        long seed = TestSeeds.seed();
        RandomNames names = new RandomNames(new Random(seed));
        Map<String, String> written = new TreeMap<>();
        for (Door one : doors) {
            for (Door other : doors) {
                for (int i = 0; i < NAMES_OF_PAIR; i++) {
                    String name = names.next();
                    String what = "seed %d, name %s, from %s to %s".formatted(seed, JsonWriter.write(name), one, other);
                    boolean isTaken = isTaken(() -> one.put(name, "value of " + name));
                    assertThat(isTaken(
                                    () -> assertThat(other.get(name)).as(what).contains("value of " + name)))
                            .as(what)
                            .isEqualTo(isTaken);
                    if (isTaken) {
                        written.put(name, "value of " + name);
                    }
                }
            }
        }
        written.forEach(
                (name, value) -> assertThat(session.keyValues().get(name).map(KeyValue::text))
                        .as("seed %d, name %s", seed, JsonWriter.write(name))
                        .contains(value));
    }

    @Test
    @Tag("case-100")
    @Tag("random")
    void anyTextIsTheSameLockAndServiceAtBothDoors() {
        long seed = TestSeeds.seed();
        RandomNames names = new RandomNames(new Random(seed));
        for (Door one : doors) {
            for (Door other : doors) {
                String name = "x" + names.next();
                String what = "seed %d, name %s, from %s to %s".formatted(seed, JsonWriter.write(name), one, other);
                AtomicReference<String> lease = new AtomicReference<>();
                boolean isTaken = isTaken(() -> lease.set(one.lock(name).orElseThrow()));
                assertThat(isTaken(() -> assertThat(other.lock(name)).as(what).isEmpty()))
                        .as(what)
                        .isEqualTo(isTaken);
                if (isTaken) {
                    assertThat(other.release(lease.get())).as(what).isTrue();
                    one.register(name, name);
                    await(what).atMost(JarProcess.PATIENCE).until(() -> other.find(name)
                            .equals(Set.of(name)));
                }
            }
        }
    }

    /** The section {@code cap} has names of services and maps. */
    @Test
    @Tag("case-100")
    @Tag("random")
    void anyTextIsTheSameNameInAConfigurationOrRefused(@TempDir Path directory) throws IOException {
        long seed = TestSeeds.seed();
        RandomNames names = new RandomNames(new Random(seed));
        for (int i = 0; i < 100; i++) {
            String name = names.next();
            Path file = Files.writeString(
                    directory.resolve("balsa.yaml"),
                    """
                    cluster: {id: c}
                    node: {id: n1, data_directory: data}
                    nodes: [{id: n1, address: localhost, port: 7101}]
                    cap: {services: {%s: ap}}
                    """
                            .formatted(JsonWriter.write(name)));
            boolean isText = StandardCharsets.UTF_8.newEncoder().canEncode(name);
            try {
                assertThat(ServerConfig.read(file).cap().orElseThrow().rules().services())
                        .as("seed %d, name %s", seed, JsonWriter.write(name))
                        .containsOnlyKeys(name);
                assertThat(isText).isTrue();
            } catch (ConfigException refused) {
                assertThat(isText)
                        .as("seed %d, name %s: %s", seed, JsonWriter.write(name), refused)
                        .isFalse();
            }
        }
    }

    private static boolean isTaken(Runnable request) {
        try {
            request.run();
            return true;
        } catch (Door.RefusedException refused) {
            return false;
        }
    }
}
