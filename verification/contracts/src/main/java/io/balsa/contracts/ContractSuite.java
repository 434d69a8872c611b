package io.balsa.contracts;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * The servers and clients of a suite of tests that every service of one kind passes. The servers run for all tests of the suite. Each test has clients
 * of its own.
 *
 * @param <C> the type of the clients
 * @param <O> their options
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class ContractSuite<C extends AutoCloseable, O> {
    /** How long a test waits for what must happen. */
    static final Duration PATIENCE = Duration.ofMinutes(2);

    private final List<C> opened = new ArrayList<>();

    TestedService<C, O> tested;

    /** A name for what belongs to the present test alone. */
    String name;

    /** For subclasses. */
    protected ContractSuite() {}

    /**
     * Starts the servers.
     *
     * @param directory for their files; deleted after the suite
     */
    protected abstract TestedService<C, O> start(Path directory);

    @BeforeAll
    void startService(@TempDir Path directory) {
        tested = start(directory);
    }

    @AfterAll
    void endService() {
        if (tested != null) {
            tested.close();
        }
    }

    @BeforeEach
    void name(TestInfo test) {
        name = test.getTestMethod().orElseThrow().getName();
    }

    @AfterEach
    void closeClients() throws Exception {
        for (C client : opened) {
            client.close();
        }
        opened.clear();
    }

    /** Opens a client that is closed after the test. */
    final C open(O options) {
        C client = tested.open(options);
        opened.add(client);
        return client;
    }
}
