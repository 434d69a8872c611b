package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.config.LoggingConfig;
import io.balsa.server.config.MonitoringConfig;
import io.balsa.server.http.Monitoring;
import io.balsa.server.support.Browser;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The console of a cluster with users and TLS, in a browser. Each test has its own port, since a port remembers
 * passwords.
 */
@Tag("slow")
@Tag("full")
class ConsoleOfUsersTest {
    @TempDir
    private static Path directory;

    private static TlsOptions tls;
    private static Browser browser;
    private static CoordinationNode node;
    private static StateClient application;
    private static String token;

    @BeforeAll
    static void start() {
        browser = Browser.start(directory);
        // The browser does not know the CA of the cluster.
        browser.command("Security.setIgnoreCertificateErrors", Map.of("ignore", true));
        browser.resize(1280, 20_000);
        Path files = directory.resolve("certificates");
        Cli.run("certificates", "create", "--directory", files.toString(), "n1").succeeded();
        tls = TlsOptions.of(files.resolve("n1.pem"), files.resolve("n1-key.pem"), files.resolve("authority.pem"));
        node = OneNode.builder().tls(tls).start();
        node.awaitReady(JarProcess.PATIENCE);
        application = node.withoutSession(SessionOptions.defaults());
        Users users = application.users();
        users.add("root", Optional.of("secret"), Set.of(Users.ADMIN), false);
        users.addRole("settings", List.of(new Grant(Right.READ, "settings/")));
        users.addRole("editors", List.of(new Grant(Right.WRITE, "settings/shop/")));
        users.add("reader", Optional.of("secret"), Set.of("settings"), false);
        users.add("editor", Optional.of("secret"), Set.of("settings", "editors"), false);
        token = users.addToken("editor", Optional.empty()).text();
        application.keyValues().put("settings/theme", "dark");
        application.keyValues().put("settings/shop/pool", "10");
        application.keyValues().put("secrets/key", "hidden");
    }

    @AfterAll
    static void stop() {
        if (application != null) {
            application.close();
            node.close();
        }
        if (browser != null) {
            browser.close();
        }
    }

    private static Monitoring visit(String user, boolean usesTls) {
        Monitoring port = Monitoring.open(
                new MonitoringConfig(
                        List.of(new HostAndPort("127.0.0.1", 0)),
                        Duration.ofSeconds(1),
                        usesTls,
                        LoggingConfig.defaults(),
                        Optional.empty()),
                directory,
                HttpApi.API,
                Optional.of(tls));
        port.show(node);
        browser.visit((usesTls ? "https://" : "http://") + port.addresses().get(0) + "/#keys");
        signIn(user, "secret");
        return port;
    }

    private static void signIn(String user, String secret) {
        browser.awaitText("body", text -> text.startsWith("Sign in to Balsa"));
        browser.run("document.querySelector('#sign-in-name').value = '" + user + "'");
        browser.fill("#sign-in-secret", secret);
        browser.click("#sign-in", "Sign in");
    }

    @Test
    @SuppressWarnings("try")
    void aWrongPasswordIsExplainedAndAUserCanSignOut() {
        try (Monitoring port = visit("nobody", true)) {
            browser.awaitText("#sign-in-problem", text -> text.startsWith("You are not signed in: "));
            signIn("root", "secret");
            browser.awaitText("#user", "Signed in as root Sign out"::equals);
            assertThat(browser.run(
                            "return location.href + document.cookie + JSON.stringify([localStorage, sessionStorage])"))
                    .asString()
                    .endsWith("/#keys[{},{}]");

            browser.click("#user", "Sign out");
            browser.awaitText("body", text -> text.startsWith("Sign in to Balsa"));
        }
    }

