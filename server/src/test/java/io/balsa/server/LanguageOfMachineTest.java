package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.node.NodePlace;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files, and what commands print, are the same whatever language the machine speaks. */
@Tag("case-102")
class LanguageOfMachineTest {
    @TempDir
    private Path directory;

    private final Locale before = Locale.getDefault();
    private final NodePlace place = new NodePlace();

    @AfterEach
    void speakAsBefore() {
        Locale.setDefault(before);
    }

    /** Digits of their own, another calendar, and an i that has another capital letter. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "ar-EG-u-nu-arab",
                "fa-IR-u-nu-arabext",
                "bn-BD-u-nu-beng",
                "th-TH-u-ca-buddhist-nu-thai",
                "tr-TR"
            })
    void aNodeAndItsBackupPassFromOneLanguageToAnother(String language) throws IOException {
        Path backup = directory.resolve("backup");
        Locale.setDefault(Locale.forLanguageTag(language));
        try (ServedNode node = place.start("orders", directory.resolve("n1"))) {
            succeed(node, "kv", "put", "city", "Lisbon");
            succeed(node, "lock", "acquire", "stock", "--ttl", "2h");
            succeed(node, "service", "register", "web", "--id=1", "--address=h", "--port=80", "--detach", "--ttl=1h");
            for (String output : List.of("text", "json")) {
                succeed(node, "status", "--output", output);
                succeed(node, "lock", "show", "stock", "--output", output);
                succeed(node, "lock", "list", "--output", output);
                succeed(node, "service", "list", "web", "--output", output);
                succeed(node, "member", "list", "--output", output);
            }
            succeed(node, "backup", "save", backup.toString());
        }
        assertNamesArePlain();
        Locale.setDefault(Locale.ROOT);
        try (ServedNode node = place.start("orders", directory.resolve("n1"))) {
            assertThat(succeed(node, "kv", "get", "city")).isEqualTo("Lisbon\n");
        }

        Locale.setDefault(Locale.forLanguageTag(language));
        Files.move(directory.resolve("n1"), directory.resolve("former"));
        Path config = place.configure("restored", directory.resolve("n1"));
        Cli.Result restored = Cli.run("backup", "restore", backup.toString(), "--config", config.toString());
        assertThat(restored.exitCode()).as(restored.err()).isZero();
        assertNamesArePlain();
        Locale.setDefault(Locale.ROOT);
        try (ServedNode node = place.start("restored", directory.resolve("n1"))) {
            assertThat(succeed(node, "kv", "get", "city")).isEqualTo("Lisbon\n");
        }
    }

    private static String succeed(ServedNode node, String... arguments) {
        String printed = node.run(arguments).succeeded();
        assertThat(printed).as("%s", List.of(arguments)).matches("\\p{ASCII}+");
        return printed;
    }

    private void assertNamesArePlain() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.map(file -> directory.relativize(file).toString().replace(File.separatorChar, '/')))
                    .allMatch(name -> name.matches("\\p{ASCII}*"));
        }
    }
}
