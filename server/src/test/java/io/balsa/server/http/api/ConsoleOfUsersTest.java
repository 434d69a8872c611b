package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.http.Monitoring;
import io.balsa.server.support.Browser;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console of a cluster with users, in a browser. */
@Tag("slow")
class ConsoleOfUsersTest {
    @Test
    void showsAUserWhatItMayRead(@TempDir Path directory) {
        try (Browser browser = Browser.start(directory);
                CoordinationNode node = OneNode.builder().start();
                Monitoring port = HttpPorts.open(directory, HttpApi.API)) {
            node.awaitReady(JarProcess.PATIENCE);
            port.show(node);
            try (StateClient application = node.withoutSession(SessionOptions.defaults())) {
                Users users = application.users();
                users.add("root", Optional.of("secret"), Set.of(Users.ADMIN), false);
                users.addRole("settings", List.of(new Grant(Right.READ, "settings/")));
                users.add("reader", Optional.of("secret"), Set.of("settings"), false);
                application.keyValues().put("settings/theme", "dark");
                application.keyValues().put("secrets/key", "hidden");
            }
            browser.resize(1280, 20_000);
            browser.visit("http://reader:secret@" + port.addresses().get(0) + "/");
            browser.awaitText("#members tbody", text -> text.contains("n1"));
            browser.awaitText("#keys .failure", text -> text.startsWith("You have no right to see this: "));
            browser.run("document.querySelector('#keys-prefix').focus()");
            browser.press("settings/");
            browser.awaitText("#keys tbody", text -> text.contains("dark"));
            assertThat(browser.text("#keys")).doesNotContain("hidden", "no right");
        }
    }
}
