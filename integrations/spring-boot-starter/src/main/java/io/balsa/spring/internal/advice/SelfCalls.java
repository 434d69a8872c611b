package io.balsa.spring.internal.advice;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.LeadershipGainedEvent;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
final class SelfCalls {
    private static final Log LOG = Log.of(SelfCalls.class);

    /** Kotlin moves the body of an open suspend function to a static method, whose first parameter is the receiver. */
    private static final String SUSPEND_BODY = "$suspendImpl";

    private static final String CONSTRUCTOR = "<init>";

    /**
     * @param text as messages name it: {@code Orders.close calls Orders.charge}
     * @param isUnguarded whether the caller certainly runs without a guard. Otherwise Balsa can't tell
     */
    record Call(String text, boolean isUnguarded) {}

    /**
     * A call on {@code this}.
     *
     * @param callee the method that the call reaches in the bean
     * @param isReference whether it is a method reference, which may be passed to code that takes the lock
     */
    private record Site(Caller caller, Method callee, boolean isReference) {}

    /**
     * @param owner the class of the bean, or one of its supertypes
     * @param method null for a constructor
     */
    private record Caller(Class<?> owner, int access, String name, Method method) {
        @Override
        public String toString() {
            if (name.equals(CONSTRUCTOR)) {
                return "The constructor of " + owner.getSimpleName();
            }
            // The compiler puts the body of a lambda into lambda$method$0.
            return owner.getSimpleName() + "."
                    + (name.startsWith("lambda$") ? name.split("\\$", -1)[1] : name.replace(SUSPEND_BODY, ""));
        }
    }

    private final Class<?> bean;
    private final List<Site> sites = new ArrayList<>();

    private SelfCalls(Class<?> bean) {
        this.bean = bean;
    }

    /** The calls in the bean's own methods, and in those that it inherits. */
    static Set<Call> of(Class<?> bean, Set<Method> callees) {
        Set<Class<?>> types = new LinkedHashSet<>();
        for (Class<?> type = bean; type != null && type != Object.class; type = type.getSuperclass()) {
            types.add(type);
        }
        types.addAll(ClassUtils.getAllInterfacesForClassAsSet(bean));
        SelfCalls calls = new SelfCalls(bean);
        types.forEach(calls::scan);
        return calls.to(callees);
    }

