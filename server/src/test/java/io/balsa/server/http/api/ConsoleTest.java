package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.Partitions;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.http.Monitoring;
import io.balsa.server.support.Browser;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.node.LocalCluster;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.transaction.saga.Saga;
import io.balsa.transaction.saga.Sagas;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console of a node, in a browser. Each test uses its own names. */
@Tag("slow")
class ConsoleTest {
    private static final String NASTY = "<img src=x onerror=alert(1)>\"'&amp;</script>";
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @TempDir
    private static Path directory;

    private static Browser browser;
    private static Monitoring monitoring;
    private static CoordinationNode node;
    private static Session session;

    @BeforeAll
    static void startANodeAndABrowser() {
        browser = Browser.start(directory);
        monitoring = HttpPorts.open(directory, HttpApi.API);
        node = OneNode.builder()
                .clusterId("shop")
                .metadata("n1", Map.of("rack", "12", "note", NASTY))
                .start();
        monitoring.show(node);
        node.awaitReady(JarProcess.PATIENCE);
        session = node.openSession(
                SessionOptions.builder().clientName("app " + NASTY).build());
    }

    @AfterAll
    static void stopThem() {
        if (session != null) {
            session.close();
            node.close();
            monitoring.close();
        }
        if (browser != null) {
            browser.close();
        }
    }

    private static String pageOf(Monitoring port) {
        return "http://" + port.addresses().get(0) + "/";
    }

    /** High enough for all parts to be in view. */
    @BeforeEach
    void visit() {
        browser.visit("about:blank");
        // Those of an earlier test.
        browser.requests();
        browser.messages();
        browser.resize(1280, 20_000);
        browser.visit(pageOf(monitoring));
        browser.awaitText("#summary", "n1 leads"::equals);
    }

    @AfterEach
    void theBrowserHasAskedNoOtherHostAndReportedNoError() {
        assertThat(browser.requests()).isNotEmpty().allMatch(url -> url.startsWith(pageOf(monitoring)));
        assertThat(browser.messages()).isEmpty();
    }

    private static void awaitAll(String place, String... parts) {
        browser.awaitText(place, text -> Stream.of(parts).allMatch(text::contains));
    }

    @Test
    void eachPartShowsWhatTheClusterHas() {
        session.locks().acquire(LockRequest.exclusive("part-lock", MINUTE));
        session.services().register(ServiceInstance.of("part-service", "i1", "10.0.0.9", 8080));
        session.keyValues().put("part/text", "first line\nsecond line");
        session.keyValues().put("part/binary", new byte[] {(byte) 0xff, 0, 1});
        session.keyValues().put("part/long", "x".repeat(5_000));
        session.keyValues().put("part/none", "");

        assertThat(browser.text("#cluster-name")).isEqualTo("shop");
        String address = node.members().addresses().get(node.id());
        awaitAll("#members tbody", "leader", address, "note=" + NASTY + ", rack=12");
        awaitAll("#locks tbody", "part-lock", "app ");
        awaitAll("#services tbody", "part-service", "10.0.0.9:8080");
        browser.click("#keys", "part/");
        awaitAll(
                "#keys tbody",
                "first line\nsecond line",
                "binary: ff 00 01",
                "x".repeat(HttpKeys.VALUE_BYTES) + "…",
                "5,000",
                "empty");
        browser.awaitText("#leaders tbody", text -> text.contains("n1"));
    }

    @Test
    @Tag("full")
    void aPartitionGroupIsShownWithItsOwnersAndFailures() {
        try (Partitions outbox = Partitions.of(session, "outbox", 4).join(partition -> {
            partition.checkpoint(4711);
            if (partition.number() == 2) {
                throw new IllegalStateException("<b>down</b>");
            }
        })) {
            awaitAll("#groups", "outbox\t4\t1\t0\t1");
            browser.click("#groups", "outbox");
            awaitAll("#group", outbox.instanceId(), "4711", "<b>down</b>", "live");
        }
        browser.awaitText("#group", text -> text.contains("unowned") && !text.matches("(?s).*(live|leaving).*"));
        assertThat(browser.text("#group")).doesNotContain("assigned to");
    }

