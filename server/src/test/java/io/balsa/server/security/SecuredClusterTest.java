package io.balsa.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.storage.EncryptionKey;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.support.Cli;
import io.balsa.statemachine.internal.access.Secrets;
import io.balsa.statemachine.internal.proto.PasswordHash;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import io.balsa.testrules.ProviderJvm;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** TLS, passwords and encryption at rest together. {@link SecurityProvidersTest} repeats it under other providers. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class SecuredClusterTest {
    private static final String PASSWORD = "grüne Wiese am 茶-Haus 🍵";
    private static final String SHORT_PASSWORD = "13 characters";
    private static final boolean NEEDS_LONG_PASSWORDS = ProviderJvm.BOUNCY_CASTLE_APPROVED_ONLY.isCurrent();

    private final Map<String, String> members = new TreeMap<>();
    private final List<CoordinationNode> nodes = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stopAll() {
        nodes.forEach(CoordinationNode::close);
        nodes.clear();
    }

    @Test
    void aUserReadsItsDataAfterARestartAndOthersAreRejected() {
        Cli.run("certificates", "create", "--directory", directory.toString(), "n1", "n2", "n3")
                .succeeded();
        List.of("n1", "n2", "n3").forEach(id -> members.put(id, "127.0.0.1:" + LocalPorts.free()));
        startAll();
        try (StateClient first = nodes.get(0).withoutSession(options().build())) {
            // The first user is rejected until all members have reported their formats.
            await().ignoreException(InvalidRequestException.class).untilAsserted(() -> add(first, "root", PASSWORD));
            first.keyValues().put("color", "green");
            if (NEEDS_LONG_PASSWORDS) {
                assertThatThrownBy(() -> add(first, "guest", SHORT_PASSWORD))
                        .isInstanceOf(InvalidRequestException.class)
                        .hasMessageContainingAll("security provider", "112 bits", "longer");
            } else {
                add(first, "guest", SHORT_PASSWORD);
            }
        }
        stopAll();
        startAll();
        await().until(() -> nodes.stream().allMatch(CoordinationNode::hasUsers));

        assertThatThrownBy(() -> colorWith(PASSWORD + "!")).hasMessageContaining("the password is wrong");
        assertThatThrownBy(() -> colorWith(SHORT_PASSWORD))
                .isInstanceOf(AccessDeniedException.class)
                .hasMessageContaining(NEEDS_LONG_PASSWORDS ? "use a longer one" : "the password is wrong");
        assertThat(colorWith(PASSWORD)).contains("green");
    }

    /** Members with different providers check the same stored hash. This one is from Python's hashlib. */
    @Test
    void aPasswordHasTheStandardHash() {
        PasswordHash stored = PasswordHash.newBuilder()
                .setIterations(1_000)
                .setSalt(ByteString.copyFromUtf8("0123456789abcdef"))
                .setHash(
                        ByteString.copyFrom(Base64.getDecoder().decode("pu7FnQQI6WhI8J0v/ho5/k/IjLwC1SgOI4sW6ar4SoU=")))
                .build();
        assertThat(Secrets.matches(stored, PASSWORD)).isTrue();
    }

    private void startAll() {
        for (String id : members.keySet()) {
            CoordinationNode.Builder node = CoordinationNode.builder(id)
                    .dataDirectory(directory.resolve(id))
                    // A change of users is not retried, so a slow machine must not cost the leadership.
                    .electionTimeout(Duration.ofSeconds(2))
                    .encryption(EncryptionKeys.of(EncryptionKey.parse("ab".repeat(32))))
                    .tls(tls(id));
            members.forEach(node::member);
            nodes.add(node.start());
        }
        nodes.forEach(node -> node.awaitReady(TestTimeouts.DEFAULT));
    }

    private static void add(StateClient client, String user, String password) {
        client.users().add(user, Optional.of(password), Set.of(Users.ADMIN), false);
    }

    private Optional<String> colorWith(String password) {
        SessionOptions options = options()
                .tls(tls("client"))
                .credentials(Credentials.password("root", password))
                .build();
        try (StateClient client =
                StateClient.connect(nodes.get(0).clientAddress().toString(), options)) {
            return client.keyValues().get("color").map(KeyValue::text);
        }
    }

    private static SessionOptions.Builder options() {
        return SessionOptions.builder().requestTimeout(TestTimeouts.DEFAULT);
    }

    private TlsOptions tls(String name) {
        return TlsOptions.of(
                directory.resolve(name + ".pem"),
                directory.resolve(name + "-key.pem"),
                directory.resolve("authority.pem"));
    }
}
