package io.balsa.simulation.internal.state;

import io.balsa.raft.internal.base.logging.Log;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import net.bytebuddy.agent.ByteBuddyAgent;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Pauses a store before each call in its own code, so that its files can be copied between any two of its writes. They may be microseconds apart,
 * which a concurrent copy or a kill would hit only by chance. Internal: public only for the instrumented classes.
 */
public final class CrashPoints {
    private static final Log LOG = Log.of(CrashPoints.class);

    /** How often one call site pauses per batch. Its second visit follows the first write of a loop. */
    private static final int MAX_VISITS = 2;

    /** Frequent callees that write no file. */
    private static final Set<String> PURE = Set.of(
            "java/lang/String", "java/lang/StringBuilder", "java/lang/Long", "java/lang/Integer", "java/lang/Math");

    private static final ThreadLocal<CrashPoints> OF_THREAD = new ThreadLocal<>();
    private static final AtomicInteger SITES = new AtomicInteger();

    /** The instrumented classes, with the names of the classes that each calls. */
    private static final Map<Class<?>, Set<String>> CALLEES = new ConcurrentHashMap<>();

    private static final Set<Class<?>> UNSUPPORTED = new HashSet<>();
    private static Instrumentation agent;

    private final Runnable action;
    private final Map<Integer, Integer> visits = new HashMap<>();

    private CrashPoints(Runnable action) {
        this.action = action;
    }

    /** Called by instrumented code. */
    public static void reach(int site) {
        CrashPoints points = OF_THREAD.get();
        if (points != null && points.visits.merge(site, 1, Integer::sum) <= MAX_VISITS) {
            OF_THREAD.remove();
            try {
                points.action.run();
            } finally {
                OF_THREAD.set(points);
            }
        }
    }

    /** Calls a store, and runs an action at each crash point that this thread reaches. */
    public static <T> T during(Callable<T> call, Runnable action) throws Exception {
        OF_THREAD.set(new CrashPoints(action));
        try {
            return call.call();
        } finally {
            OF_THREAD.remove();
        }
    }

    /** Adds crash points to a store that has been used, so that its classes are loaded. Logs a warning if the JVM does not allow that. */
    public static synchronized void addTo(Class<?> store) {
        if (UNSUPPORTED.contains(store)) {
            return;
        }
        try {
            if (agent == null) {
                agent = ByteBuddyAgent.install();
                agent.addTransformer(new Transformer(), true);
            }
            List<Class<?>> own = Arrays.<Class<?>>stream(agent.getAllLoadedClasses())
                    .filter(type -> agent.isModifiableClass(type) && belongsTo(store, type))
                    .toList();
            instrument(store, own, new HashSet<>());
        } catch (IllegalStateException | UnmodifiableClassException | LinkageError failure) {
            UNSUPPORTED.add(store);
            warn(store, failure);
        }
    }

    private static void warn(Class<?> type, Throwable failure) {
        LOG.warn(
                "DiskStateCheck can't instrument {}, so it may miss a position that is saved apart from the data."
                        + " It needs a JDK, -XX:+EnableDynamicAgentLoading, and the dependencies of balsa-simulation",
                type.getName(),
                failure);
    }

    /** Whether a class is the application's: it shares a package, jar or directory with the store or one of its superclasses. */
    private static boolean belongsTo(Class<?> store, Class<?> type) {
        return store.getClassLoader() != null
                && Objects.equals(type.getClassLoader(), store.getClassLoader())
                && !type.equals(CrashPoints.class)
                && (type.getPackageName().equals(store.getPackageName())
                        || type.getProtectionDomain().equals(store.getProtectionDomain())
                        || belongsTo(store.getSuperclass(), type));
    }

    /** Instruments a class, the own classes that it calls, and their subtypes. */
    private static void instrument(Class<?> type, List<Class<?>> own, Set<Class<?>> visited)
            throws UnmodifiableClassException {
        if (!visited.add(type)) {
            return;
        }
        if (CALLEES.putIfAbsent(type, ConcurrentHashMap.newKeySet()) == null) {
            agent.retransformClasses(type);
        }
        for (Class<?> callee : own) {
            if (CALLEES.get(type).contains(Type.getInternalName(callee))) {
                for (Class<?> target :
                        own.stream().filter(callee::isAssignableFrom).toList()) {
                    instrument(target, own, visited);
                }
            }
        }
    }

    private static final class Transformer implements ClassFileTransformer {
        @Override
        public byte[] transform(ClassLoader loader, String name, Class<?> type, ProtectionDomain domain, byte[] code) {
            Set<String> callees = type == null ? null : CALLEES.get(type);
            if (callees == null) {
                return null;
            }
            try {
                ClassReader reader = new ClassReader(code);
                ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
                reader.accept(new Methods(writer, callees), 0);
                return writer.toByteArray();
            } catch (RuntimeException | LinkageError failure) {
                // The JVM would ignore it silently.
                warn(type, failure);
                return null;
            }
        }
    }

    private static final class Methods extends ClassVisitor {
        private final Set<String> callees;

        Methods(ClassVisitor next, Set<String> callees) {
            super(Opcodes.ASM9, next);
            this.callees = callees;
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String name, String descriptor, String signature, String[] thrown) {
            return new MethodVisitor(Opcodes.ASM9, super.visitMethod(access, name, descriptor, signature, thrown)) {
                @Override
                public void visitMethodInsn(int opcode, String owner, String method, String type, boolean isInterface) {
                    callees.add(owner);
                    if (!PURE.contains(owner)) {
                        super.visitLdcInsn(SITES.incrementAndGet());
                        super.visitMethodInsn(
                                Opcodes.INVOKESTATIC, Type.getInternalName(CrashPoints.class), "reach", "(I)V", false);
                    }
                    super.visitMethodInsn(opcode, owner, method, type, isInterface);
                }

                @Override
                public void visitInvokeDynamicInsn(String method, String type, Handle bootstrap, Object... arguments) {
                    for (Object argument : arguments) {
                        if (argument instanceof Handle reference) {
                            callees.add(reference.getOwner());
                        }
                    }
                    super.visitInvokeDynamicInsn(method, type, bootstrap, arguments);
                }
            };
        }
    }
}
