package io.balsa.lock.internal.observers;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The state of {@link EnclosingTransactions}. It is static, since {@code withLock} is a default method of every
 * implementation.
 */
final class InstalledTransactions {
    static final List<EnclosingTransactions> ALL = new CopyOnWriteArrayList<>();

    private InstalledTransactions() {}
}
