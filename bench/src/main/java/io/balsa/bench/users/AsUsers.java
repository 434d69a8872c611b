package io.balsa.bench.users;

import io.balsa.bench.cluster.ServerCluster;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code balsa bench as-users}: Balsa by its public API, from the start of each JVM on, beside other products. */
@Command(
        name = "as-users",
        mixinStandardHelpOptions = true,
        description = {
            "Measures what an application gets of Balsa and of other products, from the start of its JVM on.",
            "Each trial is a JVM without flags. It warms up with 256 operations under way, then measures 1, 16 and 256. The"
                    + " completion of an operation starts the next one. The products take turns. Prints tables in"
                    + " Markdown.",
            "At servers, it then measures 1 and 16 again, at once and for half of the time. These are the columns 1-later"
                    + " and 16-later."
        })
public final class AsUsers implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--rounds", description = "How often each product is measured; ${DEFAULT-VALUE} unless given.")
    private int rounds = 5;

    @Option(
            names = "--only",
            paramLabel = "PATTERN",
            description = "Only what this regular expression is found in, such as 'put: (balsa|redis)'.")
    private Pattern only = Pattern.compile("");

    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "${DEFAULT-VALUE} unless given.")
    private int warmUp = 10;

    @Option(
            names = "--settle",
            paramLabel = "SECONDS",
            description = "From the start of a load until it is measured; ${DEFAULT-VALUE} unless given.")
    private int settle = 3;

    @Option(
            names = "--measure",
            paramLabel = "SECONDS",
            description = "How long each load is measured; ${DEFAULT-VALUE} unless given.")
    private int measure = 8;

    @Option(
            names = "--before",
            paramLabel = "JAR",
            description =
                    "An earlier balsa.jar, which is measured beside the present classes. Its servers get their options of Java from the file"
                            + " java.sh beside it, as in the directory lib of an installation.")
    private Optional<Path> before = Optional.empty();

    @Option(
            names = "--jvm",
            paramLabel = "FLAGS",
            description = "Flags for the JVM of each trial, with spaces between them.")
    private String flags = "";

    @Option(
            names = "--directory",
            paramLabel = "DIRECTORY",
            defaultValue = "${sys:balsa.bench.directory:-target}/as-users",
            description = "Where the output of each trial goes; ${DEFAULT-VALUE} unless given.")
    private Path directory;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        Files.createDirectories(directory);
        if (before.isPresent() && launcherBefore().isEmpty()) {
            out.printf(Locale.ROOT, "No java.sh is beside %s, so its servers get no options of Java.%n", before.get());
        }
        UserTable table = new UserTable();
        boolean failed = false;
        for (int round = 1; round <= rounds; round++) {
            for (Work work : Work.values()) {
                for (String product : work.products()) {
                    String name = work.label() + ": " + product;
                    if (!only.matcher(name).find() || (product.equals(Work.BEFORE) && before.isEmpty())) {
                        continue;
                    }
                    Path log = directory.resolve(name.replaceAll("[^a-zA-Z0-9]+", "-") + "-" + round + ".log");
                    int exitCode = start(work, product, log).waitFor();
                    List<String> output = Files.readAllLines(log);
                    out.printf(Locale.ROOT, "%d/%d %s %s%n", round, rounds, name, table.add(work, product, output));
                    if (exitCode != 0) {
                        failed = true;
                        out.printf(Locale.ROOT, "  failed, see %s%n", log);
                    }
                    out.flush();
                }
            }
        }
        table.print(warmUp, out);
        return failed ? 1 : 0;
    }

    private Optional<Path> launcherBefore() {
        return before.map(jar -> jar.toAbsolutePath().resolveSibling("java.sh")).filter(Files::exists);
    }

    private Process start(Work work, String product, Path log) throws IOException {
        boolean isBefore = product.equals(Work.BEFORE);
        String classes = System.getProperty("java.class.path");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        if (!flags.isBlank()) {
            command.addAll(List.of(flags.split(" ", -1)));
        }
        Map<String, String> properties = new TreeMap<>();
        for (String name :
                List.of("balsa.bench.directory", ServerCluster.JAR_PROPERTY, ServerCluster.LAUNCHER_PROPERTY)) {
            properties.put(name, System.getProperty(name));
        }
        if (isBefore) {
            properties.put(ServerCluster.JAR_PROPERTY, before.orElseThrow().toString());
            properties.put(
                    ServerCluster.LAUNCHER_PROPERTY,
                    launcherBefore().map(Path::toString).orElse(null));
        }
        properties.values().removeIf(Objects::isNull);
        properties.forEach((name, value) -> command.add("-D" + name + "=" + value));
        command.addAll(List.of(
                "-cp",
                isBefore ? before.orElseThrow() + File.pathSeparator + classes : classes,
                UserTrial.class.getName(),
                work.name(),
                isBefore ? Work.BALSA : product,
                String.valueOf(warmUp),
                String.valueOf(settle),
                String.valueOf(measure)));
        Process trial = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(trial::destroy, "ends-trial"));
        return trial;
    }
}
