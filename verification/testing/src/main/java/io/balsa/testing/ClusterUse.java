package io.balsa.testing;

import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * One use of a cluster, by a test or a class. JUnit closes it at the end of the test or class in whose store it is. Versions before 5.13
 * look for {@code CloseableResource}, later ones for {@code AutoCloseable}.
 *
 * @param end ends the use; runs once
 * @param <C> a cluster or a group
 */
@SuppressWarnings("deprecation")
record ClusterUse<C extends TestNodes>(C cluster, Runnable end)
        implements ExtensionContext.Store.CloseableResource, AutoCloseable {
    @Override
    public void close() {
        end.run();
    }
}
