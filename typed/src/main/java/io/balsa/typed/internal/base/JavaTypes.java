package io.balsa.typed.internal.base;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;

/** What reflection says about a class or a field. */
public final class JavaTypes {
    private JavaTypes() {}

    public static boolean isStored(Field field) {
        return !field.isSynthetic() && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
    }

    /** Whether a compiler keeps data there. Its other fields hold an enclosing object or a captured variable. */
    public static boolean isDelegate(Field field) {
        return field.isSynthetic()
                && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                && !field.getName().matches("(this|val)\\$.*");
    }

    /** Whether a class of the application overrides {@code equals}, and so {@code hashCode}. */
    public static boolean hasOwnEquality(Class<?> type) {
        try {
            return type.getMethod("equals", Object.class).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("every class has equals", e);
        }
    }

    public static boolean isOfJdk(Class<?> type) {
        return type.getName().startsWith("java.") || type.getName().startsWith("javax.");
    }
}
