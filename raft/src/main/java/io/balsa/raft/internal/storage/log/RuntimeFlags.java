package io.balsa.raft.internal.storage.log;

import io.balsa.raft.adapter.MissingRuntimeFlagsException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;

/**
 * The packages of the JDK that Chronicle Queue needs access to, because it maps files, and {@code sun.misc.Unsafe}. No
 * other part of Balsa needs any.
 *
 * <p>Without this check, each missing flag would cause an error of its own, deep inside the library, one after the other.
 */
public final class RuntimeFlags {
    private static final List<JdkPackage> NEEDED = List.of(
            // Chronicle frees direct buffers with the JDK's cleaner. If it can't, it prints to the console.
            new JdkPackage("java.base", "jdk.internal.ref", false),
            // Chronicle calls the JDK's method for mapping a file by reflection, since a ByteBuffer ends at 2 GB.
            new JdkPackage("java.base", "java.lang.reflect", true),
            new JdkPackage("java.base", "sun.nio.ch", true));

    static final String ALLOW_UNSAFE = "--sun-misc-unsafe-memory-access=allow";

    private RuntimeFlags() {}

    private record JdkPackage(String module, String name, boolean open) {
        String flag() {
            return (open ? "--add-opens=" : "--add-exports=") + module + "/" + name + "=ALL-UNNAMED";
        }

        boolean isAccessibleTo(Module user) {
            Module owner = ModuleLayer.boot().findModule(module).orElseThrow();
            return open ? owner.isOpen(name, user) : owner.isExported(name, user);
        }
    }

    /** The flags that Chronicle Queue needs, as arguments of {@code java}. */
    public static List<String> needed() {
        return NEEDED.stream().map(JdkPackage::flag).toList();
    }

    /** The flags that Chronicle Queue needs and this JVM was not started with. */
    public static List<String> missing() {
        return missingFor(RuntimeFlags.class.getModule());
    }

    static List<String> missingFor(Module user) {
        List<String> missing = new ArrayList<>();
        for (JdkPackage needed : NEEDED) {
            if (!needed.isAccessibleTo(user)) {
                missing.add(needed.flag());
            }
        }
        if (isUnsafeDenied()) {
            missing.add(ALLOW_UNSAFE);
        }
        return List.copyOf(missing);
    }

    /** Tries a harmless method, since no property shows the default of a JDK. */
    private static boolean isUnsafeDenied() {
        try {
            Class<?> unsafe = Class.forName("sun.misc.Unsafe");
            Field instance = unsafe.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            unsafe.getMethod("arrayBaseOffset", Class.class).invoke(instance.get(null), byte[].class);
            return false;
        } catch (ReflectiveOperationException failure) {
            // No flag helps with any other failure.
            return failure.getCause() instanceof UnsupportedOperationException;
        }
    }

    /**
     * Throws an exception that names all missing flags.
     *
     * @throws MissingRuntimeFlagsException if any is missing
     */
    public static void require() {
        List<String> missing = missing();
        if (!missing.isEmpty()) {
            Module balsa = RuntimeFlags.class.getModule();
            String users = balsa.isNamed() ? balsa.getName() + ",chronicle.core" : "ALL-UNNAMED";
            throw new MissingRuntimeFlagsException(missing.stream()
                    .map(flag -> flag.replace("ALL-UNNAMED", users))
                    .toList());
        }
    }
}
