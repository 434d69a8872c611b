package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.node.ServedNode;
import io.balsa.server.support.EventReader;
import io.balsa.server.support.HttpApiClient;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Watches over HTTP that omit the values. */
@Timeout(TestTimeouts.TEST_SECONDS)
class HttpKeysOnlyWatchTest {
    private static ServedNode node;
    private static StateClient application;
    private static KeyValues values;
    private static HttpApiClient http;

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = ServedNode.alone(directory);
        application = node.node().withoutSession(SessionOptions.defaults());
        values = application.keyValues();
        http = HttpApiClient.of(node.http());
    }

    @AfterAll
    static void stop() {
        application.close();
        node.close();
    }

    @SuppressWarnings("unchecked") // The field is an array of objects.
    private static List<Map<String, Object>> keysOf(Map<String, Object> event) {
        return (List<Map<String, Object>>) event.get("keys");
    }

    /** The values exceed what a watch with values may begin with. */
    @Test
    void aWatchOfAPrefixHasNoValuesAndResumes() {
        for (int i = 0; i < 17; i++) {
            values.put("large/" + i, new byte[1 << 20]);
        }
        String path = "/v1/watch/keys?prefix=large/&keysOnly=true";
        String lastId;
        try (EventReader events = EventReader.open(http, path, "")) {
            assertThat(keysOf(events.next())).hasSize(17).allSatisfy(key -> assertThat(key)
                    .containsOnlyKeys("key", "exists", "revision", "createRevision", "version"));
            lastId = events.lastId();
        }
        values.put("large/0", "new");
        try (EventReader events = EventReader.open(http, path, lastId)) {
            assertThat(keysOf(events.next()).get(0))
                    .containsEntry("key", "large/0")
                    .containsEntry("change", "written")
                    .doesNotContainKeys("value", "valueBase64");
        }
    }

    @Test
    void aWatchOfOneKeyHasNoValue() {
        try (EventReader events = EventReader.open(http, "/v1/watch/key?name=one&keysOnly=true", "")) {
            assertThat(events.next()).containsEntry("key", "one").containsEntry("exists", false);
            values.put("one/other", "value");
            values.put("one", "value");
            assertThat(events.next())
                    .containsEntry("key", "one")
                    .containsEntry("exists", true)
                    .containsKey("revision")
                    .doesNotContainKey("value");
            values.delete("one");
            assertThat(events.next()).containsEntry("exists", false);
        }
    }
}
