package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A Maven project outside the checkout, whose POM has what the documents tell. */
final class Application {
    static final Path ROOT = Path.of(System.getProperty("basedir", ""), "..", "..")
            .toAbsolutePath()
            .normalize();

    /** The local repository of the Maven that runs this test. */
    static final Path REPOSITORY_OF_BUILD =
            Path.of(System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"));

    /** What an application gets, with the directory of each. */
    private static final Map<String, String> ARTIFACTS = Map.ofEntries(
            Map.entry("balsa-bom", "integrations/bom"),
            Map.entry("balsa-raft", "raft"),
            Map.entry("balsa-typed", "typed"),
            Map.entry("balsa-statemachine", "statemachine"),
            Map.entry("balsa-backends", "backends"),
            Map.entry("balsa-lock", "lock"),
            Map.entry("balsa-discovery", "discovery"),
            Map.entry("balsa-transaction", "transaction"),
            Map.entry("balsa-spring-boot-starter", "integrations/spring-boot-starter"),
            Map.entry("balsa-testing", "verification/testing"),
            Map.entry("balsa-simulation", "verification/simulation"),
            Map.entry("balsa-contracts", "verification/contracts"));

    private final Path directory;
    private final Path repository;

    /**
     * @param directory of the project
     * @param repository the local repository of Maven
     */
    Application(Path directory, Path repository) {
        this.directory = directory;
        this.repository = repository;
    }

    /** Does what {@code mvn install} does in a clone of Balsa. */
    static void installBalsa(Path repository) throws IOException {
        String version = Files.readString(ROOT.resolve("integrations/bom/pom.xml"))
                .split("<version>", 2)[1]
                .split("<", 2)[0];
        install(repository, "balsa", version, ROOT.resolve("pom.xml"), "pom");
        for (Map.Entry<String, String> artifact : ARTIFACTS.entrySet()) {
            Path module = ROOT.resolve(artifact.getValue());
            install(repository, artifact.getKey(), version, module.resolve("pom.xml"), "pom");
            Path jar = module.resolve("target").resolve(artifact.getKey() + "-" + version + ".jar");
            if (!artifact.getKey().equals("balsa-bom")) {
                install(repository, artifact.getKey(), version, jar, "jar");
            }
        }
    }

    private static void install(Path repository, String artifact, String version, Path file, String type)
            throws IOException {
        Path place = repository.resolve(Path.of("io", "balsa", artifact, version));
        Files.createDirectories(place);
        Files.copy(file, place.resolve(artifact + "-" + version + "." + type));
    }

    /** The part of a document's XML that names the artifact. */
    static String fromDocument(String document, String artifact) throws IOException {
        return block(document, "xml", "<artifactId>" + artifact + "<");
    }

    private static String block(String document, String language, String text) throws IOException {
        return Stream.of(Files.readString(ROOT.resolve(document)).split("```"))
                .filter(block -> block.startsWith(language) && block.contains(text))
                .findFirst()
                .orElseThrow()
                .substring(language.length());
    }

    /** Adds the class of a document that contains the text. Documents leave out the package and the imports. */
    Application withClassOf(String document, String text, String name, List<String> imports) throws IOException {
        StringBuilder source = new StringBuilder("package shop;\n");
        imports.forEach(type -> source.append("import ").append(type).append(";\n"));
        source.append(block(document, "java", text));
        Files.writeString(directory.resolve("src/main/java/shop").resolve(name + ".java"), source);
        return this;
    }

    Application with(Path source, String name) throws IOException {
        Path target = directory.resolve("src/main/java").resolve(name);
        Files.createDirectories(target.getParent());
        Files.copy(ROOT.resolve("verification/compatibility/src/test").resolve(source), target);
        return this;
    }

    /**
     * Copies a project of the checkout, without what was built there.
     *
     * @param pomChanges texts to replace in its POM
     */
    Application copyOf(String project, Map<String, String> pomChanges) throws IOException {
        Path source = ROOT.resolve(project);
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file :
                    files.filter(Files::isRegularFile).map(source::relativize).toList()) {
                if (StreamSupport.stream(file.spliterator(), false).noneMatch(Path.of("target")::equals)) {
                    Files.createDirectories(directory.resolve(file).getParent());
                    Files.copy(source.resolve(file), directory.resolve(file));
                }
            }
        }
        return replace("pom.xml", pomChanges);
    }

    /** Replaces texts in a file of the project. */
    Application replace(String file, Map<String, String> changes) throws IOException {
        String text = Files.readString(directory.resolve(file));
        for (Map.Entry<String, String> change : changes.entrySet()) {
            assertThat(text).contains(change.getKey());
            text = text.replace(change.getKey(), change.getValue());
        }
        Files.writeString(directory.resolve(file), text);
        return this;
    }

    /**
     * Writes the POM, and builds the project.
     *
     * @param parts of the POM
     */
    void build(String phase, String... parts) throws Exception {
        Files.writeString(
                directory.resolve("pom.xml"),
                """
                <project xmlns="http://maven.apache.org/POM/4.0.0">
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>shop</groupId>
                  <artifactId>shop</artifactId>
                  <version>1</version>
                  <properties>
                    <maven.compiler.release>25</maven.compiler.release>
                    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
                  </properties>
                """
                        + String.join("\n", parts) + "</project>");
        buildWithLibraries(phase, true);
    }

    /** Builds the project, and collects its {@link #libraries}. */
    void buildWithLibraries(String phase, boolean skipsTests) throws Exception {
        runMaven(
                phase,
                "-Dmaven.test.skip=" + skipsTests,
                "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies",
                "-DincludeScope=runtime",
                "-DoutputDirectory=" + directory.resolve("libraries"));
    }

    /** The test is skipped if Maven can't download what it needs, except in continuous integration. */
    void runMaven(String... arguments) throws Exception {
        if (!repository.equals(REPOSITORY_OF_BUILD)) {
            reuseDownloads();
        }
        // Maven runs for seconds, in which the optimizing compiler only takes CPU time.
        Files.writeString(
                Files.createDirectories(directory.resolve(".mvn")).resolve("jvm.config"),
                "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        List<String> command = new ArrayList<>(
                List.of("mvn", "--batch-mode", "--no-transfer-progress", "-Dmaven.repo.local=" + repository));
        command.addAll(List.of(arguments));
        Path log = directory.resolve("maven.log");
        int exitCode = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .waitFor();
        String output = Files.readString(log);
        if (System.getenv("CI") == null) {
            assumeTrue(
                    exitCode == 0 || !output.contains("Could not transfer artifact"),
                    "Maven can't download what an application needs");
        }
        assertThat(exitCode).as(output).isZero();
    }

    /**
     * Makes Maven copy the releases that this machine already has, and download only the others. An installed snapshot of Balsa is not
     * offered, since it would hide an artifact that the application lacks.
     */
    private void reuseDownloads() throws IOException {
        String source =
                """
                <id>downloaded</id>
                <url>%s</url>
                <releases><checksumPolicy>ignore</checksumPolicy></releases>
                <snapshots><enabled>false</enabled></snapshots>
                """
                        .formatted(REPOSITORY_OF_BUILD.toUri().toString().replace("&", "&amp;"));
        String repositories = "<repositories><repository>" + source + "</repository></repositories>"
                + "<pluginRepositories><pluginRepository>" + source + "</pluginRepository></pluginRepositories>";
        replace("pom.xml", Map.of("</project>", repositories + "</project>"));
    }

    Path classes() {
        return directory.resolve("target/classes");
    }

    /** The libraries that Maven has chosen. */
    List<Path> libraries() throws IOException {
        try (Stream<Path> jars = Files.list(directory.resolve("libraries"))) {
            return jars.sorted().toList();
        }
    }
}
