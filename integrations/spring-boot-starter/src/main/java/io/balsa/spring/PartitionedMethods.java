package io.balsa.spring;

import io.balsa.lock.Partition;
import io.balsa.lock.PartitionMetrics;
import io.balsa.lock.PartitionWorker;
import io.balsa.lock.Partitions;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.node.lifecycle.ProcessHold;
import io.balsa.raft.internal.platform.pools.ThreadShortage;
import io.balsa.spring.internal.advice.AnnotationTimes;
import io.balsa.spring.internal.advice.GuardPostProcessor;
import io.balsa.spring.internal.advice.LeaderGuardedMethods;
import io.balsa.spring.internal.advice.WorkerAdvice;
import io.balsa.spring.internal.held.Election;
import io.balsa.spring.internal.held.Elections;
import io.balsa.spring.internal.held.HeldByThread;
import io.balsa.spring.internal.startup.StartFailure;
import io.balsa.statemachine.session.Session;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Joins the groups of the methods with {@link Partitioned} while the application runs. Public only for the metrics; not for applications. */
public final class PartitionedMethods implements SmartInitializingSingleton, SmartLifecycle, DisposableBean {
    /** With an election, only its leader joins: the others would own partitions and skip their work. */
    private record Group(Partitions.Builder builder, PartitionWorker worker, Optional<Election> election) {}

    /** The latest membership in a group, which may be over, and the summed counts of all before it. */
    private record Memberships(Partitions latest, PartitionMetrics earlier) {
        static Memberships first(Partitions joined) {
            return new Memberships(joined, new PartitionMetrics(0, 0, 0, 0, 0, 0, 0, 0, 0));
        }

        long total(ToLongFunction<PartitionMetrics> count) {
            return count.applyAsLong(earlier) + count.applyAsLong(latest.metrics());
        }

        /** The moves are not summed, since each membership reads those of the whole group. */
        Memberships followedBy(Memberships next) {
            return new Memberships(
                    next.latest,
                    new PartitionMetrics(
                            0,
                            0,
                            0,
                            0,
                            0,
                            total(PartitionMetrics::assigned),
                            total(PartitionMetrics::lost),
                            total(PartitionMetrics::failures),
                            total(PartitionMetrics::timeouts)));
        }
    }

    private static final Log LOG = Log.of(PartitionedMethods.class);
    private static final Set<String> WEB_SCOPES = Set.of("request", "session", "websocket");

    private final Session session;
    private final ConfigurableListableBeanFactory beans;
    private final Elections elections;
    private final Map<String, Partitions> joined = new ConcurrentHashMap<>();
    private final Map<String, Memberships> memberships = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> destroyed = new CompletableFuture<>();

    // Guarded by this.
    private Map<String, Group> groups;
    private boolean isRunning;
    /** Present while the methods run, or wait for a partition or a leadership. Their own threads are daemons. */
    private Optional<ProcessHold> hold = Optional.empty();

    PartitionedMethods(Session session, ConfigurableListableBeanFactory beans, Elections elections) {
        this.session = session;
        this.beans = beans;
        this.elections = elections;
    }

    /** The names of the groups. */
    public synchronized Set<String> names() {
        afterSingletonsInstantiated();
        return Set.copyOf(groups.keySet());
    }

    /** Empty while the application is stopped, or does not lead the election of the method. */
    public Optional<Partitions> find(String name) {
        return Optional.ofNullable(joined.get(name));
    }

    /** A count of this instance, over all the times that it has joined a group. */
    public long total(String name, ToLongFunction<PartitionMetrics> count) {
        Memberships all = memberships.get(name);
        return all == null ? 0 : all.total(count);
    }

    /** Completes when the application context has destroyed this bean. */
    public CompletionStage<Void> whenDestroyed() {
        return destroyed.minimalCompletionStage();
    }

    @Override
    public synchronized void afterSingletonsInstantiated() {
        if (groups != null) {
            return;
        }
        groups = new LinkedHashMap<>();
        for (String bean : beans.getBeanNamesForType(Object.class, true, false)) {
            Class<?> type =
                    ScopedProxyUtils.isScopedTarget(bean) ? null : AutoProxyUtils.determineTargetClass(beans, bean);
            if (type != null && !type.getName().startsWith("org.springframework.")) {
                WorkerAdvice.annotatedIn(type).forEach((method, annotation) -> add(bean, type, method, annotation));
            }
        }
    }

