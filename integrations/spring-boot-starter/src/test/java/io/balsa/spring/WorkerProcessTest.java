package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.lock.Partition;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/** A client without a web server lives as long as its {@link Partitioned} methods run, and no longer. */
@Tag("slow")
class WorkerProcessTest {
    @AutoClose
    private final CoordinationNode server = OneNode.start();

    @TempDir
    private Path directory;

    @ImportAutoConfiguration(BalsaAutoConfiguration.class)
    static class Worker {
        /** After the main thread has exited, it follows the test's order, which comes as a key. */
        static void main() {
            ConfigurableApplicationContext context = SpringApplication.run(Worker.class);
            Thread main = Thread.currentThread();
            Thread.ofPlatform().daemon().start(() -> {
                Awaitility.await().until(() -> !main.isAlive());
                IO.println("> main has returned");
                Session session = context.getBean(Session.class);
                Awaitility.await()
                        .ignoreExceptions()
                        .until(() -> session.keyValues().get("close").isPresent());
                IO.println("> closing");
                context.close();
            });
        }

        @Partitioned(name = "outbox", count = "1")
        void relay(Partition partition) throws InterruptedException {
            IO.println("> working");
            new CountDownLatch(1).await();
        }
    }

    @ImportAutoConfiguration(BalsaAutoConfiguration.class)
    static class WithoutWorker {
        static void main() {
            SpringApplication.run(WithoutWorker.class);
        }
    }

    private ApplicationProcess start(Class<?> main, String mode) throws IOException {
        String address = server.clientAddress();
        return new ApplicationProcess(
                main,
                directory.resolve("log"),
                List.of(
                        "balsa.mode=" + mode,
                        "balsa.node-id=unlisted",
                        "balsa.nodes.n1=" + address,
                        "balsa.client-port=" + address.substring(address.lastIndexOf(':') + 1)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"client", "auto"})
    void aWorkerHoldsTheProcessUntilTheApplicationCloses(String mode) throws Exception {
        try (ApplicationProcess worker = start(Worker.class, mode);
                Session session = server.openSession()) {
            worker.awaitOutput("> main has returned");
            worker.awaitOutput("> working");
            session.keyValues().put("close", "");
            worker.awaitOutput("> closing");
            assertThat(worker.awaitExit()).as(worker.output()).isZero();
        }
    }

    @Test
    void aClientWithoutWorkersExitsAfterItsMain() throws Exception {
        try (ApplicationProcess client = start(WithoutWorker.class, "client")) {
            assertThat(client.awaitExit()).as(client.output()).isZero();
        }
    }
}
