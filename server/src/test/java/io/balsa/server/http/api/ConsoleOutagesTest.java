package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.http.Monitoring;
import io.balsa.server.support.Browser;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The console of a cluster of three whose nodes stop, are cut off or respond slowly, in a browser. */
@Tag("slow")
class ConsoleOutagesTest {
    @TempDir
    private static Path directory;

    private static Browser browser;

    private LocalCluster cluster;
    private Monitoring port;
    private String leader;
    private List<String> followers;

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
    void startACluster() {
        port = HttpPorts.open(directory, HttpApi.API);
        // The election timeout is longer than the delays of a busy machine, so the leader stays.
        cluster = LocalCluster.start(3, each -> each.clusterId("shop").electionTimeout(Duration.ofSeconds(3)));
        leader = cluster.awaitLeader(JarProcess.PATIENCE);
        followers = cluster.ids().stream().filter(id -> !id.equals(leader)).toList();
        try (StateClient client = cluster.node(leader).withoutSession(SessionOptions.defaults())) {
            Duration hour = Duration.ofHours(1);
            client.keyValues().put("still", "there");
            client.registerServiceAsync(ServiceInstance.of("shop", "well", "10.0.0.9", 1), hour)
                    .join();
            client.registerServiceAsync(
                            ServiceInstance.of("shop", "ill", "10.0.0.9", 2).withStatus(ServiceStatus.UNHEALTHY), hour)
                    .join();
            client.acquireLockAsync(LockRequest.exclusive("job", hour), Optional.empty())
                    .join();
        }
    }

    /** The browser also reports each failed request. */
    @AfterEach
    void noScriptHasFailed() {
        browser.visit("about:blank");
        port.close();
        cluster.close();
        assertThat(browser.messages()).allMatch(message -> message.contains("/v1/"));
    }

    private static String pageOf(Monitoring port) {
        return "http://" + port.addresses().get(0) + "/";
    }

    private void visit(String node, String fragment) {
        port.show(cluster.node(node));
        browser.visit(pageOf(port) + fragment);
    }

    private static void assertOld(String part) {
        browser.awaitText(part + " .age", text -> text.startsWith("Not confirmed for at least"));
        assertThat(browser.run("const part = document.querySelector('" + part
                        + "'); return [...part.querySelectorAll('td.good')]"
                        + ".every(cell => getComputedStyle(cell).color === getComputedStyle(part).color)"))
                .isEqualTo(true);
    }

    /** The colour belongs to the text, which changes in the same step. */
    private static void assertHeadline(String style, String beginning) {
        browser.awaitText("#health", text -> text.startsWith(beginning));
        assertThat(browser.run("return document.querySelector('#health').className"))
                .isEqualTo(style);
    }

    @Test
    @Tag("full")
    void aFollowersConsoleShowsAndChangesTheSameAsTheLeaders() {
        visit(followers.get(0), "");
        assertHeadline("good", "Healthy: " + leader + " leads, 3 of 3 voters work");
        browser.awaitAll("#details", "This is the page of " + followers.get(0));
        browser.awaitAll("#members tbody", leader + "\tleader", followers.get(1) + "\tvoter");
        browser.awaitText("#to-services .count", "1"::equals);
        browser.navigate("#to-locks");
        browser.click("#locks", "job");
        browser.awaitAll("#lock", "holds it");

        browser.navigate("#to-keys");
        browser.click("#keys", "still");
        save("changed");
        browser.awaitAll("#key-diff", "- there", "+ changed");
        assertStored("changed");
    }

    @Test
    @Tag("full")
    void onlyTheLeaderKnowsForHowLongItHasLed() {
        cluster.stop(followers.get(0));
        cluster.start(followers.get(0));
        visit(followers.get(0), "");
        browser.awaitText("#summary", (leader + " leads")::equals);
        assertThat(browser.text("#details"))
                .startsWith("in term ")
                .contains("in contact with it for", "only the page of " + leader + " says since when it leads");
        browser.navigate("#to-leaders");
        browser.awaitAll("#leaders tbody", leader + "\t", "\tat least ");

        try (Monitoring own = HttpPorts.open(cluster.node(leader), directory)) {
            browser.visit(pageOf(own) + "#leaders");
            browser.awaitAll("#leaders tbody", leader + "\t");
            assertThat(browser.text("#details") + browser.text("#leaders tbody tr"))
                    .startsWith("for ")
                    .doesNotContain("at least");
            browser.visit("about:blank");
        }
    }

