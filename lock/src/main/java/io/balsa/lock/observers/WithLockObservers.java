package io.balsa.lock.observers;

import io.balsa.statemachine.session.Registration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The observers of blocking {@code withLock} calls. They are static, since that is a default method of every implementation. Thread-safe. */
public final class WithLockObservers {
    private static final List<Consumer<Collection<String>>> OBSERVERS = new CopyOnWriteArrayList<>();

    private WithLockObservers() {}

    /** Adds an observer, which gets the keys on the caller's thread, before the wait. It must not block or throw. */
    public static Registration add(Consumer<Collection<String>> observer) {
        OBSERVERS.add(observer);
        return () -> OBSERVERS.remove(observer);
    }

    /** Reports a call to all observers. */
    public static void notifyOf(Collection<String> keys) {
        OBSERVERS.forEach(observer -> observer.accept(keys));
    }
}
