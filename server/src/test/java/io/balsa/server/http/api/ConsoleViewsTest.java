package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.http.Monitoring;
import io.balsa.server.support.Browser;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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

/** The views of the console, its navigation and its links, in a browser, with 500 locks. */
@Tag("slow")
@Tag("full")
class ConsoleViewsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private static Path directory;

    private static Browser browser;
    private static CoordinationNode node;
    private static Monitoring port;
    private static List<Session> sessions;

    @BeforeAll
    static void start() {
        browser = Browser.start(directory);
        browser.resize(1280, 700);
        node = OneNode.builder().start();
        node.awaitReady(JarProcess.PATIENCE);
        port = HttpPorts.open(node, directory);
        sessions = List.of(node.openSession(SessionOptions.defaults()), node.openSession(SessionOptions.defaults()));
        Session session = sessions.get(0);
        IntStream.range(100, 600)
                .mapToObj(i -> session.locks().acquireAsync(LockRequest.exclusive("job-" + i, HOUR)))
                .toList()
                .forEach(CompletableFuture::join);
        Object unused = sessions.get(1)
                .locks()
                .acquireAsync(LockRequest.exclusive("job-555", HOUR).waiting(HOUR));
        session.services().register(ServiceInstance.of("shop", "well", "10.0.0.9", 1));
        IntStream.range(0, 101)
                .mapToObj(i -> session.services()
                        .registerAsync(ServiceInstance.of("shop", "ill-" + i, "10.0.0.9", 1)
                                .withStatus(ServiceStatus.UNHEALTHY)))
                .toList()
                .forEach(CompletableFuture::join);
        session.keyValues().put("config/a b", "its value");
    }

    @AfterAll
    static void stop() {
        if (sessions != null) {
            sessions.forEach(Session::close);
            port.close();
            node.close();
        }
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void leaveThePage() {
        browser.visit("about:blank");
        browser.requests();
    }

    @AfterEach
    void noScriptHasFailed() {
        assertThat(browser.messages()).isEmpty();
    }

    private static void visit(String fragment) {
        browser.visit("http://" + port.addresses().get(0) + "/" + fragment);
    }

    /** Saved links may name several views. The last parameter is the reader's last step. */
    @ParameterizedTest
    @CsvSource({
        "'', #members, n1",
        "#nothing=known, #members, n1",
        "#locks, #locks, job-100",
        "#locks=job-4, #locks, job-400",
        "#locks.only=attention, #locks, job-555",
        "#locks.page=4, #locks, job-400",
        "#locks.page=99, #locks, job-500",
        "#lock=job-599, #lock, holds it",
        "#services.only=attention, #services, ill-0",
        "#instance=shop&instance=well, #instance, 10.0.0.9:1",
        "#keys=config%2F&key=config%2Fa+b, #key, its value",
        "#lock=job-599&services=shop&services.only=attention, #services, ill-0",
        "#services.only=attention&lock=job-599, #lock, holds it",
        "#leaders, #leaders, n1"
    })
    void aLinkOpensItsViewOnScreen(String fragment, String section, String text) {
        visit(fragment);
        browser.awaitAll(section + " tbody", text);
        assertThat(browser.isInView(section + " tbody tr")).isTrue();
        assertThat(browser.run("return document.querySelectorAll('[data-view]:not([hidden])').length"))
                .isEqualTo(1);
    }

    @Test
    void theLinkHasThePage() {
        visit("#locks");
        browser.click("#locks", "Next page");
        browser.awaitAll("#locks", "Page 2.", "job-200");
        browser.click("#locks", "Next page");
        browser.awaitAll("#locks", "Page 3.", "job-300");
        browser.run("history.back()");
        browser.awaitAll("#locks", "Page 2.", "job-200");
        browser.run("history.forward()");
        browser.awaitAll("#locks", "Page 3.", "job-300");

        browser.reload();
        browser.awaitAll("#locks", "Page 3.", "job-300");
        browser.click("#locks", "Previous page");
        browser.awaitAll("#locks", "Page 2.", "job-200");
        assertThat(browser.run("return location.hash")).isEqualTo("#locks.page=2&locks.after=job-199");
        browser.click("#locks", "Previous page");
        browser.awaitAll("#locks", "Page 1.", "job-100");
    }

    @Test
    void theNavigationStaysInSightAndCountsWhatNeedsAttention() {
        visit("#locks");
        browser.awaitAll("#locks tbody", "job-199");
        browser.run("document.querySelector('#locks-next').scrollIntoView()");
        assertThat(browser.isInView("#locks-title")).isFalse();
        assertThat(browser.isInView("#views")).isTrue();
        browser.awaitText("#to-locks .count", "1"::equals);
        browser.awaitText("#to-services .count", "100+"::equals);
        assertThat(browser.text("#to-sagas")).isEqualTo("Sagas");

        browser.navigate("#to-services");
        browser.awaitAll("#services tbody", "ill-0");
        assertThat(browser.isInView("#services tbody tr")).isTrue();
    }

    @Test
    void theDetailsOfALateRowComeIntoViewAndClosingThemReturnsToIt() {
        visit("#locks");
        browser.awaitAll("#locks tbody", "job-199");
        browser.run("document.querySelector('#locks-next').scrollIntoView()");
        browser.click("#locks", "job-199");
        browser.awaitAll("#lock tbody", "holds it");
        assertThat(browser.isInView("#lock")).isTrue();
        assertThat(browser.run("const bounds = id => document.getElementById(id).getBoundingClientRect();"
                        + " return bounds('lock-title').top >= bounds('top').bottom"))
                .isEqualTo(true);
        browser.click("#lock", "Close");
        assertThat(browser.isInView("#locks tbody tr:last-child button")).isTrue();
    }

    @Test
    void aViewIsFoundAsItWasLeftAndALinkHasOnlyItsOwnView() {
        visit("#key=config%2Fa+b");
        browser.click("#key", "Edit");
        browser.fill("#key-text", "a draft");
        browser.navigate("#to-locks");
        browser.fill("#locks-prefix", "job-3");
        assertThat(browser.run("return location.hash")).isEqualTo("#locks=job-3");
        assertThat(browser.text("#to-keys .count")).isEqualTo("unsaved");

        browser.navigate("#to-keys");
        assertThat(browser.value("#key-text")).isEqualTo("a draft");
        browser.fill("#key-text", "its value");
        browser.navigate("#to-locks");
        browser.awaitText("#locks tbody", text -> text.startsWith("job-300"));
    }

    @Test
    void aViewReadsOnlyItsOwnListsAndWhatTheNavigationCounts() {
        visit("#locks");
        browser.awaitAll("#locks tbody", "job-100");
        browser.navigate("#to-keys");
        browser.requests();
        for (int statuses = 0; statuses < 2; statuses++) {
            String before = browser.text("#details");
            browser.awaitText("#details", text -> !text.equals(before));
        }
        assertThat(browser.requests())
                .anyMatch(url -> url.contains("/v1/keys"))
                .allMatch(url -> url.matches(".*/v1/(keys|status|user|health|partitions).*"
                        + "|.*(withWaiters|unhealthyOnly|waitingOnly)=true.*"));
    }
}