    private static void save(String text) {
        browser.click("#key", "Edit");
        browser.fill("#key-text", text);
        browser.click("#key", "Save");
    }

    private void assertStored(String text) {
        try (StateClient client = cluster.node(followers.get(1)).withoutSession(SessionOptions.defaults())) {
            assertThat(client.keyValues().get("still").orElseThrow().text()).isEqualTo(text);
        }
    }

    @Test
    @Tag("full")
    void theMinorityOfAPartitionIsGrayAndOverwritesNothingWhenItHeals() {
        visit(leader, "#key=still");
        browser.click("#key", "Edit");
        browser.fill("#key-text", "of the minority");
        cluster.cutOff(leader);
        browser.awaitAll("#banner", "Node " + leader + " has no leader");
        cluster.awaitLeader(JarProcess.PATIENCE);
        try (StateClient client = cluster.node(followers.get(0)).withoutSession(SessionOptions.defaults())) {
            client.keyValues().put("still", "of the majority");
        }
        assertOld("#key");
        assertOld("#keys");
        assertThat(browser.text("#key-value")).isEqualTo("there");

        cluster.heal();
        browser.awaitText("#key-value", "of the majority"::equals);
        browser.awaitText("#page", text -> !text.contains("Not confirmed") && !text.contains("has no leader"));
        browser.click("#key", "Save");
        browser.awaitAll("#key-problem", "Nothing was saved: the key was changed meanwhile");
        assertThat(browser.value("#key-text")).isEqualTo("of the minority");
        assertStored("of the majority");
    }

    @Test
    @Tag("full")
    void aNodeWithoutALeaderSaysWhatIsMissingAndWhatToDo() {
        visit(leader, "#instance=shop&instance=well&lock=job");
        browser.awaitAll("#lock", "holds it");
        browser.awaitAll("#locks tbody", "job");
        browser.navigate("#to-overview");
        assertHeadline("good", "Healthy: " + leader + " leads, 3 of 3 voters work, and the cluster survives 1");
        assertThat(browser.text("#to-overview .count")).isEmpty();
        cluster.stop(followers.get(0));
        assertHeadline("bad", "Not healthy: " + leader + " leads, 2 of 3 voters work, and the cluster stops if");
        assertThat(browser.text("#to-overview .count.alarming")).isNotEmpty();
        cluster.stop(followers.get(1));

        browser.awaitText("#summary", "There is no leader"::equals);
        assertHeadline("bad", "Not healthy: there is no leader");
        browser.awaitText(
                "#advice",
                text -> text.matches(
                        "There is no connection to " + followers.get(0) + " \\(127.*\\) and " + followers.get(1)
                                + " \\(127.*\\)\\. 2 of the 3 voters must run .* Start the missing nodes.*"));
        assertThat(browser.text("#members .age")).isEmpty();
        assertThat(browser.run("return document.title")).asString().startsWith("No leader");
        browser.navigate("#to-keys");
        browser.awaitAll("#keys tbody", "there");
        assertOld("#keys");
        browser.navigate("#to-services");
        assertOld("#services");
        assertOld("#instance");
        browser.navigate("#to-leaders");
        browser.awaitText("#leaders .note", text -> text.startsWith("There has been no leader for"));
        for (String view : List.of("groups", "sagas")) {
            browser.navigate("#to-" + view);
            browser.awaitAll("#" + view, "Nothing is shown, since the node has no leader.");
        }

        // No read is sent that would wait for a leader.
        browser.requests();
        browser.resize(1280, 300);
        browser.navigate("#to-locks");
        assertOld("#lock");
        assertOld("#locks");
        browser.run("document.querySelector('#locks').scrollIntoView()");
        String before = browser.text("#details");
        browser.awaitText("#details", text -> !text.equals(before));
        assertThat(browser.requests()).noneMatch(url -> url.matches(".*/v1/(lock|partition|saga).*"));
        assertThat(browser.text("#banner")).contains("has no leader");
        assertThat(browser.isInView("#banner")).isTrue();
        browser.resize(1280, 800);

        browser.fill("#locks-prefix", "other");
        browser.awaitAll("#locks", "Nothing is shown, since the node has no leader.");
        assertThat(browser.text("#locks")).doesNotContain("job");
        browser.navigate("#to-services");
        browser.run("document.querySelector('#services-urgent').click()");
        browser.awaitText("#services tbody", text -> text.contains("ill") && !text.contains("well"));
        assertOld("#services");
    }

