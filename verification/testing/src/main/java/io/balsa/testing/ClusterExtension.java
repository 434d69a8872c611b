package io.balsa.testing;

import io.balsa.lock.DistributedLock;
import io.balsa.raft.ReplicatedState;
import io.balsa.statemachine.session.Session;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestInstancePostProcessor;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** Gives JUnit tests the clusters for which {@link BalsaCluster} asks. A cluster ends with the JUnit store that holds it. */
final class ClusterExtension
        implements BeforeAllCallback,
                BeforeEachCallback,
                AfterEachCallback,
                TestInstancePostProcessor,
                InvocationInterceptor,
                ParameterResolver {
    /** The key of the clusters and groups of a class or a test, in the order in which they began. */
    private static final String ALL = "all";

    /** Closes the resources of a test instance with its test. JUnit 5 would otherwise keep them as long as the class. */
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IllegalAccessException {
        Class<?> test = context.getRequiredTestClass();
        Optional<BalsaCluster> annotation = AnnotationSupport.findAnnotation(test, BalsaCluster.class);
        // For a Spring test, ApplicationCluster starts the cluster with the application.
        if (annotation.isPresent() && !SpringTests.isSpringTest(test)) {
            begin(context, ClusterRequest.of(annotation.get()));
        }
        fill(context, test, null);
    }

    @Override
    public void postProcessTestInstance(Object instance, ExtensionContext context) throws IllegalAccessException {
        fill(context, instance.getClass(), instance);
    }

    /** Gives a cluster to each annotated field: to the static fields if the instance is null, otherwise to the others. */
    private static void fill(ExtensionContext context, Class<?> test, Object instance) throws IllegalAccessException {
        for (Field field : ReflectionSupport.findFields(
                test,
                field -> AnnotationSupport.isAnnotated(field, BalsaCluster.class)
                        && Modifier.isStatic(field.getModifiers()) == (instance == null),
                HierarchyTraversalMode.TOP_DOWN)) {
            if (field.getType() != TestCluster.class || Modifier.isFinal(field.getModifiers())) {
                throw new ExtensionConfigurationException(
                        "@BalsaCluster on " + field + ": the field must be a TestCluster that is not final");
            }
            field.setAccessible(true);
            BalsaCluster annotation =
                    AnnotationSupport.findAnnotation(field, BalsaCluster.class).orElseThrow();
            ClusterRequest request = ClusterRequest.of(annotation);
            if (SpringTests.isApplicationCluster(test, request.sharedBy(field))) {
                request = request.sharedBy(field);
            }
            field.set(instance, begin(context, request));
        }
    }

    /** Starts a cluster that ends with the context, or uses a shared one. */
    private static TestCluster begin(ExtensionContext context, ClusterRequest request) {
        ClusterUse<?> use;
        if (request.shared().isEmpty()) {
            use = request.begin();
            store(context).put(use, use);
        } else {
            // Kept until all tests are over, because later classes may share it.
            use = store(context.getRoot()).getOrComputeIfAbsent(request, ClusterRequest::begin, ClusterUse.class);
        }
        add(context, use.cluster());
        return (TestCluster) use.cluster();
    }

    /**
     * Starts a group that ends with the context.
     *
     * @param type {@code TestGroup<Prices>}
     */
    private static ClusterUse<?> beginGroup(ExtensionContext context, Type type, int size) {
        TestGroup<?> started = startGroup(type, size, context.getRequiredTestClass())
                .orElseThrow(() -> new ParameterResolutionException(
                        "a parameter TestGroup<Prices> names a class that implements ReplicatedState, and " + type
                                + " does not. For a typed state, give the test or the state a static field"
                                + " Schema<Prices>. For other groups, use TestGroup.start"));
        add(context, started);
        return new ClusterUse<>(started, started::close);
    }

    private static Optional<TestGroup<?>> startGroup(Type type, int size, Class<?> test) {
        if (!(type instanceof ParameterizedType group && group.getActualTypeArguments()[0] instanceof Class<?> state)) {
            return Optional.empty();
        }
        if (!ReplicatedState.class.isAssignableFrom(state)) {
            return SchemaFields.start(size, state, test);
        }
        return Optional.of(TestGroup.start(
                size, member -> member.state(() -> (ReplicatedState) ReflectionSupport.newInstance(state))));
    }

    private static void add(ExtensionContext context, TestNodes nodes) {
        // A list of its own for each context: what a test adds does not concern the others of its class.
        store(context).put(ALL, Stream.concat(all(context), Stream.of(nodes)).toList());
    }

    /** The clusters and groups of a test and of its classes. */
    private static Stream<TestNodes> all(ExtensionContext context) {
        List<?> all = store(context).getOrDefault(ALL, List.class, List.of());
        return all.stream().map(TestNodes.class::cast);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return (type == TestCluster.class
                        || type == TestGroup.class
                        || (type == TestClient.class && SpringTests.isSpringTest(context.getRequiredTestClass()))
                        || type == Session.class
                        || type == DistributedLock.class)
                && !SpringTests.isAutowired(parameter);
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        TestCluster cluster = clusterOf(context)
                .orElseThrow(() -> new ParameterResolutionException("there is no cluster yet for "
                        + parameter.getParameter() + ": put @BalsaCluster on the class, or on a static field"));
        Class<?> type = parameter.getParameter().getType();
        if (type == TestCluster.class) {
            return cluster;
        }
        if (type == TestClient.class) {
            return ApplicationClusters.clientOf(context);
        }
        if (type == TestGroup.class) {
            Type group = parameter.getParameter().getParameterizedType();
            return ownStore(context)
                    .getOrComputeIfAbsent(
                            group,
                            same -> beginGroup(context, group, cluster.nodes().size()),
                            ClusterUse.class)
                    .cluster();
        }
        TestClient client = ownStore(context)
                .getOrComputeIfAbsent(cluster, ClientOfTest::open, ClientOfTest.class)
                .client();
        return type == Session.class ? client.session() : client.locks();
    }

    /** The cluster of the test's parameters: that of the application, or the last one that began. */
    private static Optional<TestCluster> clusterOf(ExtensionContext context) {
        if (context.getTestClass().isEmpty()) {
            // A dynamic test.
            return context.getParent().flatMap(ClusterExtension::clusterOf);
        }
        return SpringTests.clusterOf(context).or(() -> all(context)
                .filter(TestCluster.class::isInstance)
                .map(TestCluster.class::cast)
                .reduce((earlier, later) -> later));
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        Stream.concat(SpringTests.clusterOf(context).stream(), all(context))
                .distinct()
                .forEach(nodes -> {
                    ownStore(context).put(nodes.events(), nodes.testBegins(context.getDisplayName()));
                    // After the test, Spring may have closed the context, and would load a new one if it were asked.
                    add(context, nodes);
                });
    }

    /** Adds to the failure of a test what happened in its clusters. Then ends its faults and clients. */
    @Override
    public void afterEach(ExtensionContext context) {
        all(context).distinct().forEach(nodes -> {
            // Empty for a group that is a parameter, and if another extension has failed before the test.
            Optional<Long> before = Optional.ofNullable(ownStore(context).remove(nodes.events(), Long.class));
            context.getExecutionException()
                    .ifPresent(failure -> failure.addSuppressed(
                            new ClusterStory(nodes.events().after(before.orElse(0L)))));
            before.ifPresent(count -> nodes.testEnds());
        });
    }

    @Override
    public void interceptBeforeAllMethod(
            Invocation<Void> call, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        run(call, context);
    }

    @Override
    public void interceptBeforeEachMethod(
            Invocation<Void> call, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        run(call, context);
    }

    @Override
    public void interceptTestMethod(
            Invocation<Void> call, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        run(call, context);
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<Void> call, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        run(call, context);
    }

    @Override
    public void interceptAfterEachMethod(
            Invocation<Void> call, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        run(call, context);
    }

    @Override
    public void interceptAfterAllMethod(
            Invocation<Void> call, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        run(call, context);
    }

    @Override
    public <T> T interceptTestFactoryMethod(
            Invocation<T> call, ReflectiveInvocationContext<Method> method, ExtensionContext context) throws Throwable {
        return run(call, context);
    }

    @Override
    public void interceptDynamicTest(Invocation<Void> call, DynamicTestInvocationContext test, ExtensionContext context)
            throws Throwable {
        run(call, context);
    }

    @Override
    public <T> T interceptTestClassConstructor(
            Invocation<T> call, ReflectiveInvocationContext<Constructor<T>> constructor, ExtensionContext context)
            throws Throwable {
        return run(call, context);
    }

    /** Runs code of a test, so that the applications which it starts find its cluster. */
    private static <T> T run(Invocation<T> call, ExtensionContext context) throws Throwable {
        return RunningTest.during(call, () -> clusterOf(context));
    }

    /** Unlike {@link #store}, it does not inherit from the enclosing class: what {@code @BeforeAll} got is not given to the tests. */
    private static Store ownStore(ExtensionContext context) {
        return context.getStore(ExtensionContext.Namespace.create(ClusterExtension.class, context.getUniqueId()));
    }

    private static Store store(ExtensionContext context) {
        return context.getStore(ExtensionContext.Namespace.create(ClusterExtension.class));
    }
}
