package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.CapClient;
import io.balsa.server.support.Browser;
import io.balsa.server.support.FaultyNetwork;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.session.ServiceInstance;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console of a leader whose followers are frozen or cut off while their connections stay open, in a browser. */
@Tag("processes")
@Tag("full")
class ConsoleOfProcessesIT {
    @AutoClose
    private static Browser browser;

    @AutoClose
    private static JarCluster cluster;

    private static FaultyNetwork network;

    private String leader;
    private List<String> followers;

    @BeforeAll
    static void start(@TempDir Path directory) {
        browser = Browser.start(directory);
        browser.resize(1280, 800);
        cluster = JarCluster.of(directory, 3);
        cluster.serveHttp();
        cluster.addConfiguration(
                "cap: {services: {cache: ap}, availability: {degradation: {auto_degradation: false}}}");
        network = cluster.behindFaultyNetwork();
        cluster.startAll();
    }

    @BeforeEach
    void visitTheLeader() {
        cluster.cli("health", "--wait=3m").succeeded();
        leader = cluster.awaitLeader();
        followers = cluster.ids().stream().filter(id -> !id.equals(leader)).toList();
        browser.visit("http://" + cluster.httpAddress(leader) + "/");
        browser.awaitAll("#health", "Healthy");
        browser.awaitAll("#members tbody", "leader");
        browser.run(
                """
                window.claims = new Set();
                new MutationObserver(() => {
                  const members = document.querySelector('#members');
                  if (members.querySelector('#advice').hidden) return;
                  claims.add(members.querySelector('#advice').textContent);
                  if (members.querySelector('td.good')) claims.add('green');
                }).observe(document.querySelector('#members'), {subtree: true, childList: true, attributes: true});""");
    }

    /** The browser also reports each failed request. */
    @AfterEach
    void noScriptHasFailed() {
        network.heal();
        browser.visit("about:blank");
        assertThat(browser.messages()).allMatch(message -> message.contains("/v1/"));
    }

    /** Each advice that the list of members has had, and "green" if a member was green beside one. */
    private static List<String> claims() {
        return ((List<?>) browser.run("return [...claims]"))
                .stream().map(String.class::cast).toList();
    }

    @Test
    void frozenFollowersStayMarkedAfterTheLeaderHasSteppedDown() {
        followers.forEach(id -> cluster.node(id).signal("STOP"));
        try {
            browser.awaitAll("#advice", "There is no connection to " + followers.get(0), followers.get(1));
            assertThat(claims()).allMatch(claim -> claim.startsWith("There is no "));
        } finally {
            followers.forEach(id -> cluster.node(id).signal("CONT"));
        }
        browser.awaitText("#health", text -> text.startsWith("Healthy"));
        browser.awaitText("#members", text -> !text.matches("(?s).*(silent|not connected|There is no).*"));
    }

    @Test
    void aNodeInAPartitionIsGrayListsApServicesAndOverwritesNothingWhenItHeals() {
        cluster.put("pool", "before");
        browser.run("location.hash = 'key=pool'");
        browser.click("#key", "Edit");
        browser.fill("#key-text", "of the minority");
        browser.navigate("#to-overview");
        for (String follower : followers) {
            network.cut(leader, follower);
            network.cut(follower, leader);
        }
        browser.awaitAll("#banner", "Node " + leader + " has no leader");
        browser.awaitAll("#advice", "There is no connection to " + followers.get(0), followers.get(1));
        assertThat(claims()).doesNotContain("green");
        assertThat(network.droppedBytes()).isPositive();
        cluster.put("pool", "of the majority");

        try (CapClient client = CapClient.connect(cluster.address(leader), JarProcess.PATIENCE)) {
            client.registry(Duration.ofHours(1))
                    .register(ServiceInstance.of("cache", "c1", "127.0.0.1", 6379))
                    .join();
        }
        browser.navigate("#to-services");
        browser.click("#services", "c1");
        browser.awaitAll("#instance", "127.0.0.1:6379");
        browser.navigate("#to-keys");
        browser.awaitAll("#key", "Not confirmed for at least", "last known");
        assertThat(browser.text("#key-value")).isEqualTo("before");

        network.heal();
        browser.awaitText("#key-value", "of the majority"::equals);
        browser.awaitText("#page", text -> !text.contains("Not confirmed") && !text.contains("has no leader"));
        browser.click("#key", "Save");
        browser.awaitAll("#key-warning", "Nothing was saved: the key was changed meanwhile", "Overwrite");
        assertThat(browser.value("#key-text")).isEqualTo("of the minority");
        assertThat(HttpApiClient.of(cluster.httpAddress(leader))
                        .get("/v1/key?name=pool")
                        .get("value"))
                .isEqualTo("of the majority");
        browser.run("window.confirm = () => true");
        browser.click("#key", "Cancel");
    }
}