    @Test
    @Tag("full")
    void thePageOfANodeThatHasStoppedIsOldUntilItRespondsAgain() {
        visit(leader, "#services");
        browser.awaitAll("#services tbody", "well");
        browser.navigate("#to-overview");
        browser.awaitText("#health", text -> text.startsWith("Healthy"));
        browser.awaitAll("#members", "connected");
        browser.run("window.realFetch = fetch; window.fetch = () => Promise.reject(new TypeError('Failed to fetch'))");
        browser.awaitAll("#banner", "The node does not respond");
        assertOld("#cluster");
        assertOld("#members");
        assertThat(browser.run("return document.title")).isEqualTo("No response – Balsa shop");

        browser.navigate("#to-services");
        assertOld("#services");
        browser.run("document.querySelector('#services-urgent').click()");
        browser.awaitAll("#services", "Nothing is shown, since the node does not respond");
        assertThat(browser.text("#services")).doesNotContain("well");

        browser.run("window.fetch = realFetch");
        browser.awaitAll("#services tbody", "ill");
        browser.awaitText("#page", text -> !text.contains("Not confirmed") && !text.contains("does not respond"));
    }

    @Test
    @Tag("full")
    void rowsWaitForALateFirstStatusAndAreThenGray() {
        followers.forEach(cluster::stop);
        Awaitility.await()
                .atMost(JarProcess.PATIENCE)
                .until(() -> cluster.node(leader).status().leader().isEmpty());
        Map<?, ?> script = (Map<?, ?>)
                browser.command(
                        "Page.addScriptToEvaluateOnNewDocument",
                        Map.of(
                                "source",
                                """
                        const real = fetch;
                        const released = new Promise(resolve => window.release = resolve);
                        window.fetch = (url, options) => url.pathname === '/v1/status'
                          ? released.then(() => real(url, options)) : real(url, options);"""));
        visit(leader, "#services");
        browser.command("Page.removeScriptToEvaluateOnNewDocument", Map.of("identifier", script.get("identifier")));
        // Only the status says whether the node has loaded its data.
        browser.awaitAll("#services", "Nothing is shown, since the node does not respond");
        browser.awaitAll("#banner", "The node does not respond");
        browser.awaitText("#to-locks .count", "?"::equals);

        browser.run("release()");
        browser.awaitAll("#banner", "has no leader");
        browser.awaitAll("#services tbody", "well");
        assertOld("#services");
    }

    @Test
    void aRestartedNodeShowsNothingOfItsStateUntilThatIsLoaded() {
        cluster.ids().forEach(cluster::stop);
        cluster.start(leader);
        visit(leader, "#key=still&instance=shop&instance=well");
        browser.run(
                """
                window.claims = new Set();
                new MutationObserver(() => {
                  const claims = /No service|no keys|no value|no longer|No lock|No saga|no partition|lock is free/g;
                  for (const claim of document.body.textContent.match(claims) ?? []) window.claims.add(claim);
                }).observe(document.body, {subtree: true, childList: true, characterData: true});""");
        for (List<String> view : List.of(List.of("keys", "key"), List.of("services", "instance"))) {
            browser.navigate("#to-" + view.getFirst());
            view.forEach(part -> browser.awaitAll("#" + part + " .absence", "not loaded yet"));
        }
        assertThat(browser.text("#to-services .count")).isEqualTo("?");
        assertThat(browser.text("#details")).doesNotContain("The state takes");

        cluster.start(followers.get(0));
        browser.awaitAll("#services tbody", "well", "ill");
        browser.awaitAll("#instance tbody", "10.0.0.9:1");
        browser.navigate("#to-keys");
        browser.awaitText("#key-value", "there"::equals);
        assertThat(browser.run("return [...claims]")).isEqualTo(List.of());
    }

