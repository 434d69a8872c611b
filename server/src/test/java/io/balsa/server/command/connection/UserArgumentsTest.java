package io.balsa.server.command.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.port.Credentials;
import io.balsa.server.base.CommandFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where the commands find the user and the secret. */
class UserArgumentsTest {
    private static final Optional<Path> NO_FILE = Optional.empty();
    private static final Map<String, String> NO_VARIABLES = Map.of();

    @TempDir
    private Path folder;

    private Path file(String content) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "secret", ""), content);
    }

    private static Optional<Credentials> credentials(
            String user, Optional<Path> passwordFile, Optional<Path> tokenFile, Map<String, String> variables) {
        return UserArguments.credentials(
                Optional.of(user).filter(name -> !name.isEmpty()),
                passwordFile,
                tokenFile,
                name -> variables.getOrDefault(name, ""),
                name -> "typed by " + name);
    }

    private static void isRefused(
            String reason,
            String user,
            Optional<Path> passwordFile,
            Optional<Path> tokenFile,
            Map<String, String> variables) {
        assertThatThrownBy(() -> credentials(user, passwordFile, tokenFile, variables))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("sesame")
                .hasNoCause();
    }

    @Test
    void withoutOptionsAndVariablesThereIsNoUser() {
        assertThat(credentials("", NO_FILE, NO_FILE, NO_VARIABLES)).isEmpty();
    }

    @Test
    void thePasswordIsInTheFileOrInTheVariableOrIsTyped() throws IOException {
        Optional<Path> file = Optional.of(file("open sesame\n"));
        Map<String, String> variable = Map.of("BALSA_PASSWORD", "of the variable");
        assertThat(credentials("alice", file, NO_FILE, variable))
                .contains(Credentials.password("alice", "open sesame"));
        assertThat(credentials("alice", NO_FILE, NO_FILE, variable))
                .contains(Credentials.password("alice", "of the variable"));
        assertThat(credentials("alice", NO_FILE, NO_FILE, NO_VARIABLES))
                .contains(Credentials.password("alice", "typed by alice"));
        assertThat(credentials("", file, NO_FILE, Map.of("BALSA_USER", "bob")))
                .contains(Credentials.password("bob", "open sesame"));
    }

    @Test
    void thePasswordOfTheVariableIsNotSentForAnotherUser() {
        Map<String, String> ofBob = Map.of("BALSA_USER", "bob", "BALSA_PASSWORD", "of bob");
        assertThat(credentials("", NO_FILE, NO_FILE, ofBob)).contains(Credentials.password("bob", "of bob"));
        assertThat(credentials("bob", NO_FILE, NO_FILE, ofBob)).contains(Credentials.password("bob", "of bob"));
        assertThat(credentials("alice", NO_FILE, NO_FILE, ofBob))
                .contains(Credentials.password("alice", "typed by alice"));
    }

    @Test
    void aTokenStandsForItsUser() throws IOException {
        Optional<Path> file = Optional.of(file("t-1\r\n"));
        Map<String, String> variable = Map.of("BALSA_TOKEN", "t-2");
        assertThat(credentials("", NO_FILE, file, variable)).contains(Credentials.token("t-1"));
        assertThat(credentials("", NO_FILE, NO_FILE, variable)).contains(Credentials.token("t-2"));
        assertThat(credentials("alice", NO_FILE, NO_FILE, variable))
                .contains(Credentials.password("alice", "typed by alice"));
    }

    /** Editors on Windows put it before a text, and do not show it. */
    @Test
    @Tag("case-100")
    void aByteOrderMarkIsNoPartOfASecret() throws IOException {
        Optional<Path> file = Optional.of(file("\ufeffopen sesame\r\n"));
        assertThat(credentials("alice", file, NO_FILE, NO_VARIABLES))
                .contains(Credentials.password("alice", "open sesame"));
        assertThat(credentials("", NO_FILE, file, NO_VARIABLES)).contains(Credentials.token("open sesame"));
        isRefused("is empty", "a", Optional.of(file("\ufeff\n")), NO_FILE, NO_VARIABLES);
    }

    @Test
    void blankLinesAndUtf16ChangeNoSecretButItsSpacesStay() throws IOException {
        String saved = "\ufeff\r\n open sesame \r\n\r\n  \r\n";
        Path utf16 = Files.write(folder.resolve("utf-16"), saved.getBytes(StandardCharsets.UTF_16LE));
        for (Path file : List.of(file(saved), utf16)) {
            assertThat(credentials("alice", Optional.of(file), NO_FILE, NO_VARIABLES))
                    .contains(Credentials.password("alice", " open sesame "));
        }
        assertThat(credentials("alice", Optional.of(file("  \n")), NO_FILE, NO_VARIABLES))
                .contains(Credentials.password("alice", "  "));
    }

    @Test
    void contradictionsAreNamedAsTheUserWroteThem() throws IOException {
        Optional<Path> file = Optional.of(file("open sesame"));
        isRefused("leave out --user and --password-file", "alice", NO_FILE, file, NO_VARIABLES);
        isRefused("--password-file needs the name of the user", "", file, NO_FILE, NO_VARIABLES);
        isRefused("BALSA_PASSWORD needs the name", "", NO_FILE, NO_FILE, Map.of("BALSA_PASSWORD", "sesame"));
        isRefused(
                "BALSA_TOKEN and BALSA_USER are both set",
                "",
                NO_FILE,
                NO_FILE,
                Map.of("BALSA_TOKEN", "sesame", "BALSA_USER", "bob"));
    }

    @Test
    void aFileThatHasNoPasswordIsNamedWithoutItsContent() throws IOException {
        Path missing = folder.resolve("missing");
        isRefused("--password-file: " + missing + " does not exist", "a", Optional.of(missing), NO_FILE, NO_VARIABLES);
        isRefused("is empty", "a", Optional.of(file("\n")), NO_FILE, NO_VARIABLES);
        isRefused("has several lines", "a", Optional.of(file("sesame\nsesame")), NO_FILE, NO_VARIABLES);
        isRefused("is too long", "a", Optional.of(file("sesame".repeat(1_000))), NO_FILE, NO_VARIABLES);
        isRefused("at most 1000 bytes", "a", Optional.of(file("sesame".repeat(200))), NO_FILE, NO_VARIABLES);
        isRefused("--token-file: ", "", NO_FILE, Optional.of(folder), NO_VARIABLES);
        Path noText = Files.write(folder.resolve("binary"), new byte[] {(byte) 0xff});
        isRefused("is not UTF-8; save it as UTF-8", "a", Optional.of(noText), NO_FILE, NO_VARIABLES);
    }
}