    @Test
    @Tag("full")
    void aSagaThatWaitsForAHumanIsShown() {
        Saga<String> saga = Saga.named("console")
                .neverRetry(IllegalStateException.class)
                .finalStep("first", call -> {})
                .finalStep("second", call -> {
                    throw new IllegalStateException(NASTY);
                })
                .build();
        try (Sagas sagas = Sagas.on(session, saga)) {
            sagas.start(saga, "4711", "");
            awaitAll("#sagas", "console/4711", "waiting", "second", NASTY, "balsa saga retry");
            browser.fill("#sagas-prefix", "console/48");
            awaitAll("#sagas", "There are no sagas in flight with this prefix.");
            browser.fill("#sagas-prefix", "console/4711");
            browser.click("#sagas", "console/4711");
            awaitAll("#saga", "1. first\tdone", "2. second", "waiting here, after 1 failed attempt", NASTY);

            awaitAll("#keys .note", "Balsa's own records are hidden");
            assertThat(browser.text("#keys tbody")).doesNotContain("saga/");
            browser.fill("#keys-prefix", "saga/console/wait/");
            browser.click("#keys", "4711");
            awaitAll("#key-summary", "It belongs to a saga");
            assertThat(browser.text("#key")).doesNotContain("Edit", "Delete");
        }
    }

    @Test
    @Tag("full")
    void aLockShowsItsFencingToken() {
        long token = session.locks()
                .acquire(LockRequest.exclusive("token-lock", MINUTE))
                .orElseThrow()
                .token();
        awaitAll("#locks tbody", "token-lock\tapp " + NASTY + "\t" + token + "\t");
        browser.click("#locks", "token-lock");
        awaitAll("#lock tbody", "holds it\t" + token + "\t");
    }

    @Test
    @Tag("full")
    void anInstanceShowsItsMetadataWeightAndWhyItsCheckFails() {
        long index = session.services()
                .register(ServiceInstance.of("checked", "c1", "127.0.0.1", 1)
                        .withMetadata(Map.of("zone", NASTY))
                        .withWeight(7));
        session.services()
                .reportCheckAsync("checked", "c1", index, true, "Connection refused " + "😀".repeat(200))
                .join();
        awaitAll("#services tbody", "\t7\tunhealthy, its check fails: Connection refused 😀");
        browser.click("#services", "c1");
        awaitAll("#instance", "Instance checked/c1", "Weight\t7", "Metadata: zone\t" + NASTY, "Connection refused");
    }

    @Test
    @Tag("full")
    void aChangeAppearsWithoutAReload() {
        browser.fill("#keys-prefix", "change/");
        browser.run("document.changed = 'still this page'");
        session.keyValues().put("change/key", "before");
        browser.awaitText("#keys tbody", text -> text.contains("before"));
        session.keyValues().put("change/key", "after");
        browser.awaitText("#keys tbody", text -> text.contains("after") && !text.contains("before"));
        session.keyValues().delete("change/key");
        browser.awaitText("#keys", text -> text.contains("There are no keys with this prefix."));
        assertThat(browser.run("return document.changed")).isEqualTo("still this page");
    }

    @Test
    @Tag("case-103")
    @Tag("full")
    void hiddenCharactersOfNamesAreShown() {
        session.locks().acquire(LockRequest.exclusive("hidden a\nb\033[2J\u202ec\u2028\udb40\udc41", MINUTE));
        browser.awaitText("#locks tbody", text -> text.contains("hidden a\\nb\\u001b[2J\\u202ec\\u2028\\udb40\\udc41"));
    }

