package io.balsa.simulation.internal.state;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFile.ClassHierarchyResolverOption;
import java.lang.classfile.ClassFile.ShortJumpsOption;
import java.lang.classfile.ClassFile.StackMapsOption;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.constantpool.LoadableConstantEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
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

/**
 * Pauses a store before each call in its own code, so that its files can be copied between any two of its writes. They may be microseconds apart,
 * which a concurrent copy or a kill would hit only by chance. Internal: public only for the instrumented classes.
 */
public final class CrashPoints {
    private static final ClassDesc SELF = ClassDesc.of(CrashPoints.class.getName());
    private static final MethodTypeDesc REACH = MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_int);

    /** How often one call site pauses per batch. Its second visit follows the first write of a loop. */
    private static final int MAX_VISITS = 2;

    /** Frequent callees that write no file. */
    private static final Set<String> PURE = Set.of(
            "java/lang/String", "java/lang/StringBuilder", "java/lang/Long", "java/lang/Integer", "java/lang/Math");

    private static final ThreadLocal<CrashPoints> OF_THREAD = new ThreadLocal<>();
    private static final AtomicInteger SITES = new AtomicInteger();

    /** The instrumented classes, with the names of the classes that each calls. */
    private static final Map<Class<?>, Set<String>> CALLEES = new ConcurrentHashMap<>();

    private static final ScopedValue<Retransformation> RETRANSFORMATION = ScopedValue.newInstance();

    /** Guarded by this class; null until it has attached. */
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

    /**
     * Adds crash points to a store that has been used, so that its classes are loaded.
     *
     * @throws NotInstrumentedException if the JVM does not allow that, or one of the store's classes can't be changed
     */
    public static synchronized void addTo(Class<?> store) {
        try {
            if (agent == null) {
                Instrumentation attached = ByteBuddyAgent.install();
                attached.addTransformer(new Transformer(), true);
                agent = attached;
            }
        } catch (RuntimeException | LinkageError failure) {
            throw new NotInstrumentedException(
                    store,
                    "its Java agent can't attach. Run the test on a JDK with -XX:+EnableDynamicAgentLoading, and with"
                            + " net.bytebuddy:byte-buddy-agent, on which balsa-simulation depends",
                    failure);
        }
        List<Class<?>> own = Arrays.<Class<?>>stream(agent.getAllLoadedClasses())
                .filter(type -> agent.isModifiableClass(type) && belongsTo(store, type))
                .toList();
        instrument(store, own, new HashSet<>());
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
    private static void instrument(Class<?> type, List<Class<?>> own, Set<Class<?>> visited) {
        if (!visited.add(type)) {
            return;
        }
        if (!CALLEES.containsKey(type)) {
            CALLEES.put(type, retransform(type));
        }
        for (Class<?> callee : own) {
            if (CALLEES.get(type).contains(callee.getName().replace('.', '/'))) {
                for (Class<?> target :
                        own.stream().filter(callee::isAssignableFrom).toList()) {
                    instrument(target, own, visited);
                }
            }
        }
    }

    /** Returns the names of the classes that this one calls. */
    private static Set<String> retransform(Class<?> type) {
        if (!isVisibleTo(type)) {
            // Its first crash point would throw a NoClassDefFoundError.
            throw new NotInstrumentedException(type, "its class loader does not see this balsa-simulation", null);
        }
        Retransformation attempt = new Retransformation(type);
        try {
            ScopedValue.where(RETRANSFORMATION, attempt).call(() -> {
                agent.retransformClasses(type);
                return null;
            });
        } catch (UnmodifiableClassException | RuntimeException | LinkageError failure) {
            attempt.failure = failure;
        }
        if (attempt.failure != null) {
            throw new NotInstrumentedException(
                    type, "its code can't be changed (" + attempt.failure + ")", attempt.failure);
        }
        return attempt.callees;
    }

    private static boolean isVisibleTo(Class<?> type) {
        try {
            return Class.forName(CrashPoints.class.getName(), false, type.getClassLoader())
                    .equals(CrashPoints.class);
        } catch (ClassNotFoundException _) {
            return false;
        }
    }

    /** What the transformer has found. The JVM calls it on the requesting thread, and ignores its failures. */
    private static final class Retransformation {
        final Class<?> type;
        final Set<String> callees = new HashSet<>();
        Throwable failure;

        Retransformation(Class<?> type) {
            this.type = type;
        }
    }

    private static final class Transformer implements ClassFileTransformer {
        @Override
        public byte[] transform(ClassLoader loader, String name, Class<?> type, ProtectionDomain domain, byte[] code) {
            if (type == null) {
                return null;
            }
            if (!RETRANSFORMATION.isBound() || !RETRANSFORMATION.get().type.equals(type)) {
                // Another agent, such as that of a mocking library, retransforms the class from its original code.
                return CALLEES.containsKey(type) ? withCrashPoints(code, loader, new HashSet<>()) : null;
            }
            Retransformation attempt = RETRANSFORMATION.get();
            try {
                return withCrashPoints(code, loader, attempt.callees);
            } catch (RuntimeException | LinkageError failure) {
                attempt.failure = failure;
                return null;
            }
        }
    }

    /**
     * A crash point leaves the stack as it was, so each method keeps its stack map frames if it can. New ones need the
     * hierarchy of the classes that the store names, which may be optional and absent.
     */
    private static byte[] withCrashPoints(byte[] code, ClassLoader loader, Set<String> callees) {
        try {
            return rewrite(
                    ClassFile.of(StackMapsOption.DROP_STACK_MAPS, ShortJumpsOption.FAIL_ON_SHORT_JUMPS), code, callees);
        } catch (IllegalArgumentException _) {
            // A jump may have become too long, and its wide form needs another frame.
            ClassHierarchyResolver hierarchy =
                    ClassHierarchyResolver.defaultResolver().orElse(ClassHierarchyResolver.ofResourceParsing(loader));
            return rewrite(
                    ClassFile.of(StackMapsOption.GENERATE_STACK_MAPS, ClassHierarchyResolverOption.of(hierarchy)),
                    code,
                    callees);
        }
    }

    private static byte[] rewrite(ClassFile files, byte[] code, Set<String> callees) {
        MethodTransform methods = (method, element) -> {
            if (element instanceof CodeModel body) {
                method.withCode(builder -> {
                    body.forEach(part -> copy(part, builder, callees));
                    body.findAttribute(Attributes.stackMapTable())
                            .ifPresent(frames -> builder.with(StackMapTableAttribute.of(frames.entries())));
                });
            } else {
                method.with(element);
            }
        };
        return files.transformClass(files.parse(code), ClassTransform.transformingMethods(methods));
    }

    private static void copy(CodeElement element, CodeBuilder builder, Set<String> callees) {
        if (element instanceof InvokeInstruction call) {
            String owner = call.owner().asInternalName();
            callees.add(owner);
            if (!PURE.contains(owner)) {
                builder.loadConstant(SITES.incrementAndGet()).invokestatic(SELF, "reach", REACH);
            }
        } else if (element instanceof InvokeDynamicInstruction call) {
            for (LoadableConstantEntry argument :
                    call.invokedynamic().bootstrap().arguments()) {
                if (argument instanceof MethodHandleEntry handle) {
                    callees.add(handle.reference().owner().asInternalName());
                }
            }
        }
        builder.with(element);
    }
}
