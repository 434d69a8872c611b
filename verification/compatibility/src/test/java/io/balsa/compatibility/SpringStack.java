package io.balsa.compatibility;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.SpringBootVersion;

/** A supported version of Spring Boot, with the libraries of its time. Boot chooses the versions of most, including Hibernate. */
enum SpringStack {
    OLDEST("4.0.0", "5.0.0", "5.0.0", "7.2.1"),
    NEWEST(SpringBootVersion.getVersion(), "5.1.1", "5.0.2", "7.12.0");

    static final Path STARTER = Application.ROOT.resolve("integrations/spring-boot-starter");

    @SuppressWarnings("ImmutableEnumChecker") // Map.of is immutable.
    private final Map<String, String> versions;

    SpringStack(String boot, String cloudCommons, String eclipseLink, String shedLock) {
        versions = Map.of(
                "${boot}", boot, "${cloud}", cloudCommons, "${eclipselink}", eclipseLink, "${shedlock}", shedLock);
    }

    /**
     * Resolves the libraries with Maven, and adds the starter of this build with what it requires.
     *
     * @param profiles of {@code applications/spring/pom.xml}, separated by commas
     * @param modules further modules of Balsa
     */
    List<Path> classPath(Path directory, String profiles, String... modules) throws Exception {
        Path resolved = directory.resolve("class-path");
        new Application(directory, Application.REPOSITORY_OF_BUILD)
                .copyOf("verification/compatibility/src/test/applications/spring", versions)
                .runMaven(
                        "-P" + profiles,
                        "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath",
                        "-Dmdep.outputFile=" + resolved);
        List<Path> path = new ArrayList<>(List.of(STARTER.resolve("target/classes")));
        Stream.concat(Stream.of("raft", "statemachine", "backends", "lock"), Stream.of(modules))
                .map(module -> Application.ROOT.resolve(module).resolve("target/classes"))
                .forEach(path::add);
        Stream.of(Files.readString(resolved).split(File.pathSeparator))
                .map(Path::of)
                .forEach(path::add);
        Libraries.OWN.jars().stream()
                .filter(jar -> !jar.getFileName().toString().matches("(balsa|netty|slf4j)-.*"))
                .forEach(path::add);
        return path;
    }
}