    @Test
    @Tag("full")
    void textsOfUsersStayTexts() {
        String lock = "nasty " + NASTY;
        session.locks().acquire(LockRequest.exclusive(lock, MINUTE).showing(NASTY));
        session.services().register(ServiceInstance.of("nasty " + NASTY, NASTY, "10.0.0.9", 1));
        session.keyValues().put("nasty " + NASTY, NASTY);

        awaitAll("#locks tbody", lock, "app " + NASTY);
        browser.awaitText("#services tbody", text -> text.contains("nasty " + NASTY));
        // The name has a slash.
        browser.click("#keys", "nasty " + NASTY.replace("script>", ""));
        browser.click("#keys", "script>");
        awaitAll("#key", "Key nasty " + NASTY);
        browser.awaitText("#key-value", NASTY::equals);
        browser.run(
                "[...document.querySelectorAll('#locks tbody button')].find(b => b.textContent.startsWith('nasty')).click()");
        awaitAll("#lock", "Lock " + lock, "holds it");
        assertThat(browser.text("#lock tbody")).contains(NASTY);
        assertThat(browser.run("return document.querySelectorAll('img, body script').length"))
                .isEqualTo(0);
    }

    @Test
    @Tag("full")
    void theKeyboardReachesEverything() {
        LockGrant grant = session.locks()
                .acquire(LockRequest.exclusive("keyboard-1", MINUTE))
                .orElseThrow();
        session.locks().acquire(LockRequest.exclusive("keyboard-2", MINUTE));

        browser.press(Browser.TAB);
        assertThat(focused()).isEqualTo("locks-prefix");
        browser.press("keyboard-");
        browser.awaitText("#locks tbody", text -> text.startsWith("keyboard-1") && text.contains("keyboard-2"));
        browser.press(Browser.TAB.repeat(3));
        assertThat(focused()).isEqualTo("keyboard-2");
        // The focus stays on the lock although the row before it goes.
        session.locks().release(grant.id());
        browser.awaitText("#locks tbody", text -> text.startsWith("keyboard-2"));
        assertThat(focused()).isEqualTo("keyboard-2");

        browser.press(Browser.ENTER);
        assertThat(focused()).isEqualTo("lock-title");
        browser.awaitText("#lock tbody", text -> text.contains("holds it"));
        browser.press(Browser.TAB);
        assertThat(focused()).isEqualTo("lock-close");
        browser.press(Browser.ENTER);
        assertThat(focused()).isEqualTo("keyboard-2");
        browser.press(Browser.TAB);
        assertThat(focused()).isEqualTo("services-prefix");
        browser.press("no such service");
        browser.awaitText("#services .note", "There are no services with this prefix."::equals);
        browser.press(Browser.TAB.repeat(2));
        assertThat(focused()).isEqualTo("groups-prefix");
        browser.press("none");
        browser.awaitText("#groups .note", "There are no groups with this prefix."::equals);
        browser.press(Browser.TAB.repeat(2));
        assertThat(focused()).isEqualTo("sagas-prefix");
        browser.press("none");
        browser.awaitText("#sagas .note", "There are no sagas in flight with this prefix."::equals);
        browser.press(Browser.TAB.repeat(2));
        assertThat(focused()).isEqualTo("keys-prefix");
    }

    /** The id of the element with the focus, or else its text. */
    private static Object focused() {
        return browser.run("return document.activeElement.id || document.activeElement.textContent");
    }

