package io.balsa.testrules;

import java.lang.reflect.Method;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.opentest4j.TestAbortedException;

/**
 * Lets a test stay skipped if its set-up was. JUnit calls the methods that close what the set-up has opened even then. They close what is there. If
 * they fail because the rest was never opened, that is no failure of the test.
 */
public final class SkippedSetUp implements InvocationInterceptor {
    @Override
    public void interceptAfterEachMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        close(invocation, context);
    }

    @Override
    public void interceptAfterAllMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        close(invocation, context);
    }

    private static void close(Invocation<Void> invocation, ExtensionContext context) throws Throwable {
        try {
            invocation.proceed();
        } catch (Throwable e) {
            Throwable earlier = context.getExecutionException().orElse(e);
            if (!(earlier instanceof TestAbortedException)) {
                throw e;
            }
            earlier.addSuppressed(e);
        }
    }
}
