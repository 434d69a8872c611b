package io.balsa.simulation.state;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.List;
import java.util.Optional;

/**
 * Loads the classes of an application a second time, as another JVM would: with static fields of their own, and other
 * hash codes for enum constants. Those are the classes in directories, and in the jars of the state and its commands.
 * The JDK, libraries and Balsa's interfaces are shared.
 */
final class Reloading extends ClassLoader {
    private static final List<String> SHARED = List.of("io.balsa.raft.", "io.balsa.typed.", "io.balsa.statemachine.");

    /** Where the state and its commands come from: the URLs of their class files, without their own names. */
    private final List<String> origins;

    private final Optional<Class<?>> substitute;
    private final Optional<StaticCalls> calls;

    /** @param substitute gets the calls of the JDK for which it has a method; see {@link StaticCalls} */
    Reloading(List<Class<?>> classes, Optional<Class<?>> substitute) {
        super(classes.getFirst().getClassLoader());
        this.origins = classes.stream().map(this::originOf).distinct().toList();
        this.substitute = substitute;
        this.calls = substitute.map(StaticCalls::new);
    }

    private String originOf(Class<?> type) {
        String file = fileOf(type.getName());
        String url = String.valueOf(getParent().getResource(file));
        return url.endsWith(file) ? url.substring(0, url.length() - file.length()) : url;
    }

    private static String fileOf(String className) {
        return className.replace('.', '/') + ".class";
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        boolean isSubstitute =
                substitute.filter(type -> type.getName().equals(name)).isPresent();
        URL url = getParent().getResource(fileOf(name));
        if (url == null || !(isSubstitute || isOfApplication(name, url))) {
            return super.loadClass(name, resolve);
        }
        try (InputStream input = url.openStream()) {
            byte[] file = input.readAllBytes();
            byte[] used = isSubstitute || calls.isEmpty() ? file : calls.get().redirect(file);
            return defineClass(name, used, 0, used.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private boolean isOfApplication(String name, URL url) {
        return (url.getProtocol().equals("file") || origins.stream().anyMatch(url.toString()::startsWith))
                && SHARED.stream().noneMatch(name::startsWith);
    }
}
