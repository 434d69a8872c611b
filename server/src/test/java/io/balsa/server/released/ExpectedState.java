package io.balsa.server.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.port.Credentials;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.support.Cli;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The file {@code expected.json} of a release: what its data hold, and how to log in. */
record ExpectedState(Map<String, Object> json) {
    static ExpectedState of(Release release) throws IOException {
        String json = Files.readString(release.file("expected.json"));
        // The parser reads YAML, in which a key of over 1,024 characters needs a question mark.
        return new ExpectedState(Cli.parseJson(json.replaceAll("\"[^\"]{1000,}\":", "? $0")));
    }

    /** Name and password of a user; empty if the cluster has no such user. */
    Optional<List<String>> login(String role) {
        // A release with one user lists only its administrator.
        return Optional.ofNullable(
                        json.get("login") instanceof List<?> only
                                ? only
                                : (List<?>) part("login").get(role))
                .map(login -> login.stream().map(String.class::cast).toList());
    }

    /** Connects as this user, or as nobody if the cluster has no such user. */
    Session connect(String addresses, String role) {
        return Session.connect(addresses, options(role));
    }

    SessionOptions options(String role) {
        return options(role, Optional.empty());
    }

    private SessionOptions options(String role, Optional<TlsOptions> tls) {
        SessionOptions.Builder patient = patient();
        tls.ifPresent(patient::tls);
        login(role).ifPresent(login -> patient.credentials(Credentials.password(login.get(0), login.get(1))));
        return patient.build();
    }

    /** @param isImported whether the keys came from an export, so that each has version 1 */
    void assertKeys(Session session, boolean isImported) {
        assertThat(part("keys")).isNotEmpty();
        assertKeys(session, part("keys"), isImported);
    }

    static void assertKeys(Session session, Map<String, Object> keys, boolean isImported) {
        keys.forEach((key, expected) -> {
            Optional<KeyValue> found = session.keyValues().get(key);
            if (expected instanceof Map<?, ?> details) {
                assertThat(found).as(key).isPresent();
                assertValue(found.get(), details, isImported);
            } else {
                assertThat(found.map(KeyValue::text).orElse(null)).as(key).isEqualTo(expected);
            }
        });
    }

    private static void assertValue(KeyValue found, Map<?, ?> expected, boolean isImported) {
        byte[] value = expected.get("value") instanceof String text
                ? text.getBytes(UTF_8)
                : Base64.getDecoder().decode((String) expected.get("valueBase64"));
        assertThat(found.value()).as(found.key()).isEqualTo(value);
        if (expected.containsKey("version")) {
            assertThat(found.version()).as(found.key()).isEqualTo(isImported ? 1 : number(expected.get("version")));
        }
        if (!isImported && expected.containsKey("revision")) {
            assertThat(found.revision()).as(found.key()).isEqualTo(number(expected.get("revision")));
        }
        if (expected.get("ttlDays") instanceof Number days) {
            Duration ttl = Duration.ofDays(days.longValue());
            assertThat(found.remaining().orElseThrow()).as(found.key()).isBetween(ttl.minusDays(1), ttl);
        } else {
            assertThat(found.remaining()).as(found.key()).isEmpty();
        }
    }

    void assertCounters(Session session) {
        Map<String, Object> counters = new HashMap<>(part("counters"));
        counters.putAll(part("counter"));
        counters.forEach((name, value) ->
                assertThat(session.counters().get(name).value()).as(name).isEqualTo(number(value)));
    }

    void assertServices(Session session) {
        part("services").forEach((name, instance) -> assertThat(
                        session.services().discover(name).services())
                .singleElement()
                .satisfies(found -> assertThat(List.of(
                                found.instance().id(),
                                found.instance().address(),
                                found.instance().port()))
                        .isEqualTo(instance)));
        part("failing").forEach((id, details) -> assertThat(session.services()
                        .discover(id.substring(0, id.indexOf('-')))
                        .services())
                .filteredOn(found -> found.instance().id().equals(id))
                .singleElement()
                .satisfies(found -> assertThat(Map.of(
                                "address", found.instance().address(),
                                "port", found.instance().port(),
                                "status", found.isFailingCheck() ? "unhealthy" : "healthy",
                                "checkFailure", found.checkReason()))
                        .isEqualTo(details)));
    }

    /** The locks were acquired for a day by the clock of the cluster, which stands still while all nodes are down. */
    void assertLocksAreHeld(Session session) {
        locks().forEach((name, lock) -> assertThat(session.locks().show(name).holders())
                .singleElement()
                .satisfies(holder -> {
                    assertThat(holder.id()).hasToString((String) lock.get("lease"));
                    assertThat(holder.id().token()).isEqualTo(number(lock.get("token")));
                    if (lock.containsKey("client")) {
                        assertThat(holder.clientName()).isEqualTo(lock.get("client"));
                    }
                }));
        assertTokensGrow(session, "others");
    }

