package io.balsa.statemachine.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.client.ClientMachine;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

class SessionMachinesTest {
    private final ClientMachine machine = () -> 42;

    @Test
    void aProxyOfASessionHasTheMachineOfThatSession() {
        try (TestCluster cluster = TestCluster.inMemory(1);
                Session session =
                        SessionConnector.connect(cluster.clientAddresses(), SessionOptions.defaults(), machine)) {
            Session injected = (Session) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {Session.class},
                    (proxy, method, arguments) -> method.invoke(session, arguments));

            assertThat(SessionMachines.of(session)).isSameAs(machine);
            assertThat(SessionMachines.of(injected)).isSameAs(machine);
        }
    }
}
