package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.server.config.MonitoringConfig;
import io.balsa.server.http.Monitoring;
import io.balsa.server.support.Browser;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The console of a node that restarts without its data, and so issues the same revisions again, in a browser. */
@Tag("slow")
class ConsoleGenerationsTest {
    @TempDir
    private static Path directory;

    private static Browser browser;

    private final HostAndPort address = new HostAndPort("127.0.0.1", LocalPorts.free());
    private CoordinationNode node;
    private StateClient client;
    private Monitoring port;

    @BeforeAll
    static void startABrowser() {
        browser = Browser.start(directory);
        browser.resize(1280, 800);
    }

    @AfterAll
    static void stopTheBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void startEmpty() {
        node = OneNode.builder().start();
        node.awaitReady(JarProcess.PATIENCE);
        client = node.withoutSession(SessionOptions.defaults());
    }

    /** The browser also reports each failed request, and gives advice on the sign-in form. */
    @AfterEach
    void noScriptHasFailed() {
        browser.visit("about:blank");
        stop();
        assertThat(browser.messages()).allMatch(message -> message.contains("/v1/") || message.contains("[DOM]"));
    }

    private void serve() {
        port = Monitoring.open(
                MonitoringConfig.of(List.of(address), Duration.ofSeconds(1)), directory, HttpApi.API, Optional.empty());
        port.show(node);
    }

    private void stop() {
        port.close();
        client.close();
        node.close();
    }

    /** Returns the last revision. */
    private long put(String... values) {
        long revision = 0;
        for (String value : values) {
            revision = client.keyValues().put("pool", value);
        }
        return revision;
    }

    private long open(String... values) {
        long revision = put(values);
        serve();
        browser.visit("http://" + address + "/#key=pool");
        browser.awaitText("#key-value", values[values.length - 1]::equals);
        return revision;
    }

    private long restartWith(String... values) {
        stop();
        startEmpty();
        long revision = put(values);
        serve();
        return revision;
    }

    private String stored() {
        return client.keyValues().get("pool").orElseThrow().text();
    }