    @Test
    @SuppressWarnings("try")
    void unsavedTextSurvivesANewSignInAndGetsNoKeystrokesMeanwhile() {
        application.keyValues().put("settings/shop/draft", "first");
        try (Monitoring port = visit("editor", true)) {
            browser.click("#keys", "settings/shop/");
            browser.click("#keys", "draft");
            browser.click("#key", "Edit");
            browser.fill("#key-text", "unsaved");
            // As after a change of the password, without the time for which the port remembers the old one.
            browser.run("user.authorization = 'Basic ' + btoa('editor:old')");
            browser.awaitText("#sign-in-problem", text -> text.startsWith("Sign in again"));
            browser.press("secret");
            signIn("", token);
            browser.click("#key", "Save");
            browser.awaitText("#key-value", "unsaved"::equals);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SuppressWarnings("try")
    void anotherUserWhoSignsInGetsNothingOfADraft(boolean isNewKey) {
        application.users().add("leaver", Optional.of("secret"), Set.of(Users.ADMIN), false);
        try (Monitoring port = visit("leaver", true)) {
            browser.click("#keys", "secrets/");
            browser.click("#keys", "key");
            browser.click(isNewKey ? "#keys" : "#key", isNewKey ? "New key" : "Edit");
            browser.fill("#key-text", "classified");
            application.users().remove("leaver");
            signIn("reader", "secret");
            browser.awaitAll("#user", "Signed in as reader");
            browser.navigate("#to-keys");
            browser.awaitAll("#keys tbody", "settings/");
            assertThat(browser.value("#key-text")).isEmpty();
            assertThat(browser.run("return document.body.textContent"))
                    .asString()
                    .doesNotContain("hidden", "classified");
            assertThat(browser.text("main")).doesNotContain("Save", "was refused");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"signs out", "reloads", "is removed"})
    @SuppressWarnings("try")
    void theNextUserOfATabStartsAtTheOverviewAndFindsNoNameOfTheFormer(String departure) {
        String former = "former-" + departure.replace(' ', '-');
        application.users().add(former, Optional.of("secret"), Set.of(Users.ADMIN), false);
        try (Monitoring port = visit(former, true)) {
            browser.navigate("#to-locks");
            browser.fill("#locks-prefix", "secrets/typed");
            browser.run("location.hash = 'lock=secrets/lock&locks=secrets/typed'");
            browser.awaitAll("#lock", "The lock is free.");
            browser.navigate("#to-keys");
            browser.click("#keys", "secrets/");
            browser.click("#keys", "key");
            browser.awaitText("#key-value", "hidden"::equals);
            switch (departure) {
                case "signs out" -> browser.click("#user", "Sign out");
                case "reloads" -> browser.reload();
                default -> application.users().remove(former);
            }
            signIn("reader", "secret");
            browser.awaitAll("#user", "Signed in as reader");
            assertThat(browser.text("main")).startsWith("Health");
            assertNoTraceOfSecrets();

            browser.navigate("#to-locks");
            browser.run("document.querySelector('#locks-prefix').focus(); document.execCommand('undo');"
                    + " document.execCommand('redo')");
            assertNoTraceOfSecrets();

            // This entry of the tab's history had the folder.
            browser.run("window.hasGoneBack = false; addEventListener('popstate', () => hasGoneBack = true);"
                    + " history.go(-2)");
            await().atMost(JarProcess.PATIENCE).ignoreExceptions().until(() ->
                    (Boolean) browser.run("return hasGoneBack"));
            browser.awaitText("main", text -> text.startsWith("Health"));
            assertNoTraceOfSecrets();
        }
    }

    private static void assertNoTraceOfSecrets() {
        assertThat(browser.run("return location.href + document.body.outerHTML"
                        + " + [...document.querySelectorAll('input')].map(input => input.value)"))
                .asString()
                .doesNotContain("secrets", ">hidden<");
    }

    @Test
    @SuppressWarnings("try")
    void aUserWhoReloadsOrFollowsALinkGetsThatKey() {
        try (Monitoring port = visit("root", true)) {
            browser.click("#keys", "secrets/");
            browser.click("#keys", "key");
            browser.reload();
            signIn("root", "secret");
            browser.awaitText("#key-value", "hidden"::equals);

            browser.click("#user", "Sign out");
            browser.awaitText(
                    "#sign-in-reason", "This cluster has users. Enter your name and password, or a token."::equals);
            browser.run("location.hash = 'key=settings/theme'");
            signIn("reader", "secret");
            browser.awaitText("#key-value", "dark"::equals);
        }
    }

    @Test
    @SuppressWarnings("try")
    void aPermissionThatIsGrantedEndsItsMessages() {
        Users users = application.users();
        users.addRole("growing", List.of(new Grant(Right.WRITE, "own/")));
        users.add("learner", Optional.of("secret"), Set.of("growing"), false);
        application.keyValues().put("granted/key", "visible");
        try (Monitoring port = visit("learner", true)) {
            browser.awaitAll("#user", "learner");
            browser.run("location.hash = 'key=granted/key'");
            browser.awaitAll("#key .absence", "may not");
            users.grantRights("growing", List.of(new Grant(Right.READ, "granted/")));
            browser.awaitText("#key-value", "visible"::equals);
            assertThat(browser.text("#key")).doesNotContain("may not");

            browser.click("#keys", "New key");
            browser.fill("#key-new-name", "granted/new");
            browser.fill("#key-text", "mine");
            browser.click("#key", "Save");
            browser.awaitAll("#key-problem", "may not write");
            users.grantRights("growing", List.of(new Grant(Right.WRITE, "granted/")));
            browser.awaitAll("#key-status", "You have the permission now");
            assertThat(browser.text("#key")).doesNotContain("may not");
            browser.click("#key", "Save");
            browser.awaitText("#key-value", "mine"::equals);
        }
    }

    @Test
    @SuppressWarnings("try")
    void undoBringsBackNothingOfAnotherUser() {
        application.users().add("predecessor", Optional.of("secret"), Set.of(Users.ADMIN), false);
        try (Monitoring port = visit("predecessor", true)) {
            browser.click("#keys", "secrets/");
            browser.click("#keys", "key");
            browser.click("#key", "Edit");
            browser.fill("#key-text", "classified");
            application.users().remove("predecessor");
            signIn("editor", "secret");
            browser.navigate("#to-keys");
            browser.click("#keys", "New key");
            browser.fill("#key-text", "mine");
            for (int step = 0; step < 3; step++) {
                browser.run("document.execCommand('undo')");
                assertThat(browser.value("#key-text")).isEmpty();
            }
        }
    }

    @Test
    @SuppressWarnings("try")
    void aChangedPasswordIsNamedAndTheEditorReturnsIntoView() {
        application.users().add("changer", Optional.of("secret"), Set.of(Users.ADMIN), false);
        browser.resize(1280, 420);
        try (Monitoring port = visit("changer", true)) {
            browser.click("#keys", "settings/");
            browser.click("#keys", "theme");
            browser.click("#key", "Edit");
            browser.fill("#key-text", "unsaved");
            application.users().setPassword("changer", "newer");
            browser.awaitAll("#sign-in", "The password has changed", "kept only for changer");
            signIn("changer", "newer");
            browser.awaitText("body", text -> !text.startsWith("Sign in to Balsa"));
            assertThat(browser.isInView("#key-text")).isTrue();
            assertThat(browser.run("return document.activeElement.value")).isEqualTo("unsaved");
            browser.fill("#key-text", "dark");
        } finally {
            browser.resize(1280, 20_000);
        }
    }

    @Test
    @SuppressWarnings("try") // the port is only used by being open
    void showsAUserWhatItMayRead() {
        try (Monitoring port = visit("reader", true)) {
            browser.navigate("#to-overview");
            browser.awaitText("#members tbody", text -> text.contains("n1"));
            browser.navigate("#to-keys");
            browser.click("#keys", "settings/");
            browser.click("#keys", "theme");
            browser.awaitText("#key-summary", text -> text.endsWith("You may read it, but not write it."));
            assertThat(browser.text("#key-value")).isEqualTo("dark");
            assertThat(browser.text("#keys") + browser.text("#key"))
                    .doesNotContain("hidden", "no right", "New key", "Edit", "Delete");

            browser.fill("#keys-prefix", "secrets/");
            browser.awaitText(
                    "#keys .note", text -> text.startsWith("You may see only names that begin with settings/"));
            assertThat(browser.text("#page"))
                    .contains("Locks")
                    .doesNotContain("Sagas", "Partitions", "could not be read");
            assertThat(browser.text("#keys")).doesNotContain("hidden");
        }
    }

    @Test
    @SuppressWarnings("try")
    void aUserEditsOnlyWhatItMayWrite() {
        try (Monitoring port = visit("editor", true)) {
            browser.click("#keys", "settings/shop/");
            browser.click("#keys", "pool");
            browser.click("#key", "Edit");
            browser.fill("#key-text", "20");
            browser.click("#key", "Save");
            browser.awaitText("#key-value", "20"::equals);

            browser.click("#keys", "New key");
            browser.fill("#key-new-name", "settings/other");
            browser.fill("#key-text", "value");
            browser.click("#key", "Save");
            browser.awaitText("#key-problem", text -> text.matches("Nothing was saved: user editor may not write.*"));
            assertThat(application.keyValues().get("settings/other")).isEmpty();
        }
    }

    @Test
    @SuppressWarnings("try")
    void aPortWithoutTheTlsOfTheClusterShowsNoValues() {
        try (Monitoring port = visit("root", false)) {
            browser.awaitText("#keys .failure", text -> text.contains("set http.tls to true"));
            assertThat(browser.run("return document.querySelector('#keys-new').disabled"))
                    .isEqualTo(true);
        }
    }
}
