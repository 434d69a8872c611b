package io.balsa.server.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.server.support.Cli;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UserPathTest {
    private static final Path HOME = Path.of(System.getenv().getOrDefault("HOME", System.getProperty("user.home")));

    @Test
    void theHomeDirectoryIsFound() {
        assertThat(UserPath.of("~/balsa/n1.yaml")).isEqualTo(HOME.resolve("balsa/n1.yaml"));
        assertThat(UserPath.of("~")).isEqualTo(HOME);
        assertThat(Cli.run("backup", "inspect", "~/there-is-no-such-backup").err())
                .startsWith("balsa: " + HOME.resolve("there-is-no-such-backup") + " cannot be read");
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "/var/lib/balsa", "file~", "~file", "./~/x", "./$HOME/x", "a$b", "$1,000.txt", ""})
    void otherPathsStayAsTheyAre(String text) {
        assertThat(UserPath.of(text)).isEqualTo(Path.of(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"$HOME/data", "${HOME}/data", "$DATA", "~bob/data"})
    void whatNoShellHasReplacedIsRefused(String text) {
        assertThatThrownBy(() -> UserPath.of(text)).hasMessageContaining(text).hasMessageContaining("./");
        assertThat(Cli.run("serve", "--config=" + text).exitCode()).isEqualTo(ExitCode.USAGE.code());
    }
}
