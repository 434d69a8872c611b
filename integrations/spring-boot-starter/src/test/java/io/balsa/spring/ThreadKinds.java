package io.balsa.spring;

import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/** Implements {@link OnBothKindsOfThread}. */
public final class ThreadKinds implements ClassTemplateInvocationContextProvider {
    /** Makes threads of the same kind as the calling one. */
    public static ThreadFactory sameKind() {
        return (Thread.currentThread().isVirtual() ? Thread.ofVirtual() : Thread.ofPlatform()).factory();
    }

    /** Runs a task on a new thread of the same kind as the calling one. */
    public static Thread start(Runnable task) {
        Thread thread = sameKind().newThread(task);
        thread.start();
        return thread;
    }

    /** An executor whose threads are of the same kind as the calling one. */
    public static ExecutorService executor() {
        return Executors.newThreadPerTaskExecutor(sameKind());
    }

    @Override
    public boolean supportsClassTemplate(ExtensionContext context) {
        return true;
    }

    @Override
    public Stream<ClassTemplateInvocationContext> provideClassTemplateInvocationContexts(ExtensionContext context) {
        return Stream.of(new Run("platform thread", List.of()), new Run("virtual thread", List.of(new Virtual())));
    }

    private record Run(String name, List<Extension> extensions) implements ClassTemplateInvocationContext {
        @Override
        public String getDisplayName(int index) {
            return name;
        }

        @Override
        public List<Extension> getAdditionalExtensions() {
            return extensions;
        }
    }

    private static final class Virtual implements InvocationInterceptor {
        @Override
        public void interceptTestMethod(
                Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
                throws Throwable {
            AtomicReference<Throwable> failure = new AtomicReference<>();
            Thread thread = Thread.ofVirtual().name("virtual-test").start(() -> {
                try {
                    test.proceed();
                } catch (Throwable thrown) {
                    failure.set(thrown);
                }
            });
            try {
                thread.join();
            } finally {
                // This passes a timeout on to the test.
                thread.interrupt();
            }
            if (failure.get() != null) {
                throw failure.get();
            }
        }

        @Override
        public void interceptTestTemplateMethod(
                Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
                throws Throwable {
            interceptTestMethod(test, method, context);
        }
    }
}
