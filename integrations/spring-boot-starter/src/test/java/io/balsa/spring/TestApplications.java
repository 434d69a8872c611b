package io.balsa.spring;

import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Applications that are nodes of one cluster, in memory and with short timeouts. */
public final class TestApplications {
    private final List<String> addresses = new ArrayList<>();

    private TestApplications(int size) {
        for (int i = 0; i < size; i++) {
            addresses.add(TestPorts.address());
        }
    }

    public static TestApplications of(int size) {
        return new TestApplications(size);
    }

    /** The only application of its cluster. */
    public static ApplicationContextRunner single() {
        return of(1).runner(1);
    }

    /** Without any property. */
    public static ApplicationContextRunner plain() {
        return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(BalsaAutoConfiguration.class));
    }

    /** Where the node of an application takes its peers. */
    String address(int number) {
        return addresses.get(number - 1);
    }

    /** The runner of the application with this number, from 1 on. */
    public ApplicationContextRunner runner(int number) {
        return plain().withPropertyValues(properties(number));
    }

    public String[] properties(int number) {
        List<String> properties = new ArrayList<>(List.of(
                "spring.application.name=shop",
                "balsa.node-id=n" + number,
                "balsa.in-memory=true",
                // The last one of several waits for an answer for this time when it is closed.
                "balsa.session.request-timeout=" + (addresses.size() == 1 ? "30s" : "2s"),
                "balsa.network.heartbeat-interval=30ms",
                "balsa.network.election-timeout=150ms"));
        for (int i = 0; i < addresses.size(); i++) {
            properties.add("balsa.nodes.n" + (i + 1) + "=" + addresses.get(i));
        }
        return properties.toArray(String[]::new);
    }
}
