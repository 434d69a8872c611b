package io.balsa.server.command.cap;

import io.balsa.cap.CapClient;
import io.balsa.cap.CapOptions;
import io.balsa.cap.internal.service.CapStart;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.RegistryDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.BalsaShell;
import io.balsa.server.support.Transcript;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Commands for maps and services with the strategy ap, at one node of three. The others never start, so there is no quorum. */
@Timeout(TestTimeouts.TEST_SECONDS)
class AvailableCommandsTest {
    private static final CapOptions OPTIONS =
            CapOptions.read(Map.of("cap.strategy", "ap", "cap.services.pay", "cp", "cap.maps.pay", "cp"));

    private static final CapStart CAP = new CapStart(Optional.of(OPTIONS));
    private static CoordinationNode node;

    @BeforeAll
    static void startOneOfThreeNodes() {
        CoordinationNode.Builder builder = CoordinationNodeAccess.clientService(
                        CoordinationNode.builder("n1").clusterId("available"), CAP::before)
                .inMemory();
        for (String id : List.of("n1", "n2", "n3")) {
            builder.member(id, "127.0.0.1:" + LocalPorts.free());
        }
        node = builder.start();
        CAP.begin(node);
    }

    @AfterAll
    static void stopTheNode() {
        CAP.close();
        node.close();
    }

    private static void play(String script) {
        new Transcript(new BalsaShell(Path.of("unused"), node.clientAddress(), ""), Map.of()).play(script);
    }

    @Test
    void aValueThatIsNotTextIsNamedAsSuch() {
        try (CapClient client = CapClient.connect(node.clientAddress(), Duration.ofMinutes(1))) {
            client.put("files", "icon", new byte[] {'a', (byte) 0xff}).join();
        }
        play(
                """
                $ map get files icon
                    a\ufffd
                    balsa: *the value is not UTF-8*--output json*
                $ map get files icon --output json
                    {*"valueBase64":"Yf8="}
                $ map list files
                    KEY   VALUE
                    icon  (not text)
                """);
    }

    @Test
    void whatIsConsistentIsRefusedOrNeedsAQuorum() {
        play(
                """
                $ map put payments k v
                    balsa: the map 'payments' has the strategy cp*set cap.maps.payments to ap*
                    exit 2
                $ service list payments --timeout 1s
                    balsa: *
                    exit 90
                """);
    }

    @Test
    void servicesAreListedChosenAndDeregistered() {
        try (CapClient client = CapClient.connect(node.clientAddress().toString(), Duration.ofMinutes(1));
                ServiceDiscovery discovery = RegistryDiscovery.over(client.registry(), DiscoveryOptions.defaults())) {
            discovery.register(new ServiceInstance("web", "1", "10.0.0.7", 80, Map.of(), "", ServiceStatus.HEALTHY));

            play(
                    """
                    $ service list web
                        *
                        web   1   10.0.0.7:80*
                    $ service resolve web
                        10.0.0.7:80
                    $ service deregister web --id 1
                        deregistered
                    """);
        }
        // The client has ended. Otherwise its next heartbeat could register the instance again.
        play(
                """
                $ service deregister web --id 1
                    *
                    exit 94
                """);
    }

    @Test
    void optionsThatNeedASessionAreRefusedWithTheWayOut() {
        play(
                """
                $ service register web --id 2 --address h --port 1 --detach
                    balsa: --detach: *let the command run in the background, or set cap.services.web to cp*
                    exit 2
                $ service register web --id 2 --address h --port 1 --check tcp
                    balsa: --check: *end this command when the instance fails, or set cap.services.web to cp*
                    exit 2
                $ service register web --id 2 --address h --port 1 --ttl 999ms
                    balsa: --ttl: the ttl of an instance without a quorum is from 1 s to 24 h*
                    exit 2
                $ service watch web --from 3
                    balsa: *leave --from out: the watch then begins with all instances*
                    exit 2
                """);
    }
}
