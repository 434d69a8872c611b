package io.balsa.spring.internal.advice;

import io.balsa.lock.DistributedLock;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.internal.held.Elections;
import io.balsa.spring.internal.held.HeldByThread;
import io.balsa.spring.internal.held.LockedCalls;
import io.balsa.spring.internal.jpa.PersistenceContexts;
import io.balsa.spring.internal.startup.StartFailure;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Adds an interceptor to the annotated methods of beans. {@link AdviceProperties} has its place among other advice. If a method can't
 * have an interceptor, the start fails with a message.
 *
 * @param <G> the content of an annotation
 */
public final class GuardPostProcessor<G extends Guard> extends AbstractBeanFactoryAwareAdvisingPostProcessor {
    private static final long serialVersionUID = 1L;
    private static final Log LOG = Log.of(GuardPostProcessor.class);

    /** The lock is acquired on the thread that runs the method ({@code @Async}), and before a transaction begins. */
    private static final int LOCK_ORDER = Ordered.LOWEST_PRECEDENCE - 20;

    /** The leadership is checked first, so an instance that does not lead acquires no lock. */
    private static final int LEADER_ORDER = Ordered.LOWEST_PRECEDENCE - 10;

    private static final String SELF_CALL_REMEDY = "move one of the two methods to another bean";

    private final String annotation;
    private final transient GuardedMethods<G> methods;
    private final transient Consumer<G> onFound;
    private final transient AdviceProperties properties;
    private final transient Advisor innermost;
    private final transient Set<Class<?>> checked = ConcurrentHashMap.newKeySet();
    private transient volatile ConfigurableListableBeanFactory beans;

    /**
     * @param annotation its name in messages
     * @param onFound gets the annotation of each method before the method can be called
     * @param order the annotation with the higher order is handled first
     */
    GuardPostProcessor(
            String annotation,
            GuardedMethods<G> methods,
            MethodInterceptor interceptor,
            Consumer<G> onFound,
            AdviceProperties properties,
            int order) {
        this.annotation = annotation;
        this.methods = methods;
        this.onFound = onFound;
        this.properties = properties;
        this.innermost = new DefaultPointcutAdvisor(methods, new TransactionAdvice(methods, properties));
        this.advisor = new DefaultPointcutAdvisor(methods, interceptor);
        setBeforeExistingAdvisors(true);
        setProxyTargetClass(true);
        setOrder(order);
    }

    public static GuardPostProcessor<LockGuard> forLocks(
            ConfigurableBeanFactory beans,
            ObjectProvider<DistributedLock> locks,
            ObjectProvider<LockedCalls> calls,
            Environment environment) {
        AdviceProperties properties = AdviceProperties.of(environment, beans.getBeanClassLoader());
        GuardedMethods<LockGuard> methods = new LockGuardedMethods(beans);
        return new GuardPostProcessor<>(
                "@BalsaLock",
                methods,
                new LockInterceptor(methods, locks::getObject, calls::getObject, properties),
                guard -> createEarly(locks),
                properties,
                LOCK_ORDER);
    }

    /**
     * Spring destroys beans in the reverse order of their creation. So locks that exist before a guarded bean outlive
     * it, and all beans that use it.
     */
    private static void createEarly(ObjectProvider<DistributedLock> locks) {
        try {
            locks.getIfUnique();
        } catch (BeanCreationException e) {
            if (!e.contains(BeanCurrentlyInCreationException.class)) {
                throw e;
            }
            LOG.debug("the application's locks need a bean with @BalsaLock, so they are created after it", e);
        }
    }

    public static GuardPostProcessor<LeaderGuard> forLeaders(
            ConfigurableBeanFactory beans, ObjectProvider<Elections> elections, Environment environment) {
        GuardedMethods<LeaderGuard> methods = new LeaderGuardedMethods(beans);
        return new GuardPostProcessor<>(
                "@LeaderOnly",
                methods,
                new LeaderInterceptor(methods, name -> elections.getObject().join(name)),
                guard -> elections.getObject().join(guard.election()),
                AdviceProperties.of(environment, beans.getBeanClassLoader()),
                LEADER_ORDER);
    }

    @Override
    public void setBeanFactory(BeanFactory factory) {
        super.setBeanFactory(factory);
        beans = factory instanceof ConfigurableListableBeanFactory listable ? listable : null;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        Class<?> type = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
        if (!checked.contains(type)) {
            check(type);
            // Only now, so that a lazy bean or a prototype fails each time.
            checked.add(type);
        }
        methods.of(type).keySet().forEach(method -> requireNoCallback(type, method, beanName));
        Object processed = super.postProcessAfterInitialization(bean, beanName);
        if (!methods.of(type).isEmpty() && processed instanceof Advised proxy && proxy.indexOf(advisor) == 0) {
            place(proxy);
        }
        return processed;
    }

