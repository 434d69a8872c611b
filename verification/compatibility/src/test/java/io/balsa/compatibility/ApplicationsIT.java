package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.compatibility.Program.Ended;
import io.balsa.raft.internal.assembly.LocalPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

/**
 * Builds applications as their developers do, outside the checkout, and with a local repository of Maven that is empty but for Balsa. Each
 * one takes a lock, logs, and uses the library that it has beside Balsa.
 */
@Tag("case-110")
class ApplicationsIT {
    private static final String LOCKED = "locked, valid: true";
    private static final String THREE_NODES = "program/balsa/program/ThreeNodes.java";
    private static final String LOG = dependency("org.slf4j", "slf4j-simple", "2.0.17");

    @TempDir
    private static Path repository;

    @TempDir
    private Path directory;

    @BeforeAll
    static void install() throws IOException {
        Application.installBalsa(repository);
    }

    @ParameterizedTest
    @CsvSource({
        "lettuce, io.lettuce, lettuce-core, 6.8.1.RELEASE",
        "grpc, io.grpc, grpc-netty, 1.85.1",
        "vertx, io.vertx, vertx-core, 4.5.21",
        "reactor-netty, io.projectreactor.netty, reactor-netty-http, 1.2.18"
    })
    @Tag("full")
    void aLibraryThatBringsAnotherNetty(String name, String group, String artifact, String version) throws Exception {
        Application application = plain().with(Path.of(THREE_NODES), "balsa/program/ThreeNodes.java")
                .with(Path.of("applications", name, "Library.java"), "Library.java");
        application.build("compile", bom(), dependencies(dependency(group, artifact, version)));
        expectLockAndLog(run(application, Program.THREE_NODES));
        assertThat(run(application, "Library").output()).contains("works");
    }

