package io.balsa.compatibility;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A JDK or JRE of this machine.
 *
 * @param feature 25, 26 and so on
 */
record Jdk(int feature, Path home) {
    private static final int OLDEST = 25;

    /** The directory of Linux distributions. Variables such as JAVA_HOME_26_X64 name others, as on CI services. */
    private static final Path USUAL_PLACE = Path.of("/usr/lib/jvm");

    static Jdk ofThisTest() {
        return new Jdk(Runtime.version().feature(), Path.of(System.getProperty("java.home")));
    }

    /** One of each version that Balsa supports and this machine has, the one that runs this test among them. */
    static Collection<Jdk> all() throws IOException {
        Map<Integer, Jdk> found = new TreeMap<>();
        found.put(ofThisTest().feature(), ofThisTest());
        for (Path home : homes()) {
            if (Files.isExecutable(home.resolve("bin").resolve("java")) && Files.exists(home.resolve("release"))) {
                int feature = featureOf(home.resolve("release"));
                if (feature >= OLDEST) {
                    found.putIfAbsent(feature, new Jdk(feature, home));
                }
            }
        }
        return found.values();
    }

    /** Only the Java that runs the build is always there. So a build prints the versions that it has tested. */
    static String describeAll() throws IOException {
        return "Balsa is tested on " + all() + " (looked in " + USUAL_PLACE
                + " and in variables such as JAVA_HOME_26_X64)";
    }

    private static List<Path> homes() throws IOException {
        Stream<Path> named = System.getenv().entrySet().stream()
                .filter(variable -> variable.getKey().startsWith("JAVA_HOME"))
                .map(variable -> Path.of(variable.getValue()));
        if (!Files.isDirectory(USUAL_PLACE)) {
            return named.toList();
        }
        try (Stream<Path> usual = Files.list(USUAL_PLACE)) {
            return Stream.concat(named, usual.sorted()).toList();
        }
    }

    private static int featureOf(Path release) {
        Properties properties = new Properties();
        try (InputStream content = Files.newInputStream(release)) {
            properties.load(content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String version = properties.getProperty("JAVA_VERSION", "0").replace("\"", "");
        return Runtime.Version.parse(version.startsWith("1.") ? "8" : version).feature();
    }

    String java() {
        return home.resolve("bin").resolve("java").toString();
    }

    @Override
    public String toString() {
        return "Java " + feature;
    }
}
