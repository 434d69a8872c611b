package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.Host;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the tutorial in an empty folder: saves its program, types its commands, and compares the output that it shows. */
@Tag("full")
@Tag("processes")
class TutorialIT {
    private static final String PROMPT = "(?<terminal>n\\d|)(?<prompt>[$>]) ";
    private static final Pattern STEP = Pattern.compile(PROMPT + "(?<input>.*)\n(?<output>(?s:.*))");

    private final Map<String, JarProcess> shops = new HashMap<>();

    /** The lines that have changed the state of the reader's shell. Each command gets a new shell, which repeats them. */
    private final StringBuilder profile = new StringBuilder();

    @TempDir
    private Path directory;

    @AfterEach
    void stopShops() {
        shops.values().forEach(JarProcess::close);
    }

    @Test
    void eachStepPrintsWhatThePageShows() throws IOException {
        String page = Files.readString(Repository.file("docs/guide/tutorial.md"));
        for (String address : List.of("localhost:7121", "localhost:7122", "localhost:7123")) {
            assertThat(page).contains(address);
            page = page.replace(address, "localhost:" + LocalPorts.free());
        }
        // On a busy machine, a request can take longer than the default timeout.
        page = page.replace(
                "node.openSession()",
                "node.openSession(SessionOptions.builder().requestTimeout(Duration.parse(\"%s\")).build())"
                        .formatted(JarProcess.PATIENCE));
        createClone();
        profile.append("java() { '%s' -XX:TieredStopAtLevel=1 \"$@\"; }\n".formatted(JarProcess.java()));
        shell("clone", blocks(page, "sh"));
        Files.writeString(directory.resolve("shop/Shop.java"), blocks(page, "java"));

        for (String text : Pattern.compile("(?m)^(?=" + PROMPT + ")").split(blocks(page, "console"), -1)) {
            Matcher step = STEP.matcher(text);
            assertThat(step.matches()).as(text).isTrue();
            String input = step.group("input");
            // The list of shops changes when a session expires, and a transfer may time out on a busy machine.
            if (input.equals("shops") || input.startsWith("balsa leader transfer")) {
                await(input).atMost(JarProcess.PATIENCE).untilAsserted(() -> follow(step));
            } else {
                follow(step);
            }
        }
    }

    /** A clone whose jar is built already. {@link LauncherTest} covers the real launcher, which would run Maven. */
    private void createClone() throws IOException {
        Path target = Files.createDirectories(directory.resolve("clone/server/target"));
        Files.createSymbolicLink(target.resolve("balsa.jar"), JarProcess.jar());
        Files.writeString(
                directory.resolve("clone/balsa"),
                "#!/bin/sh\nexec '%s' -jar server/target/balsa.jar \"$@\"\n".formatted(JarProcess.java()));
        shell("clone", "chmod +x balsa");
    }

    private void follow(Matcher step) throws IOException {
        String terminal = step.group("terminal");
        String input = step.group("input");
        String shown = step.group("output").strip();
        if (input.startsWith("alias ") || input.startsWith("export ")) {
            profile.append(input).append('\n');
        } else if (terminal.isEmpty()) {
            String output = shell("shop", input);
            if (!shown.isEmpty()) {
                assertThat(output).as(input).containsPattern(linesLike(shown));
            }
        } else if (step.group("prompt").equals("$")) {
            start(terminal, input, shown);
        } else {
            assertThat(type(shops.get(terminal), input)).as(input).containsPattern(linesLike(shown));
        }
    }

    private void start(String terminal, String command, String shown) {
        if (shops.containsKey(terminal)) {
            shops.get(terminal).awaitEnd();
        }
        assertThat(command).startsWith("java ");
        List<String> arguments = Stream.of(command.split(" ")).skip(1).toList();
        shops.put(terminal, JarProcess.startJava(directory.resolve("shop"), arguments));
        if (!shown.isEmpty()) {
            shops.get(terminal).awaitLine(shown::equals);
        }
    }

    private static String type(JarProcess shop, String input) throws IOException {
        await().atMost(JarProcess.PATIENCE).until(() -> shop.out().endsWith("\n"));
        int start = shop.out().length();
        shop.type(input);
        return await(input).until(() -> shop.out().substring(start), response -> response.endsWith("\n"));
    }

    private String shell(String folder, String commands) {
        String script = "cd \"$0\"\n" + profile + commands;
        Host.Result result =
                Host.run(List.of("sh", "-ec", script, directory.resolve(folder).toString()));
        assertThat(result.exitCode()).as("%s%n%s", commands, result.output()).isZero();
        return result.output();
    }

    private static Pattern linesLike(String shown) {
        return Pattern.compile("(?m)^" + Pattern.quote(shown).replace("…", "\\E.+\\Q") + "$");
    }

    private static String blocks(String page, String language) {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(page)
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining());
    }
}