    private void add(String bean, Class<?> type, Method method, Partitioned annotation) {
        try {
            require(
                    method.getReturnType() == void.class
                            && List.of(method.getParameterTypes()).equals(List.of(Partition.class))
                            && !Modifier.isStatic(method.getModifiers()),
                    "the method must take a Partition, return void, and not be static");
            require(beans.isSingleton(bean), "its bean is not a singleton");
            String target = ScopedProxyUtils.getTargetBeanName(bean);
            String scope = beans.containsBeanDefinition(target)
                    ? beans.getMergedBeanDefinition(target).getScope()
                    : "";
            if (WEB_SCOPES.contains(scope)) {
                LOG.warn(
                        "the bean of {} has the scope '{}'. Unless that scope works on any thread, every call of this"
                                + " @Partitioned method fails: make the bean a singleton",
                        GuardPostProcessor.nameOf(ClassUtils.getUserClass(type), method),
                        scope);
            }
            String name = resolve(annotation.name());
            require(!groups.containsKey(name), "another method has the group '" + name + "'");
            String count = resolve(annotation.count());
            require(count.matches("-?\\d{1,9}"), "the count '" + count + "' is not an integer");
            Partitions.Builder builder = Partitions.of(session, name, Integer.parseInt(count))
                    .revocationTimeout(duration("revocationTimeout", annotation.revocationTimeout()));
            Duration restartWait = duration("restartWait", annotation.restartWait());
            String id = resolve(annotation.instanceId());
            // All instances would share an unresolved placeholder as their id, and only one would work.
            require(!id.contains("${") && !name.contains("${"), "a placeholder has no value");
            Optional<Election> election =
                    new LeaderGuardedMethods(beans).find(method, type).map(guard -> elections.join(guard.election()));
            election.ifPresent(own -> own.observe(() -> joinOrLeave(name)));
            if (!id.isEmpty()) {
                // The next leader must not wait for its predecessor.
                builder.instanceId(id, election.isPresent() ? Duration.ZERO : restartWait);
            }
            Method invocable = AopUtils.selectInvocableMethod(method, beans.getType(bean));
            ReflectionUtils.makeAccessible(invocable);
            groups.put(
                    name, new Group(builder, partition -> invoke(invocable, beans.getBean(bean), partition), election));
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new StartFailure(
                    "@Partitioned at " + GuardPostProcessor.nameOf(type, method) + " is wrong: " + e.getMessage() + ".",
                    "Correct the method or the annotation.",
                    e);
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    private String resolve(String text) {
        return String.valueOf(beans.resolveEmbeddedValue(text));
    }

    private Duration duration(String attribute, String text) {
        return AnnotationTimes.parse(attribute, resolve(text));
    }

    private void invoke(Method method, Object bean, Partition partition) throws Exception {
        try {
            method.invoke(
                    bean, HeldByThread.HAS_TRANSACTIONS ? new TransactionalPartition(partition, session) : partition);
        } catch (InvocationTargetException e) {
            ReflectionUtils.rethrowException(e.getCause());
        }
    }

    @Override
    public synchronized void start() {
        afterSingletonsInstantiated();
        if (hold.isEmpty() && !groups.isEmpty()) {
            hold = Optional.of(new ProcessHold("partitions"));
            hold.get().begin();
        }
        isRunning = true;
        groups.keySet().forEach(this::joinOrLeave);
    }

    private synchronized void joinOrLeave(String name) {
        Group group = groups.get(name);
        if (isRunning && group.election.map(election -> election.term() != null).orElse(true)) {
            joined.computeIfAbsent(name, same -> {
                Partitions partitions = group.builder.join(group.worker);
                memberships.merge(name, Memberships.first(partitions), Memberships::followedBy);
                return partitions;
            });
        } else if (joined.containsKey(name)) {
            joined.remove(name).close();
        }
    }

    @Override
    public void stop() {
        List<Partitions> leaving;
        Optional<ProcessHold> held;
        synchronized (this) {
            isRunning = false;
            leaving = List.copyOf(joined.values());
            joined.clear();
            held = hold;
            hold = Optional.empty();
        }
        // In parallel, so that the timeouts, which bound each close, do not add up.
        Uninterrupted.await(
                CompletableFuture.allOf(leaving.stream()
                        .map(group -> CompletableFuture.runAsync(
                                group::close, task -> ThreadShortage.startThread("balsa-partition-close", task)))
                        .toArray(CompletableFuture[]::new)),
                Long.MAX_VALUE);
        held.ifPresent(ProcessHold::close);
    }

    @Override
    public synchronized boolean isRunning() {
        return isRunning;
    }

    @Override
    public int getPhase() {
        return Elections.PHASE;
    }

    @Override
    public void destroy() {
        stop();
        destroyed.complete(null);
    }
}
