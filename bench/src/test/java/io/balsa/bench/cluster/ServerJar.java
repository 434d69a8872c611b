package io.balsa.bench.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the servers of tests run: the real jar, from which they start soonest, if all classes are in it as they are now. Else,
 * as when only tests are run, a jar that says where the classes are.
 */
public final class ServerJar {
    /** Not on the class path of the tests, whose logging it would set up. */
    private static final String SERVER_CLASSES = "../server/target/classes/";

    private static final Path REAL_JAR = Path.of("../server/target/balsa.jar");

    /** The server's tests leave an archive of the classes; without it, or with another jar, the JVM goes on in silence. */
    private static final String FLAGS = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xlog:cds*=off -XX:SharedArchiveFile="
            + REAL_JAR.resolveSibling("balsa-classes.jsa");

    private ServerJar() {}

    /** Makes the jar, and names it to the benchmarks. */
    public static void name(Path directory) throws IOException {
        Path jar = isPresent(REAL_JAR) ? REAL_JAR.toAbsolutePath() : make(directory);
        System.setProperty(ServerCluster.JAR_PROPERTY, jar.toString());
        System.setProperty(ServerCluster.FLAGS_PROPERTY, FLAGS);
    }

    /** Takes the name away. */
    public static void forget() {
        System.clearProperty(ServerCluster.JAR_PROPERTY);
        System.clearProperty(ServerCluster.FLAGS_PROPERTY);
    }

    /** Whether it was made after each of the classes that it is made of. */
    private static boolean isPresent(Path jar) throws IOException {
        if (!Files.exists(jar)) {
            return false;
        }
        FileTime made = Files.getLastModifiedTime(jar);
        for (String module : List.of("raft", "statemachine", "lock", "verification/simulation", "server")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "target", "classes"))) {
                for (Path file : files.toList()) {
                    if (Files.getLastModifiedTime(file).compareTo(made) > 0) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    private static Path make(Path directory) throws IOException {
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.MAIN_CLASS, "io.balsa.server.Balsa");
        attributes.put(
                Attributes.Name.CLASS_PATH,
                Stream.concat(
                                Stream.of(SERVER_CLASSES),
                                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator)))
                        .map(element -> Path.of(element).toUri().toString())
                        .collect(Collectors.joining(" ")));
        Path jar = directory.resolve("server.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return jar;
    }
}
