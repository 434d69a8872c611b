package io.balsa.server.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * The server and library of the last release. Its sources come from the history of the repository, and are
 * compiled once for each build. It runs with the libraries of this build.
 *
 * @param classes the directory of its classes
 */
public record ReleasedServer(Path classes) {
    /** The last release. Its programs keep working, and its clusters upgrade node by node. */
    public static final String COMMIT = "a117b32b";

    private static final String MAIN = "io.balsa.server.Balsa";

    /** The modules whose sources the server and the programs need. */
    private static final List<String> MODULES = List.of(
            "raft",
            "typed",
            "statemachine",
            "lock",
            "discovery",
            "cap",
            "transaction",
            "server",
            "backends",
            "verification/simulation");

    private static final Pattern PROTOC_VERSION = Pattern.compile(".*<protoc.version>(.*)</protoc.version>.*");

    /**
     * Builds the last release. The test is skipped if the repository does not have its commit, as after a download of
     * the sources or a shallow clone.
     */
    public static ReleasedServer last() {
        Path root = Repository.file("").toAbsolutePath().normalize();
        Host.Result known = Host.run(List.of("git", "-C", root.toString(), "cat-file", "-e", COMMIT + "^{commit}"));
        assumeTrue(
                known.isSuccess(),
                "version " + COMMIT + " is built from the history of the repository, which does not have it: "
                        + known.output());
        Path made = Path.of("target", "released", COMMIT).toAbsolutePath();
        try {
            Files.createDirectories(made.getParent());
            try (FileChannel channel = FileChannel.open(
                            made.resolveSibling(COMMIT + ".lock"),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
                    FileLock oneAtATime = channel.lock()) {
                if (oneAtATime.isValid() && !Files.exists(made)) {
                    Path work = Files.createTempDirectory(made.getParent(), COMMIT + "-");
                    build(root, work);
                    Files.move(work, made);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new ReleasedServer(made.resolve("classes"));
    }

    /** The arguments of a JVM that runs it. */
    List<String> program() {
        return List.of("-cp", classPath(), MAIN);
    }

    /** Starts a node, without waiting until it is ready. */
    public JarProcess serve(Path directory, Path configuration) {
        return JarProcess.startProgram(
                directory, Map.of(), List.of(), program(), List.of("serve", "--config", configuration.toString()));
    }

    /** Runs a command of this version to its end. */
    public Cli.Result run(Path directory, List<String> arguments) {
        try (JarProcess process = JarProcess.startProgram(directory, Map.of(), List.of(), program(), arguments)) {
            return process.awaitEnd();
        }
    }

    /** Runs a single-file Java program with the client library of this version, to its end. */
    public Cli.Result runSource(Path directory, Path source, String... arguments) {
        try (JarProcess process = startSource(directory, source, arguments)) {
            return process.awaitEnd();
        }
    }

    /** Like {@link #runSource}, without waiting. The program's standard input stays open. */
    public JarProcess startSource(Path directory, Path source, String... arguments) {
        return SourceProgram.start(directory, COMMIT, classPath(), source, arguments);
    }

    private String classPath() {
        return classes + File.pathSeparator + String.join(File.pathSeparator, libraries());
    }

    private static void build(Path root, Path work) throws IOException {
        Path archive = work.resolve("sources.tar");
        List<String> export = new ArrayList<>(
                List.of("git", "-C", root.toString(), "archive", "--format=tar", "--output=" + archive, COMMIT));
        MODULES.forEach(module -> export.add(module + "/src/main"));
        succeed(export);
        succeed(List.of("tar", "-xf", archive.toString(), "-C", work.toString()));
        Files.delete(archive);

        // Maven has put the compiler of Protobuf beside the libraries, as a file that can't be run.
        Path protoc = Files.copy(protobufArtifact("protoc", ".exe"), work.resolve("protoc"));
        Files.setPosixFilePermissions(protoc, PosixFilePermissions.fromString("rwx------"));
        Path generated = Files.createDirectory(work.resolve("generated"));
        for (String module : MODULES) {
            Path protos = work.resolve(module).resolve("src/main/proto");
            if (Files.isDirectory(protos)) {
                generate(protoc, protos, generated);
            }
        }
        Path classes = Files.createDirectory(work.resolve("classes"));
        compile(work, generated, classes);
        succeed(List.of("cp", "-r", work.resolve("server/src/main/resources") + "/.", classes.toString()));
    }

    private static void generate(Path protoc, Path protos, Path generated) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(protoc.toString(), "--proto_path=" + protos, "--java_out=" + generated));
        try (Stream<Path> files = Files.walk(protos)) {
            files.map(Path::toString).filter(file -> file.endsWith(".proto")).forEach(command::add);
        }
        succeed(command);
    }

    private static void compile(Path work, Path generated, Path classes) throws IOException {
        String sources = MODULES.stream()
                .map(module -> work.resolve(module).resolve("src/main/java").toString())
                .collect(Collectors.joining(File.pathSeparator));
        // Generated code is compiled against the oldest library that it runs with, as in this build.
        List<String> libraries = new ArrayList<>(
                List.of(protobufArtifact("protobuf-java", ".jar").toString()));
        libraries.addAll(libraries());
        List<String> options = List.of(
                "-d",
                classes.toString(),
                "-sourcepath",
                sources + File.pathSeparator + generated,
                "-cp",
                String.join(File.pathSeparator, libraries),
                "-proc:none",
                "-implicit:class",
                "-nowarn",
                // As the last release was built.
                "--release",
                "25");
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            String program = "server/src/main/java/io/balsa/server/";
            // These files of the last release name all its other classes, directly or not.
            List<File> first = Stream.of(
                            program + "Balsa.java",
                            program + "logging/LogSetup.java",
                            "raft/src/main/java/io/balsa/raft/RaftGroup.java",
                            "raft/src/main/java/io/balsa/raft/RaftGroups.java",
                            "raft/src/main/java/io/balsa/raft/RaftGroupClient.java",
                            "typed/src/main/java/io/balsa/typed/Schema.java")
                    .map(name -> work.resolve(name).toFile())
                    .toList();
            assertThat(compiler.getTask(null, files, null, options, null, files.getJavaFileObjectsFromFiles(first))
                            .call())
                    .as("the last release is compiled")
                    .isTrue();
        }
    }

    /** The class path of these tests without the classes of Balsa. */
    private static List<String> libraries() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar"))
                .filter(entry -> !Path.of(entry).getFileName().toString().startsWith("balsa"))
                .toList();
    }

    /** A file of the Protobuf version that generates code in this build, in the local repository of Maven. */
    private static Path protobufArtifact(String name, String ending) throws IOException {
        String version = Repository.lines("pom.xml").stream()
                .map(PROTOC_VERSION::matcher)
                .filter(Matcher::matches)
                .map(line -> line.group(1))
                .findFirst()
                .orElseThrow();
        Path library = Path.of(libraries().stream()
                .filter(entry -> entry.contains("protobuf-java"))
                .findFirst()
                .orElseThrow());
        // …/com/google/protobuf/protobuf-java/4.0/protobuf-java-4.0.jar
        Path directory = library.getParent().getParent().resolveSibling(name).resolve(version);
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(ending))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void succeed(List<String> command) {
        Host.Result result = Host.run(command);
        assertThat(result.exitCode()).as("%s: %s", command, result.output()).isZero();
    }
}
