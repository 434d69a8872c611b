package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.NativeLock;
import io.balsa.statemachine.session.Session;
import jakarta.annotation.PreDestroy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The locks outlive the beans that use them, so a destroy callback can call another bean's guarded method. */
@OnBothKindsOfThread
class DestroyCallbackTest {
    private final List<String> written = new CopyOnWriteArrayList<>();

    static class Store {
        private final List<String> written;

        Store(List<String> written) {
            this.written = written;
        }

        @BalsaLock("store")
        public void write(String value) {
            assertThat(CurrentLock.lease().isValid()).isTrue();
            written.add(value);
        }

        @BalsaLock("store")
        public CompletableFuture<Void> writeAsync(String value) {
            written.add(value);
            return CompletableFuture.completedFuture(null);
        }
    }

    static class Buffer {
        private final Store store;

        Buffer(Store store) {
            this.store = store;
        }

        @PreDestroy
        void flush() {
            store.write("injected");
            store.writeAsync("asynchronous").join();
        }
    }

    static class LateBuffer {
        private final ObjectProvider<Store> store;

        LateBuffer(ObjectProvider<Store> store) {
            this.store = store;
        }

        @PreDestroy
        void flush() {
            store.getObject().write("looked up");
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnLocks {
        @Bean
        DistributedLock ownLocks(Session session) {
            return NativeLock.on(session);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class LocksThatNeedTheStore {
        LocksThatNeedTheStore(Store store) {}

        @Bean
        DistributedLock ownLocks(Session session) {
            return NativeLock.on(session);
        }
    }

    private ApplicationContextRunner application() {
        return TestApplications.single().withBean(Store.class, () -> new Store(written));
    }

    @ParameterizedTest
    @ValueSource(strings = {"eager", "lazy", "own locks"})
    void aBeanFlushesThroughAGuardedMethod(String kind) {
        ApplicationContextRunner application =
                application().withBean(Buffer.class).withBean(LateBuffer.class);
        if (kind.equals("lazy")) {
            application = application.withInitializer(
                    context -> context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()));
        } else if (kind.equals("own locks")) {
            application = application.withUserConfiguration(OwnLocks.class);
        }
        application.run(context -> {
            context.getBean(Buffer.class);
            context.getBean(LateBuffer.class);
        });
        assertThat(written).containsExactly("looked up", "injected", "asynchronous");
    }

    @Test
    void theLocksMayDependOnAGuardedBean() {
        application().withUserConfiguration(LocksThatNeedTheStore.class).run(context -> context.getBean(Store.class)
                .write("started"));
        assertThat(written).containsExactly("started");
    }
}
