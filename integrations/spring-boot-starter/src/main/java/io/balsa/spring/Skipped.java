package io.balsa.spring;

import java.lang.reflect.Method;
import java.util.Optional;

/** The results of calls that are skipped. */
final class Skipped {
    private Skipped() {}

    /** Whether a call of the method can be skipped. Its return value must be one that no caller takes for a result. */
    static boolean isPossible(Method method) {
        return method.getReturnType() == void.class || method.getReturnType() == Optional.class;
    }

    /** The return value of a skipped call. */
    static Object result(Method method) {
        return method.getReturnType() == Optional.class ? Optional.empty() : null;
    }
}