    /** Each node computes the tokens itself, and serves the reads of its embedded sessions. */
    void assertTokensAt(CoordinationNode node) {
        try (Session session = node.openSession(options("administrator"))) {
            locks().forEach((name, lock) -> assertThat(
                            session.locks().show(name).holders())
                    .extracting(holder -> holder.id().token())
                    .containsExactly(number(lock.get("token"))));
        }
    }

    /** Checks the state of one of {@link Release#withThreeServers}. */
    void assertServer(String address, Optional<TlsOptions> tls) {
        SessionOptions options = options("administrator", tls);
        try (Session session = Session.connect(address, options);
                StateClient client = StateClient.connect(address, options)) {
            assertKeys(session, false);
            part("keys").forEach((key, value) -> await().untilAsserted(() -> assertThat(
                            session.keyValues().get(key, ReadConsistency.LOCAL).map(KeyValue::text))
                    .contains((String) value)));
            assertTtls(session);
            part("lockTokens").forEach((name, token) -> assertThat(
                            session.locks().show(name).holders())
                    .extracting(holder -> holder.id().token())
                    .containsExactly(number(token)));
            Map<String, Object> service = part("service");
            assertThat(session.services().discover((String) service.get("name")).services())
                    .map(found -> found.instance())
                    .extracting(ServiceInstance::id, ServiceInstance::address, ServiceInstance::port)
                    .containsExactly(tuple(service.get("id"), service.get("address"), service.get("port")));
            assertUsers(client);
        }
    }

    /** These keys were overwritten with {@code Lifetime.keep()}. */
    void assertTtls(Session session) {
        for (String key : stringsIfAny("keysWithTtl")) {
            assertThat(session.keyValues().get(key).flatMap(KeyValue::remaining))
                    .as(key)
                    .isPresent();
        }
    }

    /** The users are the administrator, and any that have a client's file in the data. */
    void assertUsers(StateClient client) {
        List<String> names = new ArrayList<>(stringsIfAny("usersWithFiles"));
        names.add(login("administrator").orElseThrow().get(0));
        assertThat(client.users().list().users()).map(Users.User::name).containsExactlyInAnyOrderElementsOf(names);
    }

    /** A backup with prepared users is from before the administrator, so its authentication is off. */
    void assertUsersInBackup(StateClient client) {
        List<String> prepared = stringsIfAny("preparedInBackup");
        if (prepared.isEmpty()) {
            assertUsers(client);
        } else {
            assertThat(client.users().list().users()).isEmpty();
            assertThat(client.users().listPrepared())
                    .map(Users.User::name)
                    .containsExactlyInAnyOrderElementsOf(prepared);
        }
    }

    /** Without a login if the backup has no administrator. */
    SessionOptions optionsForBackup() {
        return stringsIfAny("preparedInBackup").isEmpty()
                ? options("administrator")
                : patient().build();
    }

    private static SessionOptions.Builder patient() {
        return SessionOptions.builder().requestTimeout(Duration.ofMinutes(2));
    }

    void assertLocksAreFree(Session session) {
        locks().keySet().forEach(name -> assertTokensGrow(session, name));
    }

    private void assertTokensGrow(Session session, String freeLock) {
        long later = session.locks()
                .acquire(freeLock, Duration.ofMinutes(1), Duration.ZERO)
                .orElseThrow()
                .token();
        assertThat(locks().values()).isNotEmpty().allSatisfy(lock -> assertThat(later)
                .isGreaterThan(number(lock.get("token"))));
    }

    private Map<String, Map<?, ?>> locks() {
        Map<String, Map<?, ?>> locks = new HashMap<>();
        part("locks").forEach((name, lock) -> locks.put(name, (Map<?, ?>) lock));
        if (part("lock").get("name") instanceof String name) {
            locks.put(name, part("lock"));
        }
        return locks;
    }

    List<?> formerPorts() {
        return (List<?>) json.get("formerPorts");
    }

    /** Those of the data directories that programs open. */
    List<?> formerGroupPorts() {
        return (List<?>) json.getOrDefault("formerGroupPorts", List.of());
    }

    @SuppressWarnings("unchecked")
    List<ExpectedState> prepared() {
        return ((List<Map<String, Object>>) json.getOrDefault("prepared", List.of()))
                .stream().map(ExpectedState::new).toList();
    }

    List<String> strings(String name) {
        return ((List<?>) json.get(name)).stream().map(String.class::cast).toList();
    }

    /** For names that only some releases have added. */
    List<String> stringsIfAny(String name) {
        return json.containsKey(name) ? strings(name) : List.of();
    }

    String string(String name) {
        return (String) json.get(name);
    }

    @SuppressWarnings("unchecked")
    Map<String, Object> part(String name) {
        return (Map<String, Object>) json.getOrDefault(name, Map.of());
    }

    private static long number(Object json) {
        return ((Number) json).longValue();
    }
}