    @Test
    @Tag("full")
    void aNarrowScreenNeedsNoHorizontalScrolling() {
        String name = "narrow-" + "x".repeat(400);
        session.locks().acquire(LockRequest.exclusive(name, MINUTE));
        session.services().register(ServiceInstance.of(name, name, "10.0.0.9", 1));
        session.keyValues().put(name, name);
        browser.resize(360, 20_000);
        for (String part : List.of("#locks", "#services", "#keys")) {
            browser.awaitText(part + " tbody", text -> text.contains(name));
        }
        browser.run("document.querySelector('#locks tbody button').click()");
        browser.awaitText("#lock tbody", text -> text.contains("holds it"));
        browser.click("#services", name);
        awaitAll("#instance", "Weight");
        session.keyValues().put(name, name + "!");
        browser.click("#keys", name);
        browser.click("#key", "Edit");
        awaitAll("#key-diff", "!");

        // The heads of the tables are there for screen readers only.
        assertThat(browser.run("return [...document.querySelectorAll('body *')].filter(e => !e.closest('thead'))"
                        + ".filter(e => e.getBoundingClientRect().right > 360 || e.scrollWidth > e.clientWidth && e.clientWidth > 0)"
                        + ".map(e => e.outerHTML)"))
                .isEqualTo(List.of());
        assertThat(browser.run("return document.documentElement.scrollWidth")).isEqualTo(360);
    }

    @Test
    @Tag("full")
    void aNodeWithoutALeaderSaysWhatIsMissingAndWhatToDo(@TempDir Path data) {
        // The election timeout is longer than the delays of a busy machine, so the leader stays.
        try (Monitoring port = HttpPorts.open(data, HttpApi.API);
                LocalCluster cluster = LocalCluster.start(3, each -> each.electionTimeout(Duration.ofSeconds(3)))) {
            String leader = cluster.awaitLeader(JarProcess.PATIENCE);
            List<String> missing =
                    cluster.ids().stream().filter(id -> !id.equals(leader)).toList();
            port.show(cluster.node(leader));
            try (StateClient client = cluster.node(leader).withoutSession(SessionOptions.defaults())) {
                client.keyValues().put("still", "there");
                client.registerServiceAsync(ServiceInstance.of("shop", "1", "10.0.0.9", 1), Duration.ofHours(1))
                        .join();
                client.acquireLockAsync(LockRequest.exclusive("job", Duration.ofHours(1)), Optional.empty())
                        .join();
            }
            browser.visit(pageOf(port) + "#lock=job&instance=shop&instance=1");
            awaitAll("#lock", "holds it");
            awaitAll("#instance", "healthy");
            assertHeadline("good", "Healthy: " + leader + " leads, 3 of 3 voters work, and the cluster survives 1");
            cluster.stop(missing.get(0));
            assertHeadline("bad", "Not healthy: " + leader + " leads, 2 of 3 voters work, and the cluster stops if");
            cluster.stop(missing.get(1));

            browser.awaitText("#summary", "There is no leader"::equals);
            assertHeadline("bad", "Not healthy: there is no leader");
            browser.awaitText(
                    "#advice",
                    text -> text.matches(
                            "There is no connection to " + missing.get(0) + " \\(127.*\\) and " + missing.get(1)
                                    + " \\(127.*\\)\\. 2 of the 3 voters must run .* Start the missing nodes.*"));
            browser.awaitText("#keys tbody", text -> text.contains("there"));
            browser.awaitText("#leaders .note", text -> text.startsWith("There has been no leader for"));
            for (String part : List.of("#locks", "#lock", "#services", "#instance", "#groups", "#sagas", "#keys")) {
                assertOld(part);
            }
            assertThat(browser.text("#members .age")).isEmpty();
            assertThat(browser.run("return document.title")).asString().startsWith("No leader");

            // The reads that would wait for a leader end, also while the header is out of view.
            browser.requests();
            browser.resize(1280, 400);
            browser.run("document.querySelector('#lock').scrollIntoView()");
            String before = browser.text("#details");
            browser.awaitText("#details", text -> !text.equals(before));
            assertThat(browser.requests()).noneMatch(url -> url.matches(".*/v1/(lock|partition|saga).*"));
            assertThat(browser.text("#banner")).contains("has no leader");
            assertThat(browser.isInView("#banner")).isTrue();
        }
        visit();
    }