    /** The guards of all annotated methods, even of beans that are not created yet. */
    Stream<G> guardsOf(ListableBeanFactory beans) {
        return Stream.concat(
                        checked.stream(),
                        Stream.of(beans.getBeanDefinitionNames()).map(name -> beans.getType(name, false)))
                .filter(this::appliesTo)
                .flatMap(type -> methods.of(type).values().stream());
    }

    private boolean appliesTo(Class<?> type) {
        try {
            return type != null && !methods.of(type).isEmpty();
        } catch (RuntimeException | LinkageError reportedWhenCreated) {
            return false;
        }
    }

    /** Moves the interceptor inward, past the last advice that belongs outside. */
    private void place(Advised proxy) {
        proxy.removeAdvisor(0);
        Advisor[] others = proxy.getAdvisors();
        int index = others.length;
        while (index > 0 && !properties.isOutside(others[index - 1])) {
            index--;
        }
        proxy.addAdvisor(index, advisor);
        for (int i = 0; i < index && properties.refreshEntities(); i++) {
            if (AdviceProperties.isSecurity(others[i])) {
                proxy.addAdvisor(i, new DefaultPointcutAdvisor(methods, new PersistenceContexts.BeforeSecurity()));
                break;
            }
        }
        if (HeldByThread.HAS_TRANSACTIONS) {
            proxy.addAdvisor(innermost);
        }
    }

    private void check(Class<?> type) {
        Map<Method, G> guarded = methods.of(type);
        if (guarded.isEmpty()) {
            return;
        }
        guarded.keySet().forEach(method -> requireReachable(type, method));
        SelfCalls.of(type, guarded.keySet()).forEach(this::report);
        guarded.values().forEach(onFound);
    }

    private void report(SelfCalls.Call call) {
        String problem = call.text() + ", which has " + annotation
                + ": such a call does not go through Spring, so the annotation has no effect there";
        if (call.isUnguarded()) {
            throw new StartFailure(
                    problem + "; " + SELF_CALL_REMEDY + ".",
                    "Call the method through Spring: " + SELF_CALL_REMEDY + ".");
        }
        LOG.warn("{}; unless the caller is guarded already, {}", problem, SELF_CALL_REMEDY);
    }

    private void requireNoCallback(Class<?> type, Method method, String beanName) {
        // On a class, LeaderOnly leaves these callbacks to every instance.
        if (isCallback(type, method, beanName) && hasOwnGuard(method)) {
            String remedy = "an @EventListener for ApplicationReadyEvent, LeadershipGainedEvent or ContextClosedEvent";
            throw new StartFailure(
                    nameOf(type, method) + " runs without " + annotation
                            + " when Spring calls it as a @PostConstruct, @PreDestroy, init or destroy method; use "
                            + remedy + ".",
                    "Make the method " + remedy + ", which Spring calls through the bean's proxy.");
        }
    }

    private boolean isCallback(Class<?> type, Method method, String beanName) {
        if (method.getParameterCount() > 0) {
            return false;
        }
        String name = method.getName();
        if (beans != null && beans.containsBeanDefinition(beanName)) {
            BeanDefinition definition = beans.getMergedBeanDefinition(beanName);
            if (name.equals(definition.getInitMethodName()) || name.equals(definition.getDestroyMethodName())) {
                return true;
            }
        }
        return hasAny(method, PostConstruct.class, PreDestroy.class)
                || (name.equals("afterPropertiesSet") && InitializingBean.class.isAssignableFrom(type))
                || (name.equals("destroy") && DisposableBean.class.isAssignableFrom(type));
    }

    /** Whether the method itself, and not only its class, has one of the two annotations. */
    static boolean hasOwnGuard(Method method) {
        return hasAny(method, BalsaLock.class, LeaderOnly.class);
    }

    private void requireReachable(Class<?> type, Method method) {
        int modifiers = method.getModifiers();
        Optional<String> obstacle = Modifier.isPrivate(modifiers)
                ? Optional.of("it is private")
                : Modifier.isStatic(modifiers)
                        ? Optional.of("it is static")
                        : Modifier.isFinal(modifiers)
                                ? Optional.of("it is final")
                                : Modifier.isFinal(type.getModifiers())
                                        ? Optional.of("its class is final")
                                        : Optional.empty();
        obstacle.ifPresent(why -> {
            throw new StartFailure(
                    annotation + " can't have an effect at " + nameOf(type, method) + ", since " + why + ".",
                    "Spring overrides such methods in a subclass. Let it: the method must not be private, static or final, nor its class"
                            + " final (in Kotlin, add the plugin kotlin-spring, or the word open).");
        });
    }

    private static boolean hasAny(Method method, Class<? extends Annotation> one, Class<? extends Annotation> other) {
        return AnnotatedElementUtils.hasAnnotation(method, one) || AnnotatedElementUtils.hasAnnotation(method, other);
    }

    public static String nameOf(Class<?> type, Method method) {
        return type.getSimpleName() + "." + method.getName();
    }
}