    private void scan(Class<?> type) {
        try (InputStream code = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
            if (code != null) {
                new ClassReader(code).accept(new Scanner(type), ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            }
        } catch (IOException | RuntimeException e) {
            // The class was made at run time, or for a newer JVM than Spring knows.
            LOG.debug("can't read the class {}, so calls from it to its own methods are not checked", type, e);
        }
    }

    private Set<Call> to(Set<Method> callees) {
        Set<Method> helpers = helpersOfGuardedMethods();
        Set<Call> found = new LinkedHashSet<>();
        for (Site site : sites) {
            if (!callees.contains(site.callee())) {
                continue;
            }
            Caller caller = site.caller();
            String text = caller + " calls " + GuardPostProcessor.nameOf(bean, site.callee());
            boolean isOwn = caller.owner() == bean;
            boolean looksUnguarded = looksUnguarded(site) && !helpers.contains(caller.method());
            if (!GuardPostProcessor.hasOwnGuard(site.callee()) && !LeaderGuardedMethods.isScheduled(site.callee())) {
                // On a class, LeaderOnly also covers setters and helper methods, which need no guard of their own.
                if (looksUnguarded && isOwn && caller.method() != null) {
                    found.add(new Call(text, false));
                }
            } else if (looksUnguarded) {
                found.add(new Call(text, !mayBeUnused(site)));
            } else if (isOwn) {
                // In a supertype, a warning would often name unused code such as Consumer.andThen.
                found.add(new Call(text, false));
            }
        }
        return found;
    }

    /** The methods that a guarded one calls on {@code this}, directly or not. They may have no other callers. */
    private Set<Method> helpersOfGuardedMethods() {
        Set<Method> helpers = new HashSet<>();
        for (int known = -1; known < helpers.size(); ) {
            known = helpers.size();
            for (Site site : sites) {
                Method caller = site.caller().method();
                if (caller != null && (helpers.contains(caller) || isGuarded(caller))) {
                    helpers.add(site.callee());
                }
            }
        }
        return helpers;
    }

    private boolean isGuarded(Method method) {
        return GuardPostProcessor.hasOwnGuard(method)
                || (AnnotatedElementUtils.hasAnnotation(bean, LeaderOnly.class) && LeaderGuardedMethods.isJob(method));
    }

    private boolean looksUnguarded(Site site) {
        // Private and synthetic methods may only have guarded callers. A final one may run on the proxy itself.
        if (site.isReference()
                || (site.caller().access() & (Opcodes.ACC_PRIVATE | Opcodes.ACC_SYNTHETIC | Opcodes.ACC_FINAL)) != 0) {
            return false;
        }
        Method caller = site.caller().method();
        if (caller == null) {
            return true;
        }
        boolean runsOnLeader =
                listensForLeadership(caller) && !AnnotatedElementUtils.hasAnnotation(site.callee(), BalsaLock.class);
        // An overridden method runs only if its override calls it.
        return effective(caller).equals(caller) && !runsOnLeader && !isGuarded(caller);
    }

    /**
     * Whether the caller is inherited from a library, like {@code Iterator.forEachRemaining}, while other beans can
     * call the guarded method directly. A protected one, like {@code doFilterInternal}, has no other caller.
     */
    private boolean mayBeUnused(Site site) {
        Class<?> owner = site.caller().owner();
        // A shaded jar gives all classes one origin, and a library may share the application's domain.
        boolean isLibrary = !owner.getProtectionDomain().equals(bean.getProtectionDomain())
                || !domainOf(owner).equals(domainOf(bean));
        return isLibrary
                && site.caller().method() != null
                && Modifier.isPublic(site.callee().getModifiers());
    }

    /** The start of the package's name, such as {@code com.example}. */
    private static List<String> domainOf(Class<?> type) {
        return Stream.of(type.getPackageName().split("\\.", -1)).limit(2).toList();
    }

    private Method effective(Method method) {
        return AopUtils.getMostSpecificMethod(method, bean);
    }

    private static boolean listensForLeadership(Method method) {
        EventListener listener = AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
        return List.of(method.getParameterTypes()).contains(LeadershipGainedEvent.class)
                || (listener != null && List.of(listener.classes()).contains(LeadershipGainedEvent.class));
    }

    /** Adds the calls in the code of one class to the sites. */
    private final class Scanner extends ClassVisitor {
        private final Class<?> scanned;
        private final Map<String, Method> bySignature = new HashMap<>();

        Scanner(Class<?> scanned) {
            super(SpringAsmInfo.ASM_VERSION);
            this.scanned = scanned;
            Stream.concat(Stream.of(ReflectionUtils.getAllDeclaredMethods(scanned)), Stream.of(scanned.getMethods()))
                    .forEach(method ->
                            bySignature.putIfAbsent(method.getName() + Type.getMethodDescriptor(method), method));
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String name, String descriptor, String generics, String[] exceptions) {
            boolean hasThis = (access & Opcodes.ACC_STATIC) == 0 || name.endsWith(SUSPEND_BODY);
            // The proxy guards a bridge like the method that it calls.
            if (!hasThis || (access & Opcodes.ACC_BRIDGE) != 0) {
                return null;
            }
            Caller caller = new Caller(scanned, access, name, bySignature.get(name + descriptor));
            return new ThisTracker() {
                @Override
                void onCall(String signature, boolean isSpecial) {
                    reachedBy(signature)
                            // An override that calls super is one guarded call.
                            .filter(callee -> !(isSpecial
                                    && caller.method() != null
                                    && callee.equals(effective(caller.method()))))
                            .ifPresent(callee -> sites.add(new Site(caller, callee, false)));
                }

                @Override
                void onReference(String signature) {
                    reachedBy(signature).ifPresent(callee -> sites.add(new Site(caller, callee, true)));
                }
            };
        }

        private Optional<Method> reachedBy(String signature) {
            return Optional.ofNullable(bySignature.get(signature)).map(SelfCalls.this::effective);
        }
    }
}
