package io.balsa.spring.internal.advice;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.LeadershipGainedEvent;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the calls of a bean to its guarded methods on {@code this}, in its byte code. Such calls do not go through
 * Spring's proxy.
 */
final class SelfCalls extends ClassVisitor {
    private static final Log LOG = Log.of(SelfCalls.class);

    /** Kotlin moves the body of an open suspend function to a static method, whose first parameter is the receiver. */
    private static final String SUSPEND_BODY = "$suspendImpl";

    /**
     * @param text as messages name it: {@code Orders.close calls Orders.charge}
     * @param isUnguarded whether the caller certainly runs without a guard. Otherwise Balsa can't tell
     */
    record Call(String text, boolean isUnguarded) {}

    private final Class<?> bean;
    /** The class of the bean, or one of its supertypes. */
    private final Class<?> scanned;

    private final Set<Method> callees;
    private final Set<Call> found;
    private final Map<String, Method> bySignature = new HashMap<>();

    private SelfCalls(Class<?> bean, Class<?> scanned, Set<Method> callees, Set<Call> found) {
        super(SpringAsmInfo.ASM_VERSION);
        this.bean = bean;
        this.scanned = scanned;
        this.callees = callees;
        this.found = found;
        Stream.concat(Stream.of(ReflectionUtils.getAllDeclaredMethods(scanned)), Stream.of(scanned.getMethods()))
                .forEach(
                        method -> bySignature.putIfAbsent(method.getName() + Type.getMethodDescriptor(method), method));
    }

    /** The calls in the bean's own methods, and in those that it inherits. */
    static Set<Call> of(Class<?> bean, Set<Method> callees) {
        Set<Class<?>> types = new LinkedHashSet<>();
        for (Class<?> type = bean; type != null && type != Object.class; type = type.getSuperclass()) {
            types.add(type);
        }
        types.addAll(ClassUtils.getAllInterfacesForClassAsSet(bean));
        Set<Call> found = new LinkedHashSet<>();
        for (Class<?> type : types) {
            try (InputStream code = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
                if (code != null) {
                    new ClassReader(code)
                            .accept(
                                    new SelfCalls(bean, type, callees, found),
                                    ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
                }
            } catch (IOException | RuntimeException e) {
                // The class was made at run time, or for a newer JVM than Spring knows.
                LOG.debug("can't read the class {}, so calls from it to its own methods are not checked", type, e);
            }
        }
        return found;
    }

    @Override
    public MethodVisitor visitMethod(int access, String name, String descriptor, String generics, String[] exceptions) {
        boolean hasThis = (access & Opcodes.ACC_STATIC) == 0 || name.endsWith(SUSPEND_BODY);
        // The proxy guards a bridge like the method that it calls.
        if (!hasThis || (access & Opcodes.ACC_BRIDGE) != 0) {
            return null;
        }
        // The compiler puts the body of a lambda into lambda$method$0.
        String caller = name.startsWith("lambda$") ? name.split("\\$", -1)[1] : name.replace(SUSPEND_BODY, "");
        Method declared = bySignature.get(name + descriptor);
        return new ThisTracker() {
            @Override
            void onCall(String signature, boolean isSpecial) {
                Method callee = guarded(signature);
                // An override that calls super is one guarded call.
                if (callee != null && !(isSpecial && declared != null && callee.equals(effective(declared)))) {
                    add(callee, isUnguarded(access, declared, callee));
                }
            }

            @Override
            void onReference(String signature) {
                Method callee = guarded(signature);
                if (callee != null) {
                    // Like a lambda, it may be passed to code that takes the lock.
                    add(callee, false);
                }
            }

            private void add(Method callee, boolean isUnguarded) {
                // A supertype may be a library's, where a warning would only name unused code such as Consumer.andThen.
                if (!isUnguarded && scanned != bean) {
                    return;
                }
                String from = caller.equals("<init>")
                        ? "The constructor of " + scanned.getSimpleName()
                        : scanned.getSimpleName() + "." + caller;
                found.add(new Call(from + " calls " + GuardPostProcessor.nameOf(bean, callee), isUnguarded));
            }
        };
    }

    private Method effective(Method method) {
        return AopUtils.getMostSpecificMethod(method, bean);
    }

    /** The guarded method that a call on this reaches, or null. */
    private Method guarded(String signature) {
        Method named = bySignature.get(signature);
        Method callee = named == null ? null : effective(named);
        // On a class, LeaderOnly also covers the helper methods of a library's superclass, which the application can't
        // change.
        return callee != null && callees.contains(callee) && (scanned == bean || GuardPostProcessor.hasOwnGuard(callee))
                ? callee
                : null;
    }

    /** @param caller null for a constructor */
    private boolean isUnguarded(int access, Method caller, Method callee) {
        // Private and synthetic methods may only have guarded callers. A final one may run on the proxy itself.
        if ((access & (Opcodes.ACC_PRIVATE | Opcodes.ACC_SYNTHETIC | Opcodes.ACC_FINAL)) != 0) {
            return false;
        }
        if (caller == null) {
            return true;
        }
        boolean runsOnLeader =
                listensForLeadership(caller) && !AnnotatedElementUtils.hasAnnotation(callee, BalsaLock.class);
        // An overridden method runs only if its override calls it.
        return effective(caller).equals(caller)
                && !runsOnLeader
                && !GuardPostProcessor.hasOwnGuard(caller)
                && !(AnnotatedElementUtils.hasAnnotation(bean, LeaderOnly.class) && LeaderGuardedMethods.isJob(caller));
    }

    private static boolean listensForLeadership(Method method) {
        EventListener listener = AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
        return List.of(method.getParameterTypes()).contains(LeadershipGainedEvent.class)
                || (listener != null && List.of(listener.classes()).contains(LeadershipGainedEvent.class));
    }
}
