package io.balsa.lock.unloading;

import static org.awaitility.Awaitility.await;

import io.balsa.backends.internal.redis.RedisProcess;
import io.balsa.backends.internal.zookeeper.ZooKeeperEnsemble;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.testrules.TestTimeouts;
import java.io.File;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application that is redeployed in a running JVM, as in an application server. Its own class loader loads its classes,
 * including Balsa and Netty, and must be garbage-collected after everything is closed.
 */
@Tag("slow")
class UnloadingTest {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;

    @TempDir
    private Path directory;

    /** Has the logging of the JVM, as in many application servers, and otherwise nothing but Java. */
    private static final class Shared extends ClassLoader {
        Shared() {
            super(ClassLoader.getPlatformClassLoader());
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.startsWith("org.slf4j.") || name.startsWith("ch.qos.logback.")) {
                return UnloadingTest.class.getClassLoader().loadClass(name);
            }
            throw new ClassNotFoundException(name);
        }
    }

    private static URL[] classPath() throws IOException {
        List<URL> urls = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        return urls.toArray(URL[]::new);
    }

    /** Runs an application to its end, on this thread, which lives on. */
    @SuppressWarnings("unchecked")
    private static WeakReference<ClassLoader> deploy(Class<?> application, String first, String second)
            throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        try (URLClassLoader loader = new URLClassLoader("application", classPath(), new Shared())) {
            thread.setContextClassLoader(loader);
            ((BiConsumer<String, String>) loader.loadClass(application.getName())
                            .getConstructor()
                            .newInstance())
                    .accept(first, second);
            return new WeakReference<>(loader);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static void awaitFree(WeakReference<ClassLoader> loader) {
        await().atMost(PATIENCE).until(() -> {
            System.gc();
            return loader.get() == null;
        });
    }

    @Test
    void anApplicationWithANodeOfItsOwn() throws Exception {
        String address = "127.0.0.1:" + LocalPorts.free();
        awaitFree(deploy(NodeApplication.class, directory.toString(), address));
    }

    @Test
    void anApplicationWithLocksOfRedis() throws Exception {
        try (RedisProcess redis = new RedisProcess(directory).start()) {
            awaitFree(deploy(LockApplication.class, "redis", "127.0.0.1:" + redis.port()));
        }
    }

    @Test
    void anApplicationWithLocksOfZooKeeper() throws Exception {
        try (ZooKeeperEnsemble zooKeeper = new ZooKeeperEnsemble(directory)) {
            awaitFree(deploy(LockApplication.class, "zookeeper", zooKeeper.address()));
        }
    }
}
