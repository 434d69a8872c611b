package io.balsa.examples.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.examples.Sandbox;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class KeptKeyTest {
    private List<String> addresses;
    private CoordinationNode node;
    private Session owner;
    private Session observer;
    private KeptKey kept;

    @BeforeEach
    void start() throws IOException {
        addresses = Sandbox.freeAddresses(2);
        startNode();
        owner = Session.connect(node.clientAddress());
        kept = new KeptKey(owner, "workers/7", "ours".getBytes(UTF_8));
    }

    private void startNode() {
        node = CoordinationNode.builder("n1")
                .member("n1", addresses.get(0))
                .clientPort(URI.create("//" + addresses.get(1)).getPort())
                .inMemory()
                .start();
        observer = node.openSession();
    }

    @AfterEach
    void close() {
        owner.close();
        observer.close();
        node.close();
    }

    private Optional<KeyValue> read() {
        return observer.keyValues().get("workers/7");
    }

    private void awaitOurs() {
        await().until(() -> read().filter(value -> value.text().equals("ours") && value.session() == owner.id())
                .isPresent());
    }

    @Test
    void returnsAfterAnOutageThatLostItsSession() {
        awaitOurs();
        observer.close();
        node.close();
        startNode();
        awaitOurs();
        kept.close();
        assertThat(read()).isEmpty();
    }

    @Test
    void returnsOnceATwinIsGone() {
        awaitOurs();
        try (Session twin = node.openSession()) {
            twin.keyValues().put("workers/7", "theirs", Lifetime.session());
        }
        awaitOurs();
    }

    @Test
    void leavesALiveTwinAloneAndRestoresNothingAfterClose() {
        awaitOurs();
        observer.keyValues().put("workers/7", "theirs", Lifetime.session());
        kept.close();
        assertThat(read().map(KeyValue::text)).contains("theirs");
        observer.keyValues().delete("workers/7");
        assertThat(owner.keyValues().get("workers/7")).isEmpty();
    }
}
