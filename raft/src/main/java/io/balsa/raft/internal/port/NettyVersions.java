package io.balsa.raft.internal.port;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Explains errors of an application whose jars of Netty have different versions, or another version than a library needs. Libraries
 * bring some jars of Netty each, and a build may choose the version of each jar by itself.
 */
public final class NettyVersions {
    /** Each jar of Netty has this file, with a line such as {@code netty-common.version=4.2.20.Final}. */
    private static final String FILE = "META-INF/io.netty.versions.properties";

    private static final String PROPERTY = ".version";

    /** This library has versions of its own, and netty-all of Netty 4.0 lists it too. */
    private static final String TCNATIVE = "netty-tcnative";

    private NettyVersions() {}

    /**
     * Runs something that needs Netty.
     *
     * @param user what needs it, with its version
     * @throws IllegalStateException with the versions, if Netty lacks a class or a method
     */
    public static <T> T require(String user, Supplier<T> use) {
        try {
            return use.get();
        } catch (LinkageError e) {
            throw new IllegalStateException(explain(user, e).orElseGet(e::toString), e);
        }
    }

    /**
     * Names the versions of the jars.
     *
     * @param user what needs Netty, with its version
     * @return empty if the failure does not come from a class or a method that Netty lacks
     */
    public static Optional<String> explain(String user, Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof LinkageError
                    && String.valueOf(cause.getMessage()).replace('/', '.').contains("io.netty.")) {
                return Optional.of(advice(user, cause.toString()));
            }
        }
        return Optional.empty();
    }

    /** Whether the jars of Netty state more than one version. They may work together nonetheless. */
    public static boolean areMixed() {
        return jarsByVersion().size() > 1;
    }

    /** Says that something does not work with these jars, and what to declare. */
    public static String advice(String user, String evidence) {
        Map<String, Set<String>> jars = jarsByVersion();
        // A framework's parent POM may pin some jars, so only its own version can align them all.
        String version = jars.size() > 1
                ? "the version that your framework or library uses, so that all jars of Netty have one version"
                : "a version that " + user + " supports";
        return user + " does not work with " + describe(jars) + ": " + evidence
                + "; import io.netty:netty-bom first in dependencyManagement, in " + version;
    }

    /** Empty if the jars don't state their versions, or can't be read. */
    private static Map<String, Set<String>> jarsByVersion() {
        Map<String, Set<String>> jars = new TreeMap<>();
        try {
            for (URL file :
                    Collections.list(NettyVersions.class.getClassLoader().getResources(FILE))) {
                Properties properties = new Properties();
                try (InputStream content = file.openStream()) {
                    properties.load(content);
                }
                for (String name : properties.stringPropertyNames()) {
                    if (name.endsWith(PROPERTY) && !name.startsWith(TCNATIVE)) {
                        jars.computeIfAbsent(properties.getProperty(name), version -> new TreeSet<>())
                                .add(name.substring(0, name.length() - PROPERTY.length()));
                    }
                }
            }
        } catch (IOException e) {
            return Map.of();
        }
        return jars;
    }

    /** Such as "Netty 4.1.118.Final (netty-common) beside 4.2.20.Final (netty-buffer, netty-transport)". */
    private static String describe(Map<String, Set<String>> jars) {
        if (jars.size() < 2) {
            return jars.isEmpty() ? "this Netty" : "Netty " + String.join("", jars.keySet());
        }
        return "Netty "
                + jars.entrySet().stream()
                        .map(version -> version.getKey() + " (" + String.join(", ", version.getValue()) + ")")
                        .collect(Collectors.joining(" beside "));
    }
}
