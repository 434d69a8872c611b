package io.balsa.simulation.state;

import io.balsa.typed.Migration;
import io.balsa.typed.internal.state.BuildSchema;
import io.balsa.typed.internal.state.CallType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Makes copies of a typed state from the classes of another loader. The bytes of their calls are the same. */
final class TypedReloader implements OtherMachines.Reloader {
    private final BuildSchema<?> original;
    private final Map<ClassLoader, BuildSchema<?>> builds = new HashMap<>();

    TypedReloader(BuildSchema<?> original) {
        this.original = original;
        // The module of the original classes may not be open to this one, so they keep their supplier.
        if (original.stateType().getModule().isNamed()) {
            builds.put(original.stateType().getClassLoader(), original);
        }
    }

    @Override
    public List<Class<?>> classes() {
        return Stream.of(
                        Stream.<Class<?>>of(original.stateType()),
                        original.calls().stream().<Class<?>>map(CallType::type),
                        original.declaredCalls().stream().filter(Migration.class::isAssignableFrom))
                .flatMap(Function.identity())
                .toList();
    }

    @Override
    public Copy<?> copyFrom(ClassLoader loader) throws ReflectiveOperationException {
        BuildSchema<?> build = builds.get(loader);
        if (build == null) {
            List<Class<?>> calls = new ArrayList<>();
            for (Class<?> call : original.declaredCalls()) {
                calls.add(loader.loadClass(call.getName()));
            }
            build = new BuildSchema<>(
                    supplierOf(loader.loadClass(original.stateType().getName())), calls);
            builds.put(loader, build);
        }
        return TypedMachine.copyOf(build);
    }

    /** An inner class, like each class of a compact source file, gets one new object of its enclosing class. */
    private static Supplier<Object> supplierOf(Class<?> type) throws NoSuchMethodException {
        boolean isInner = type.isMemberClass() && !Modifier.isStatic(type.getModifiers());
        Constructor<?> constructor =
                isInner ? type.getDeclaredConstructor(type.getEnclosingClass()) : type.getDeclaredConstructor();
        constructor.setAccessible(true);
        Object[] arguments =
                isInner ? new Object[] {supplierOf(type.getEnclosingClass()).get()} : new Object[0];
        return () -> {
            try {
                return constructor.newInstance(arguments);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("the constructor of " + type.getSimpleName() + " failed", e);
            }
        };
    }
}