    /** A hidden page reads nothing, so it learns of a restart only from its next write. */
    private static void setReading(boolean isReading) {
        browser.run("Object.defineProperty(document, 'hidden', {value: " + !isReading + ", configurable: true});"
                + " document.dispatchEvent(new Event('visibilitychange'))");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void anOpenKeyShowsOnlyTheRevisionsOfThePresentGeneration(boolean showsEarlierRevision) {
        long revision = open("old 1", "old 2");
        if (showsEarlierRevision) {
            browser.run("document.querySelector('#key tbody tr:last-child button').click()");
            browser.awaitText("#key-value", "old 1"::equals);
        }
        assertThat(restartWith("new 1", "new 2")).isEqualTo(revision);

        browser.awaitText("#key-value", "new 2"::equals);
        browser.awaitAll("#key tbody", "new 1", "current");
        assertThat(browser.text("main")).doesNotContain("old ");
        browser.click("#key", "Edit");
        browser.fill("#key-text", "mine");
        browser.click("#key", "Save");
        browser.awaitAll("#key-diff", "- new 2", "+ mine");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDraftOverwritesTheSameRevisionOfAnotherGenerationOnlyWithConsent(boolean hasNoticed) {
        long revision = open("old");
        browser.click("#key", "Edit");
        browser.fill("#key-text", "mine");
        setReading(hasNoticed);
        assertThat(restartWith("new")).isEqualTo(revision);
        if (hasNoticed) {
            browser.awaitText("#key-value", "new"::equals);
        }

        for (int saves = 0; saves < 2; saves++) {
            browser.click("#key", "Save");
            browser.awaitAll("#key-problem", "Nothing was saved: the cluster has lost its data or was restored");
        }
        setReading(true);
        browser.awaitAll("#key-changes", "from the cluster's former data", "- old", "+ new");
        assertThat(stored()).isEqualTo("new");
        browser.click("#key", "Overwrite revision " + revision);
        browser.awaitAll("#key-status", "The value is stored");
        assertThat(stored()).isEqualTo("mine");
    }

    @Test
    @Tag("full")
    void theConsentToOverwriteEndsWithItsGeneration() {
        open("first");
        browser.click("#key", "Edit");
        browser.fill("#key-text", "mine");
        long revision = put("second");
        browser.click("#key", "Save");
        browser.awaitAll("#key-override", "Overwrite revision " + revision);
        setReading(false);
        assertThat(restartWith("new 1", "new 2")).isEqualTo(revision);

        browser.click("#key", "Overwrite revision " + revision);
        browser.awaitAll("#key-problem", "Nothing was saved: the cluster has lost its data");
        assertThat(stored()).isEqualTo("new 2");
    }

    @Test
    @Tag("full")
    void aDeletionSparesTheSameRevisionOfAnotherGeneration() {
        long revision = open("old");
        browser.click("#key", "Delete…");
        assertThat(restartWith("new")).isEqualTo(revision);

        browser.click("#key", "Delete this key");
        browser.awaitAll("#key-problem", "Nothing was deleted: the cluster has lost its data");
        browser.awaitText("#key-value", "new"::equals);
        assertThat(stored()).isEqualTo("new");
    }

    @Test
    @Tag("full")
    void aDraftCreatesItsKeyInAClusterThatIsStillEmpty() {
        open("old");
        browser.click("#key", "Edit");
        browser.fill("#key-text", "mine");
        restartWith();
        browser.awaitAll("main", "The key has no value.", "There are no keys.");

        browser.click("#key", "Save");
        browser.click("#key", "Create it again");
        browser.awaitAll("#keys tbody", "mine");
        assertThat(browser.text("#key-status")).startsWith("The value is stored");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nobody", "alice", "bob"})
    @Tag("full")
    void theDraftOfAUserOutlastsTheLossOfAllUsersButReachesNoOtherUser(String next) {
        addUser("alice");
        put("old");
        serve();
        browser.visit("http://" + address + "/#key=pool");
        signIn("alice");
        browser.click("#key", "Edit");
        browser.fill("#key-text", "mine");
        restartWith();
        browser.awaitAll("main", "The key has no value.", "There are no keys.");
        assertThat(browser.text("#top")).doesNotContain("alice");
        assertThat(browser.value("#key-text")).isEqualTo("mine");

        if (!next.equals("nobody")) {
            addUser(next);
            if (next.equals("bob")) {
                browser.awaitAll("#sign-in-problem", "kept only for alice");
                signIn(next);
            }
            browser.awaitAll("#user", "Signed in as " + next);
        }
        if (next.equals("bob")) {
            assertThat(browser.value("#key-text")).isEmpty();
        } else {
            browser.click("#key", "Save");
            browser.awaitAll("#key-problem", "Nothing was saved");
            browser.click("#key", "Create it again");
            browser.awaitAll("#key-status", "The value is stored");
            assertThat(stored()).isEqualTo("mine");
        }
    }

    private void addUser(String name) {
        client.users().add(name, Optional.of("secret"), Set.of(Users.ADMIN), false);
    }

    private static void signIn(String name) {
        browser.awaitText("body", text -> text.startsWith("Sign in to Balsa"));
        browser.fill("#sign-in-name", name);
        browser.fill("#sign-in-secret", "secret");
        browser.click("#sign-in", "Sign in");
    }

    /** That write gives the cluster its generation, which the page does not know yet. */
    @Test
    @Tag("full")
    void anEditRightAfterTheFirstWriteOfAClusterIsNoConflict() {
        serve();
        browser.visit("http://" + address + "/#keys");
        browser.awaitAll("#keys", "There are no keys.");
        assertThat(node.generation()).isZero();
        setReading(false);
        browser.click("#keys", "New key");
        browser.fill("#key-new-name", "pool");
        browser.fill("#key-text", "first");
        browser.click("#key", "Save");
        browser.click("#key", "Edit");
        browser.fill("#key-text", "second");
        browser.click("#key", "Save");
        browser.awaitText("#key-value", "second"::equals);
        assertThat(stored()).isEqualTo("second");
    }
}
