package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The libraries of an application that depends on {@code balsa-lock}. The build copies them to {@code target/libraries}. */
enum Libraries {
    /** The versions in Balsa's own POMs. Spring Boot 4.2 has the same. */
    OWN("own"),
    /** The versions of Spring Boot 3.5, and Protobuf 3. */
    SPRING_BOOT_3("boot-3"),
    /** The versions of the first Spring Boot 4. */
    SPRING_BOOT_4("boot-4"),
    /** With the API of SLF4J 1. */
    OLD_LOG("old-log");

    private static final Path ALL = Path.of(System.getProperty("basedir", ""), "target", "libraries");

    private final String directory;

    Libraries(String directory) {
        this.directory = directory;
    }

    /** The jars, in the versions that the application's dependency management chooses. */
    List<Path> jars() throws IOException {
        TreeMap<String, Path> byName = new TreeMap<>();
        for (Path jar : jars(OWN.directory)) {
            byName.put(artifact(jar), jar);
        }
        for (Path jar : jars(directory)) {
            byName.put(artifact(jar), jar);
        }
        if (byName.containsKey("netty-codec")) {
            // Netty 4.1 has these classes in netty-codec.
            byName.remove("netty-codec-base");
        }
        return List.copyOf(byName.values());
    }

    /** A binding of SLF4J that prints nothing. */
    static List<Path> noLog() throws IOException {
        return jars("no-log");
    }

    /** The jars, but one of them in the version of another application. */
    List<Path> withOneOf(Libraries other, String artifact) throws IOException {
        return Stream.concat(
                        jars().stream().filter(jar -> !artifact(jar).equals(artifact)),
                        other.jars().stream().filter(jar -> artifact(jar).equals(artifact)))
                .toList();
    }

    /**
     * Balsa's own versions, but for some of the directory {@code boundaries}.
     *
     * @param names globs without {@code .jar}, separated by spaces
     */
    static List<Path> ownBut(String names) throws IOException {
        TreeMap<String, Path> byName = new TreeMap<>();
        OWN.jars().forEach(jar -> byName.put(artifact(jar), jar));
        for (String name : names.split(" ", -1)) {
            if (name.startsWith("netty-all")) {
                byName.keySet().removeIf(artifact -> artifact.startsWith("netty-"));
            }
            PathMatcher glob = ALL.getFileSystem().getPathMatcher("glob:" + name + ".jar");
            List<Path> found = jars("boundaries").stream()
                    .filter(jar -> glob.matches(jar.getFileName()))
                    .toList();
            assertThat(found).as("%s, which pom.xml must copy", name).isNotEmpty();
            found.forEach(jar -> byName.put(artifact(jar), jar));
        }
        return List.copyOf(byName.values());
    }

    private static List<Path> jars(String directory) throws IOException {
        try (Stream<Path> files = Files.list(ALL.resolve(directory))) {
            return files.sorted().toList();
        }
    }

    private static String artifact(Path jar) {
        return jar.getFileName().toString().replaceFirst("-\\d.*", "");
    }
}
