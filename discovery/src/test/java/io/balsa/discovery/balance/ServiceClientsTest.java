package io.balsa.discovery.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.FakeRegistry;
import io.balsa.discovery.RegistryDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that reads a node's configuration file. */
class ServiceClientsTest {
    @AutoClose
    private final ServiceDiscovery discovery =
            RegistryDiscovery.over(new FakeRegistry(null, Duration.ofMinutes(1)), DiscoveryOptions.defaults());

    @TempDir
    private Path directory;

    private ServiceClients read(String yaml) throws IOException {
        return ServiceClients.fromFile(discovery, Files.writeString(directory.resolve("node.yaml"), yaml));
    }

    @Test
    void callsFollowTheFileWithoutTheSecretsOfTheNode() throws IOException {
        Service.equal(8).forEach(discovery::register);
        try (ServiceClients clients = read(
                """
                \uFEFFencryption: {key: '${ONLY_THE_NODE_HAS_THIS}'}
                \t
                network:
                  rpc_timeout: 2s
                  retry: {max_attempts: '${BALSA_TEST_UNSET:-5}', initial_delay: 0s}
                  load_balancer: {strategy: consistent_hash, health_check: {path: '/${x'}}
                """)) {
            ServiceClient client = clients.client(Service.NAME);
            CallRequest request = CallRequest.withKey("customer-1");
            List<String> called = new ArrayList<>();
            client.call(request, instance -> called.add(instance.id()));
            client.call(request, instance -> called.add(instance.id()));
            assertThat(called).containsOnly(called.get(0));

            called.clear();
            assertThatThrownBy(() -> client.call(request, instance -> {
                        called.add(instance.id());
                        throw new ConnectException("Connection refused");
                    }))
                    .isInstanceOf(ConnectException.class);
            assertThat(called).hasSize(5);
        }
    }

    @Test
    void aServiceHasOneClientUntilAllAreClosed() throws IOException {
        ServiceClients clients = read("cluster: {id: shop}");
        assertThat(clients.retry()).isEqualTo(RetryConfig.defaults());
        assertThat(clients.client(Service.NAME)).isSameAs(clients.client(Service.NAME));
        clients.close();
        assertThatThrownBy(() -> clients.client(Service.NAME)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void errorsNameTheFileAndTheCause() {
        Map.of(
                        "",
                        "the file is empty",
                        "network: {",
                        "not valid YAML in line 1",
                        "other: " + "[".repeat(20_000) + "]".repeat(20_000),
                        "line 1: nested more than 200 levels deep",
                        "network: {retry: 3}",
                        "expected a mapping in line 1",
                        "network: {retry: {attempts: 3}}",
                        "no setting 'attempts'",
                        "network: {retry: {backoff: 2, backoff: 3}}",
                        "network.retry.backoff: given twice",
                        "network: {retry: {backoff: [2]}}",
                        "network.retry.backoff: expected a single value",
                        "network: {retry: {backoff: '${BALSA_TEST_UNSET}'}}",
                        "BALSA_TEST_UNSET is not set",
                        "network: {load_balancer: {strategy: best}}",
                        "there are round_robin")
                .forEach((yaml, cause) -> assertThatThrownBy(() -> read(yaml))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContainingAll("node.yaml: ", cause));
        assertThatThrownBy(() -> ServiceClients.fromFile(discovery, directory.resolve("missing")))
                .isInstanceOf(UncheckedIOException.class);
    }
}