    private static void assertOld(String part) {
        browser.awaitText(part + " .age", text -> text.startsWith("Not confirmed for at least"));
        assertThat(browser.run("const part = document.querySelector('" + part
                        + "'); return [...part.querySelectorAll('td.good')]"
                        + ".every(cell => getComputedStyle(cell).color === getComputedStyle(part).color)"))
                .isEqualTo(true);
    }

    @Test
    @Tag("full")
    void thePageOfANodeThatHasStoppedIsOldUntilItRespondsAgain() {
        browser.awaitText("#health", text -> text.startsWith("Healthy"));
        awaitAll("#members", "connected");
        browser.run("window.realFetch = fetch; window.fetch = () => Promise.reject(new TypeError('Failed to fetch'))");
        awaitAll("#banner", "The node does not respond");
        assertOld("#cluster");
        assertOld("#members");
        assertThat(browser.run("return document.title")).isEqualTo("No response – Balsa shop");

        browser.run("window.fetch = realFetch");
        browser.awaitText("#page", text -> !text.contains("Not confirmed") && !text.contains("does not respond"));
    }

    @Test
    @Tag("full")
    void aListHasPagesAndFiltersThatSurviveAReload() {
        try (Session many = node.openSession(SessionOptions.defaults())) {
            IntStream.range(100, 350)
                    .mapToObj(i -> many.services()
                            .registerAsync(ServiceInstance.of("paged-" + i, "i" + i, "10.0.0.9", 1)
                                    .withStatus(i == 333 ? ServiceStatus.UNHEALTHY : ServiceStatus.HEALTHY)))
                    .toList()
                    .forEach(CompletableFuture::join);
            browser.fill("#services-prefix", "paged-");
            browser.awaitText("#services tbody", text -> text.startsWith("paged-100") && text.contains("paged-199"));
            browser.click("#services", "Next page");
            awaitAll("#services", "paged-200", "paged-299", "Page 2.");
            browser.run("document.querySelector('#services-urgent').click()");
            browser.awaitText("#services tbody", text -> text.matches("paged-333\t[^\n]*unhealthy[^\n]*\\s*"));
            browser.click("#services", "i333");

            browser.reload();
            awaitAll("#instance", "Instance paged-333/i333", "unhealthy");
            browser.awaitText("#services tbody", text -> text.startsWith("paged-333"));
            browser.fill("#services-prefix", "paged-1");
            awaitAll("#services .note", "There are no unhealthy instances with this prefix.");
        }
    }

    @Test
    @Tag("full")
    void aLongNameBreaksNoWordOfAnotherColumn() {
        String name = "wide-" + "x".repeat(400);
        session.services().register(ServiceInstance.of(name, "i1", "10.0.0.9", 8080));
        browser.resize(760, 20_000);
        browser.fill("#services-prefix", "wide-");
        browser.awaitText("#services tbody", text -> text.startsWith(name));
        assertThat(browser.run("return [...document.querySelector('#services tbody tr').cells]"
                        + ".slice(2).filter(cell => {"
                        + " const range = new Range(); range.selectNodeContents(cell);"
                        + " return range.getClientRects().length > 1; }).length"))
                .isEqualTo(0);
        assertThat(browser.run(
                        "const list = document.querySelector('#services'); return list.scrollWidth - list.clientWidth"))
                .isEqualTo(0);
    }

    @Test
    @Tag("full")
    void aWorkerWithoutALeaderClaimsNothingAboutTheCluster(@TempDir Path data) {
        String first = "127.0.0.1:" + LocalPorts.free();
        String second = "127.0.0.1:" + LocalPorts.free();
        Function<String, CoordinationNode> start = id -> CoordinationNode.builder(id)
                .member("v1", first)
                .worker("w1", second)
                .inMemory()
                .start();
        try (Monitoring port = HttpPorts.open(data, HttpApi.API);
                CoordinationNode worker = start.apply("w1")) {
            try (CoordinationNode voter = start.apply("v1")) {
                voter.awaitReady(JarProcess.PATIENCE);
                worker.awaitReady(JarProcess.PATIENCE);
            }
            port.show(worker);
            browser.visit(pageOf(port));
            awaitAll("#banner", "It does not vote, so the cluster may still work");
        }
        visit();
    }