    @Test
    @Tag("full")
    void aModule() throws Exception {
        Application application = plain().with(Path.of(THREE_NODES), "balsa/program/ThreeNodes.java")
                .with(Path.of("program", "module-info.java"), "module-info.java");
        application.build("compile", bom(), dependencies(""));
        List<Path> modules = new ArrayList<>(application.libraries());
        modules.add(application.classes());
        expectLockAndLog(Program.run(
                Jdk.ofThisTest(),
                List.of("--module-path", Program.joined(modules), "--module", "balsa.program/" + Program.THREE_NODES),
                directory));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Balsa supports Chronicle Queue only on Linux")
    void groupsOnChronicleQueue() throws Exception {
        Application application = plain().with(Path.of("applications/chronicle/Counter.java"), "shop/Counter.java");
        application.build(
                "compile",
                bom(),
                dependencies(Application.fromDocument("docs/reference/embedding-reference.md", "chronicle-queue")));
        List<String> flags =
                Files.readAllLines(Application.ROOT.resolve("docs/reference/embedding-reference.md")).stream()
                        .filter(line -> line.startsWith("--add-"))
                        .toList();
        List<Path> all = new ArrayList<>(application.libraries());
        all.add(application.classes());
        List<Path> withoutLibrary = all.stream()
                .filter(jar -> !jar.getFileName().toString().startsWith("chronicle-"))
                .toList();

        assertThat(runCounter(Jdk.ofThisTest(), flags, withoutLibrary))
                .hasSize(2)
                .allMatch(line -> line.contains("net.openhft:chronicle-queue"));
        assertThat(runCounter(Jdk.ofThisTest(), List.of(), all)).hasSize(2).allSatisfy(line -> assertThat(line)
                .contains(flags));
        assertThat(directory.resolve("data")).doesNotExist();
        int runs = 0;
        for (Jdk jdk : Jdk.all()) {
            runs++;
            assertThat(runCounter(jdk, flags, all)).containsExactly("group: run " + runs, "host: run " + runs);
        }

        List<String> asModules = new ArrayList<>(List.of(
                "--module-path",
                Program.joined(application.libraries()),
                "--add-modules=io.balsa.raft,chronicle.queue"));
        List<String> ofModules = flags.stream()
                .map(flag -> flag.replace("ALL-UNNAMED", "io.balsa.raft,chronicle.core"))
                .toList();
        assertThat(runCounter(Jdk.ofThisTest(), asModules, List.of(application.classes()))
                        .get(0))
                .contains(ofModules);
        asModules.addAll(ofModules);
        assertThat(runCounter(Jdk.ofThisTest(), asModules, List.of(application.classes())))
                .contains("host: run " + (runs + 1));
    }

    private List<String> runCounter(Jdk jdk, List<String> flags, List<Path> classPath) throws Exception {
        List<String> program = new ArrayList<>(flags);
        program.addAll(List.of("-cp", Program.joined(classPath), "shop.Counter"));
        Ended ended = Program.run(jdk, program, directory);
        assertThat(ended.exitCode()).as("%s", ended.errors()).isZero();
        return ended.output();
    }

    @Test
    @Tag("full")
    void aJarWithAllLibrariesInside() throws Exception {
        Application application = plain().with(Path.of(THREE_NODES), "balsa/program/ThreeNodes.java");
        application.build(
                "package",
                bom(),
                dependencies(""),
                """
                <build>
                  <plugins>
                    <plugin>
                      <groupId>org.apache.maven.plugins</groupId>
                      <artifactId>maven-shade-plugin</artifactId>
                      <version>3.6.2</version>
                      <executions>
                        <execution>
                          <phase>package</phase>
                          <goals><goal>shade</goal></goals>
                        </execution>
                      </executions>
                    </plugin>
                  </plugins>
                </build>
                """);
        expectLockAndLog(Program.run(
                Jdk.ofThisTest(),
                List.of("-cp", directory.resolve("target/shop-1.jar").toString(), Program.THREE_NODES),
                directory));
    }

    @Test
    @Tag("full")
    void springBoot() throws Exception {
        assertThat(runOnSpringBoot("4.2.1").output())
                .contains(LOCKED)
                .anyMatch(line -> line.contains(" INFO ") && line.contains("balsa"));
    }

    @Test
    @Tag("full")
    void springBoot3IsRejectedAtTheStart() throws Exception {
        Ended ended = runOnSpringBoot("3.5.16");
        assertThat(ended.output())
                .anyMatch(line -> line.contains("needs Spring Boot 4, but this application has 3.5.16"));
        assertThat(ended.exitCode()).isNotZero();
    }

    private Ended runOnSpringBoot(String version) throws Exception {
        Application application = plain().with(Path.of("applications/boot/Shop.java"), "shop/Shop.java");
        application.build(
                "compile",
                """
                <parent>
                  <groupId>org.springframework.boot</groupId>
                  <artifactId>spring-boot-starter-parent</artifactId>
                  <version>%s</version>
                </parent>
                """
                        .formatted(version),
                "<dependencies>"
                        + Application.fromDocument("docs/guide/spring-boot.md", "balsa-spring-boot-starter")
                        + dependency("org.springframework.boot", "spring-boot-starter-webflux", "")
                        + "</dependencies>");
        return run(
                application,
                "shop.Shop",
                "--balsa.node-id=n1",
                "--balsa.nodes.n1=127.0.0.1:" + LocalPorts.free(),
                "--balsa.in-memory=true",
                "--spring.main.web-application-type=none");
    }

    @Test
    @Tag("full")
    void quarkus() throws Exception {
        inFramework("quarkus", "@Startup", "io.quarkus.runtime.Startup", "jakarta.enterprise.inject.Produces")
                .runMaven("package", "-Dmaven.test.skip=true");
        Path jar = directory.resolve("target/quarkus-app/quarkus-run.jar");
        expectLocks(
                Program.run(Jdk.ofThisTest(), List.of("-jar", jar.toString()), directory),
                "> request: true",
                "> shutdown event: true",
                "> destroy: true");
    }

    /** Its parent pins only some jars of Netty, so {@code balsa-bom} alone would mix two versions. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void micronaut(boolean importsBoms) throws Exception {
        Application application = inFramework("micronaut", "@Factory", "io.micronaut.context.annotation.*");
        if (importsBoms) {
            String netty = dependency("io.netty", "netty-bom", "${netty.version}")
                    .replace("</dependency>", "<type>pom</type><scope>import</scope></dependency>");
            application.replace(
                    "pom.xml", Map.of("<!-- BOMs -->", bom().replace("<dependencies>", "<dependencies>" + netty)));
        }
        application.buildWithLibraries("compile", true);
        expectLocks(run(application, "shop.Shop"), "> request: true", "> destroy: true");
    }

    /** @param annotation marks the framework's class in the manual */
    private Application inFramework(String name, String annotation, String... ownImports) throws IOException {
        List<String> imports = new ArrayList<>(List.of(ownImports));
        imports.addAll(List.of(
                "io.balsa.lock.*",
                "io.balsa.statemachine.node.CoordinationNode",
                "io.balsa.statemachine.session.Session",
                "jakarta.annotation.PreDestroy",
                "jakarta.inject.Singleton"));
        return plain().copyOf(
                        "verification/compatibility/src/test/applications/" + name,
                        Map.of("<!-- Balsa -->", Application.fromDocument("README.md", "balsa-lock")))
                .with(Path.of("applications/frameworks/Nodes.java"), "shop/Nodes.java")
                .withClassOf("docs/reference/embedding-reference.md", annotation, "Locks", imports);
    }

    private static void expectLocks(Ended ended, String... lines) {
        assertThat(ended.output().stream().filter(line -> line.startsWith("> ")))
                .as("%s%n%s", ended.output(), ended.errors())
                .containsExactly(lines);
        assertThat(ended.exitCode()).isZero();
    }

    /** The driver's Protobuf is nearer than Balsa's, so Maven picks it. */
    @ParameterizedTest
    @CsvSource({"8.0.33, 3.21.9", "9.1.0, 4.26.1"})
    @Tag("full")
    void theDriverOfMySqlBringsAProtobufThatTheStartNames(String driver, String protobuf) throws Exception {
        Application application = plain().with(Path.of(THREE_NODES), "balsa/program/ThreeNodes.java");
        String libraries = Application.fromDocument("README.md", "balsa-lock")
                + dependency("com.mysql", "mysql-connector-j", driver)
                + LOG;
        application.build("compile", bom(), "<dependencies>" + libraries + "</dependencies>");
        assertThat(run(application, Program.THREE_NODES).errors()).anySatisfy(line -> assertThat(line)
                .contains("protobuf-java-" + protobuf + ".jar", "declare com.google.protobuf:protobuf-java"));

        FileSystemUtils.deleteRecursively(directory.resolve("libraries"));
        String declared = dependency("com.google.protobuf", "protobuf-java", "4.28.2");
        application.build("compile", bom(), "<dependencies>" + libraries + declared + "</dependencies>");
        expectLockAndLog(run(application, Program.THREE_NODES));
    }

    @Test
    @Tag("full")
    void aeronKeepsItsAgronaIfTheApplicationDeclaresIt() throws Exception {
        Application application = plain().with(Path.of(THREE_NODES), "balsa/program/ThreeNodes.java")
                .with(Path.of("applications/aeron/Library.java"), "Library.java");
        String aeron = dependency("io.aeron", "aeron-driver", "1.44.1") + dependency("org.agrona", "agrona", "1.23.1");
        application.build("compile", bom(), dependencies(aeron));
        expectLockAndLog(run(application, Program.THREE_NODES));
        assertThat(run(application, "Library").output()).contains("works");
    }

    /** Security, JPA, Retry, Cache, Validation, Actuator and Spring Cloud together. One build serves the runs with and without AOT. */
    @Test
    void springWithEverything() throws Exception {
        Application application =
                plain().copyOf("verification/compatibility/src/test/applications/everything", Map.of());
        application.buildWithLibraries("prepare-package", false);
        assertThat(directory.resolve("target/surefire-reports/shop.SliceTest.txt"))
                .content()
                .contains("Tests run: 1");
        assertThat(directory.resolve("data"))
                .as("neither the test nor AOT processing starts the node")
                .doesNotExist();

        List<Path> path = new ArrayList<>(application.libraries());
        path.add(application.classes());
        for (boolean isAot : List.of(false, true)) {
            List<String> command = List.of(
                    "-Dspring.aot.enabled=" + isAot,
                    "-Dspring.cloud.refresh.enabled=" + !isAot,
                    "-cp",
                    Program.joined(path),
                    "shop.Scenario");
            Ended ended =
                    Program.run(Jdk.ofThisTest(), command, Files.createDirectory(directory.resolve("aot-" + isAot)));
            assertThat(ended.output().stream().filter(line -> line.startsWith("> ")))
                    .as("%s%n%s", ended.output(), ended.errors())
                    .containsExactly(
                            "> aot: " + isAot,
                            "> nodes: [true, false]",
                            "> settings: from Balsa, secret",
                            "> settings: from Balsa, secret",
                            "> supplier: BalsaServiceInstanceListSupplier",
                            "> readiness: 200",
                            "> cached: true",
                            "> invalid: ConstraintViolationException",
                            "> guest while held: AuthorizationDeniedException",
                            "> cached while held: LockNotAcquiredException",
                            "> guest on a follower: AuthorizationDeniedException",
                            "> context: alice 17 acme",
                            "> async: report",
                            "> retry: 2 attempts, 1 lock",
                            "> write: LockLostException 110",
                            "> write: LockLostException 110",
                            "> write: LockLostException 110",
                            "> write: returned 101",
                            "> write: StaleTokenException 100");
        }
    }

    /** {@code ./balsa example spring-cloud}, which fails if a call fails before its kill. */
    @Test
    @Tag("processes")
    @Tag("full")
    void springCloud(@TempDir Path temporary) throws Exception {
        plain().copyOf("examples/spring-cloud", Map.of()).runMaven("package", "-Dmaven.test.skip=true");
        Path output = directory.resolve("output");
        ProcessBuilder command = new ProcessBuilder(
                        Jdk.ofThisTest().java(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + temporary,
                        "-Dbalsa.example.cloud=" + directory,
                        "-jar",
                        Application.ROOT.resolve("examples/target/examples.jar").toString(),
                        "spring-cloud")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        // Other tests share the machine, and may stall a caller's watch for longer than the default.
        command.environment().put("BALSA_DISCOVERY_DRAINTIME", "4s");
        Process example = command.start();
        try {
            assertThat(example.waitFor(15, TimeUnit.MINUTES)).as("it ends").isTrue();
        } finally {
            example.descendants().forEach(ProcessHandle::destroyForcibly);
            example.destroyForcibly();
        }
        assertThat(example.exitValue()).as(Files.readString(output)).isZero();
        assertThat(Files.readAllLines(output))
                .anyMatch(line -> line.startsWith("Prometheus would find 5 targets"))
                .anyMatch(line -> line.startsWith("kill -9"))
                .filteredOn(line -> line.startsWith("restart "))
                .hasSize(4)
                .allMatch(line -> line.matches("restart \\S+ +[1-9]\\d* +0 .*"));
        assertThat(temporary).isEmptyDirectory();
    }

    private Application plain() {
        return new Application(directory, repository);
    }

    private Ended run(Application application, String main, String... arguments) throws Exception {
        List<Path> all = new ArrayList<>(application.libraries());
        all.add(application.classes());
        return Program.run(Jdk.ofThisTest(), List.of("-cp", Program.joined(all), main), directory, arguments);
    }

    private static void expectLockAndLog(Ended ended) {
        assertThat(ended.output()).as("%s", ended.errors()).contains(LOCKED);
        assertThat(ended.errors()).anyMatch(line -> line.contains(" INFO io.balsa."));
    }

    private static String bom() throws IOException {
        return Application.fromDocument("docs/guide/embedding.md", "balsa-bom");
    }

    /** Balsa's own part is that of README.md, with one more artifact, whose jars of Netty are nearer than those of the library. */
    private static String dependencies(String library) throws IOException {
        return "<dependencies>"
                + Application.fromDocument("README.md", "balsa-lock")
                + dependency("io.balsa", "balsa-raft", "")
                + library
                + LOG
                + "</dependencies>";
    }

    private static String dependency(String group, String artifact, String version) {
        return "<dependency><groupId>" + group + "</groupId><artifactId>" + artifact + "</artifactId>"
                + (version.isEmpty() ? "" : "<version>" + version + "</version>")
                + "</dependency>";
    }
}
