package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.Partitions;
import io.balsa.server.http.Monitoring;
import io.balsa.server.support.Browser;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.transaction.saga.Saga;
import io.balsa.transaction.saga.Sagas;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    @BeforeEach
    void visit() {
        browser.visit("about:blank");
        // Those of an earlier test.
        browser.requests();
        browser.messages();
        browser.resize(1280, 800);
        browser.visit(pageOf(monitoring));
        browser.awaitText("#summary", "n1 leads"::equals);
    }

    @AfterEach
    void theBrowserHasAskedNoOtherHostAndReportedNoError() {
        assertThat(browser.requests()).isNotEmpty().allMatch(url -> url.startsWith(pageOf(monitoring)));
        assertThat(browser.messages()).isEmpty();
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
        browser.awaitAll("#members tbody", "leader", address, "note=" + NASTY + ", rack=12");
        browser.navigate("#to-locks");
        browser.awaitAll("#locks tbody", "part-lock", "app ");
        browser.navigate("#to-services");
        browser.awaitAll("#services tbody", "part-service", "10.0.0.9:8080");
        browser.navigate("#to-keys");
        browser.click("#keys", "part/");
        browser.awaitAll(
                "#keys tbody",
                "first line\nsecond line",
                "binary: ff 00 01",
                "x".repeat(HttpKeys.VALUE_BYTES) + "…",
                "5,000",
                "empty");
        browser.navigate("#to-leaders");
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
            browser.navigate("#to-groups");
            browser.awaitAll("#groups", "outbox\t4\t1\t0\t1");
            browser.click("#groups", "outbox");
            browser.awaitAll("#group", outbox.instanceId(), "4711", "<b>down</b>", "live");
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
            browser.navigate("#to-sagas");
            browser.awaitAll("#sagas", "console/4711", "waiting", "second", NASTY, "balsa saga retry");
            browser.fill("#sagas-prefix", "console/48");
            browser.awaitAll("#sagas", "There are no sagas in flight with this prefix.");
            browser.fill("#sagas-prefix", "console/4711");
            browser.click("#sagas", "console/4711");
            browser.awaitAll("#saga", "1. first\tdone", "2. second", "waiting here, after 1 failed attempt", NASTY);

            browser.navigate("#to-keys");
            browser.awaitAll("#keys .note", "Balsa's own records are hidden");
            assertThat(browser.text("#keys tbody")).doesNotContain("saga/");
            browser.fill("#keys-prefix", "saga/console/wait/");
            browser.click("#keys", "4711");
            browser.awaitAll("#key-summary", "It belongs to a saga");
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
        browser.navigate("#to-locks");
        browser.awaitAll("#locks tbody", "token-lock\tapp " + NASTY + "\t" + token + "\t");
        browser.click("#locks", "token-lock");
        browser.awaitAll("#lock tbody", "holds it\t" + token + "\t");
        browser.awaitAll("#locks", "“Held for” omits the time in which the cluster had no leader");
    }

    @Test
    @Tag("full")
    void aLockShowsItsModeAndASemaphoreItsPermits() {
        try (Session first = node.openSession(SessionOptions.defaults());
                Session second = node.openSession(SessionOptions.defaults());
                Session waiter = node.openSession(SessionOptions.defaults())) {
            first.locks().acquire(LockRequest.permits("mode-pool", 3, 5, MINUTE));
            second.locks().acquire(LockRequest.permits("mode-pool", 1, 5, MINUTE));
            Object unused = waiter.locks()
                    .acquireAsync(LockRequest.permits("mode-pool", 2, 5, MINUTE).waiting(MINUTE));
            first.locks().acquire(LockRequest.shared("mode-read", MINUTE));
            first.locks().acquire(LockRequest.exclusive("mode-write", MINUTE));
            unused = waiter.locks()
                    .acquireAsync(LockRequest.shared("mode-write", MINUTE).waiting(MINUTE));

            browser.navigate("#to-locks");
            browser.fill("#locks-prefix", "mode-");
            browser.awaitAll("#locks tbody", "semaphore, 4 of 5 permits taken", "\tshared", "\texclusive");
            browser.click("#locks", "mode-pool");
            browser.awaitAll("#lock", "4 of 5 permits", "holds 3 permits", "holds 1 permit\t", "waits for 2 permits");
            browser.click("#locks", "mode-read");
            browser.awaitAll("#lock", "Mode: shared.", "shares it");
            browser.click("#locks", "mode-write");
            browser.awaitAll("#lock", "Mode: exclusive.", "holds it", "waits to share it");
        }
    }

    @Test
    @Tag("full")
    void thePanelOfWhatDoesNotExistShowsItOnceItIsCreated() {
        browser.visit(pageOf(monitoring) + "#group=later");
        browser.awaitAll("#group", "There is no partition group 'later'");
        try (Partitions later = Partitions.of(session, "later", 1).join(partition -> {})) {
            browser.awaitAll("#group", later.instanceId());
            assertThat(browser.text("#group")).doesNotContain("There is no");
        }
        assertThat(browser.messages()).allMatch(message -> message.contains("/v1/partition?name=later"));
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
        browser.navigate("#to-services");
        browser.awaitAll("#services tbody", "\t7\tunhealthy, its check fails: Connection refused 😀");
        browser.click("#services", "c1");
        browser.awaitAll(
                "#instance", "Instance checked/c1", "Weight\t7", "Metadata: zone\t" + NASTY, "Connection refused");
    }

    @Test
    @Tag("full")
    void aChangeAppearsWithoutAReload() {
        browser.navigate("#to-keys");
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
        browser.navigate("#to-locks");
        browser.awaitText("#locks tbody", text -> text.contains("hidden a\\nb\\u001b[2J\\u202ec\\u2028\\udb40\\udc41"));
        session.locks().acquire(LockRequest.exclusive("  spaced  out\u00a0 ", MINUTE));
        browser.awaitAll("#locks tbody", "␣␣spaced  out\\u00a0␣\t");
    }

    @ParameterizedTest
    @CsvSource({
        "fd00::7, 80, [fd00::7]:80",
        "[fd00::7], 80, [fd00::7]:80",
        "fd00::7, 0, fd00::7",
        "10.0.0.9, 0, 10.0.0.9"
    })
    @Tag("full")
    void anAddressIsShownAsAClientWouldDialIt(String address, int port, String shown) {
        session.services().register(ServiceInstance.of("dialed", "d1", address, port));
        browser.visit(pageOf(monitoring) + "#services=dialed&instance=dialed&instance=d1");
        browser.awaitAll("#services tbody", "\t" + shown + "\t");
        browser.awaitAll("#instance tbody", "Address\t" + shown + "\n");
    }

    @Test
    void textsOfUsersStayTexts() {
        String lock = "nasty " + NASTY;
        session.locks().acquire(LockRequest.exclusive(lock, MINUTE).showing(NASTY));
        session.services().register(ServiceInstance.of("nasty " + NASTY, NASTY, "10.0.0.9", 1));
        session.keyValues().put("nasty " + NASTY, NASTY);

        browser.navigate("#to-locks");
        browser.awaitAll("#locks tbody", lock, "app " + NASTY);
        browser.navigate("#to-services");
        browser.awaitText("#services tbody", text -> text.contains("nasty " + NASTY));
        browser.navigate("#to-keys");
        // The name has a slash.
        browser.click("#keys", "nasty " + NASTY.replace("script>", ""));
        browser.click("#keys", "script>");
        browser.awaitAll("#key", "Key nasty " + NASTY);
        browser.awaitText("#key-value", NASTY::equals);
        browser.navigate("#to-locks");
        browser.run(
                "[...document.querySelectorAll('#locks tbody button')].find(b => b.textContent.startsWith('nasty')).click()");
        browser.awaitAll("#lock", "Lock " + lock, "holds it");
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

        browser.press(Browser.TAB.repeat(2));
        assertThat(focused()).isEqualTo("to-locks");
        browser.press(Browser.ENTER);
        await().atMost(JarProcess.PATIENCE).until(() -> focused().equals("locks-title"));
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
        for (String view : List.of("services", "groups", "sagas", "keys")) {
            browser.navigate("#to-" + view);
            browser.press(Browser.TAB + "no such name");
            browser.awaitText("#" + view + " .note", text -> text.matches("There are no .* with this prefix\\."));
        }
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
        session.keyValues().put(name, name + "!");
        String abridged = name.substring(0, 50) + "…" + "x".repeat(50);
        browser.resize(360, 700);
        assertNoHorizontalScrolling();
        browser.navigate("#to-locks");
        browser.click("#locks", abridged);
        browser.awaitAll("#lock", name, "holds it");
        assertNoHorizontalScrolling();
        browser.navigate("#to-services");
        browser.click("#services", abridged);
        browser.awaitAll("#instance", "Weight");
        assertNoHorizontalScrolling();
        browser.navigate("#to-keys");
        browser.click("#keys", abridged);
        browser.click("#key", "Edit");
        browser.awaitAll("#key-diff", "!");
        assertNoHorizontalScrolling();
    }

    private static void assertNoHorizontalScrolling() {
        // The heads of the tables are there for screen readers only.
        assertThat(browser.run("return [...document.querySelectorAll('body *')].filter(e => !e.closest('thead'))"
                        + ".filter(e => e.getBoundingClientRect().right > 360 || e.scrollWidth > e.clientWidth && e.clientWidth > 0)"
                        + ".map(e => e.outerHTML)"))
                .isEqualTo(List.of());
        assertThat((Integer) browser.run("return document.documentElement.scrollWidth"))
                .isLessThanOrEqualTo(360);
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
            browser.navigate("#to-services");
            browser.fill("#services-prefix", "paged-");
            browser.awaitText("#services tbody", text -> text.startsWith("paged-100") && text.contains("paged-199"));
            browser.click("#services", "Next page");
            browser.awaitAll("#services", "paged-200", "paged-299", "Page 2.");
            browser.run("document.querySelector('#services-urgent').click()");
            browser.awaitText("#services tbody", text -> text.matches("paged-333\t[^\n]*unhealthy[^\n]*\\s*"));
            browser.click("#services", "i333");

            browser.reload();
            browser.awaitAll("#instance", "Instance paged-333/i333", "unhealthy");
            browser.awaitText("#services tbody", text -> text.startsWith("paged-333"));
            browser.fill("#services-prefix", "paged-1");
            browser.awaitAll("#services .note", "There are no unhealthy instances with this prefix.");
        }
    }

    @Test
    @Tag("full")
    void aLongNameBreaksNoWordOfAnotherColumn() {
        String name = "wide-" + "x".repeat(400);
        session.services().register(ServiceInstance.of(name, "i1", "10.0.0.9", 8080));
        browser.resize(760, 20_000);
        browser.navigate("#to-services");
        browser.fill("#services-prefix", "wide-");
        browser.awaitText(
                "#services tbody", text -> text.startsWith(name.substring(0, 50) + "…" + "x".repeat(50) + "\t"));
        assertThat(browser.run("return [...document.querySelector('#services tbody tr').cells]"
                        + ".slice(2).filter(cell => {"
                        + " const range = new Range(); range.selectNodeContents(cell);"
                        + " return range.getClientRects().length > 1; }).length"))
                .isEqualTo(0);
        assertThat(browser.run(
                        "const list = document.querySelector('#services'); return list.scrollWidth - list.clientWidth"))
                .isEqualTo(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {721, 760, 900})
    @Tag("full")
    void noColumnIsCutOffByNamesThatFitOnAWideScreen(int width) {
        session.services()
                .register(ServiceInstance.of("tight_notifications1", "notifications_7d9f8c", "node17.shop.internal", 0)
                        .withVersion("2027.01.09_build4711")
                        .withStatus(ServiceStatus.UNHEALTHY));
        browser.resize(width, 800);
        browser.navigate("#to-services");
        browser.fill("#services-prefix", "tight_");
        browser.awaitText("#services tbody", text -> text.startsWith("tight_"));
        assertThat(browser.run(
                        "const list = document.querySelector('#services'); return list.scrollWidth - list.clientWidth"))
                .isEqualTo(0);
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