    @Test
    @Tag("full")
    void duringAMembershipChangeTheAdviceNamesBothMajorities() {
        assertThat(
                        (String)
                                browser.run(
                                        """
                const member = (id, role, reachable) => ({id, role, reachable, address: 'host'});
                return adviceWithoutLeader([member('n1', 'voter', true), member('n2', 'leaving', true),
                  member('n3', 'entering', false), member('n4', 'learner', false)]);"""))
                .startsWith("There is no connection to n3 (host). A majority of n1, n3 and of n1, n2 must run");
    }

    @Test
    @Tag("full")
    void anEventSourceThatIsOpenedWhileTheNodeStartsGetsItsEvent(@TempDir Path data) {
        session.keyValues().put("reconnect", "arrived");
        try (Monitoring port = HttpPorts.open(data, HttpApi.API)) {
            browser.visit(pageOf(port));
            browser.run(
                    """
                    const log = document.body.appendChild(document.createElement('p'));
                    log.id = 'log';
                    const source = new EventSource('/v1/watch/keys?prefix=reconnect');
                    source.onerror = () => log.append(source.readyState === EventSource.CLOSED ? 'closed ' : 'retrying ');
                    source.addEventListener('list', event => log.append(event.data));""");
            browser.awaitText("#log", text -> !text.isEmpty());
            assertThat(browser.text("#log")).startsWith("retrying");
            port.show(node);
            browser.awaitText("#log", text -> text.contains("\"value\":\"arrived\""));
            browser.visit("about:blank");
        }
        visit();
    }

    /** The colour belongs to the text, which changes in the same step. */
    private static void assertHeadline(String style, String beginning) {
        browser.awaitText("#health", text -> text.startsWith(beginning));
        assertThat(browser.run("return document.querySelector('#health').className"))
                .isEqualTo(style);
    }

    @Test
    @Tag("full")
    void partsOutOfViewSendNoRequests() {
        browser.resize(1280, 60);
        browser.visit(pageOf(monitoring));
        String first = browser.text("#details");
        browser.awaitText("#details", text -> !text.equals(first));
        browser.requests();
        String second = browser.text("#details");
        browser.awaitText("#details", text -> !text.equals(second));
        assertThat(browser.requests())
                .contains(pageOf(monitoring) + "v1/status")
                .noneMatch(url -> url.matches(".*/v1/(members|locks|services|keys|leaders).*"));
        browser.resize(1280, 20_000);
        browser.awaitText("#leaders tbody", text -> text.contains("n1"));
    }

    @Test
    @Tag("full")
    void aHiddenPageSendsNoRequests() {
        browser.run(
                """
                window.timers = new Set();
                const set = window.setTimeout, clear = window.clearTimeout;
                window.setTimeout = (action, millis) => {
                  const id = set(() => { timers.delete(id); action(); }, millis);
                  timers.add(id);
                  return id;
                };
                window.clearTimeout = id => { timers.delete(id); clear(id); };
                document.dispatchEvent(new Event('visibilitychange'));""");
        assertThat((Integer) browser.run("return timers.size")).isPositive();
        browser.run("Object.defineProperty(document, 'hidden', {value: true, configurable: true});"
                + "document.dispatchEvent(new Event('visibilitychange'));");
        // Without a timer, nothing sends a request any more.
        await().atMost(JarProcess.PATIENCE)
                .until(() -> browser.run("return timers.size").equals(0));
        String before = browser.text("#details");
        browser.run("delete document.hidden; document.dispatchEvent(new Event('visibilitychange'));");
        browser.awaitText("#details", text -> !text.equals(before));
    }
}