    @Test
    @Tag("full")
    void whatWasReadWithoutALeaderIsNotCurrentJustBecauseOneIsBack() {
        visit(leader, "#key=still");
        browser.awaitAll("#key tbody", "current");
        followers.forEach(cluster::stop);
        browser.awaitAll("#key tbody", "last known");
        browser.run("const real = fetch; window.fetch = (url, options) =>"
                + " url.pathname === '/v1/keys' ? new Promise(() => {}) : real(url, options)");

        cluster.heal();
        browser.awaitText("#summary", text -> text.endsWith("leads"));
        assertThat(browser.text("#key .age")).startsWith("Not confirmed");
        assertThat(browser.text("#keys .age")).startsWith("Not confirmed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void anEditOnAFollowerOutlastsAFailoverAndIsAppliedOnce(boolean savesWithoutALeader) {
        visit(followers.get(0), "#key=still");
        browser.click("#key", "Edit");
        browser.fill("#key-text", "changed");
        cluster.stop(leader);
        if (savesWithoutALeader) {
            // This keeps the election from ending before the save has failed.
            cluster.stop(followers.get(1));
            browser.click("#key", "Save");
            browser.awaitText("#key-problem", text -> text.matches("(Nothing was saved|The change may or may not).*"));
            cluster.start(followers.get(1));
        }
        String successor = cluster.awaitLeader(JarProcess.PATIENCE);
        browser.awaitText("#summary", (successor + " leads")::equals);
        assertThat(browser.value("#key-text")).isEqualTo("changed");

        browser.click("#key", "Save");
        assertSavedOnce();
    }

    @Test
    @Tag("full")
    void aSaveOnAFollowerThatIsInFlightDuringAFailoverIsAppliedOnce() {
        visit(followers.get(0), "#key=still");
        browser.click("#key", "Edit");
        browser.fill("#key-text", "changed");
        cluster.cutOff(leader);
        browser.click("#key", "Save");
        String successor = cluster.awaitLeader(JarProcess.PATIENCE);
        browser.awaitText("#summary", (successor + " leads")::equals);
        browser.awaitText("#key-status", text -> !text.equals("Saving…"));
        // The election may take longer than the request's timeout. The page then asks the reader to save again.
        if (!browser.text("#key-problem").isEmpty()) {
            browser.click("#key", "Save");
        }
        assertSavedOnce();
    }

    /** The cluster's clock stops without a leader, while that of the page goes on for longer than the TTL. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void aSaveThroughAFailoverKeepsTheTimeThatTheClusterHasLeft(boolean losesQuorum) {
        Duration ttl = Duration.ofDays(1);
        try (StateClient client = cluster.node(leader).withoutSession(SessionOptions.defaults())) {
            client.keyValues().put("lease", "old", Lifetime.of(ttl));
        }
        visit(followers.get(0), "#key=lease");
        browser.click("#key", "Edit");
        browser.fill("#key-text", "changed");
        // No later read tells the page the time that is left.
        browser.run("const real = fetch; window.fetch = (url, options) =>"
                + " url.pathname === '/v1/keys' ? new Promise(() => {}) : real(url, options); keyPanel.refresh();"
                + " const now = Date.now; Date.now = () => now() + " + 2 * ttl.toMillis());
        cluster.stop(leader);
        if (losesQuorum) {
            cluster.stop(followers.get(1));
            browser.click("#key", "Save");
            browser.awaitText("#key-problem", text -> text.matches("(Nothing was saved|The change may or may not).*"));
            cluster.start(followers.get(1));
        }
        browser.awaitText("#summary", (cluster.awaitLeader(JarProcess.PATIENCE) + " leads")::equals);

        browser.click("#key", "Save");
        browser.awaitAll("#key-status", "The value is stored");
        try (StateClient client = cluster.node(followers.get(1)).withoutSession(SessionOptions.defaults())) {
            KeyValue stored = client.keyValues().get("lease").orElseThrow();
            assertThat(stored.text()).isEqualTo("changed");
            assertThat(stored.remaining().orElseThrow()).isBetween(ttl.minusHours(1), ttl.minusMillis(1));
        }
    }

    private void assertSavedOnce() {
        browser.awaitAll("#key-status", "The value is stored");
        browser.awaitAll("#key-diff", "- there", "+ changed");
        assertThat(browser.text("#key tbody").strip().lines()).hasSize(2);
        assertStored("changed");
    }

    @Test
    @Tag("full")
    void aWorkerWithoutALeaderClaimsNothingAboutTheCluster() {
        String first = "127.0.0.1:" + LocalPorts.free();
        String second = "127.0.0.1:" + LocalPorts.free();
        Function<String, CoordinationNode> start = id -> CoordinationNode.builder(id)
                .member("v1", first)
                .worker("w1", second)
                .inMemory()
                .start();
        try (Monitoring own = HttpPorts.open(directory, HttpApi.API);
                CoordinationNode worker = start.apply("w1")) {
            try (CoordinationNode voter = start.apply("v1")) {
                voter.awaitReady(JarProcess.PATIENCE);
                worker.awaitReady(JarProcess.PATIENCE);
            }
            own.show(worker);
            browser.visit(pageOf(own));
            browser.awaitAll("#banner", "It does not vote, so the cluster may still work");
        }
    }
}
