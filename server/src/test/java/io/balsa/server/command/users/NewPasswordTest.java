package io.balsa.server.command.users;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.server.base.CommandFailure;
import java.io.ByteArrayInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new password is typed twice. */
class NewPasswordTest {
    private static Function<String, Optional<String>> terminal(String... lines) {
        Iterator<String> next = List.of(lines).iterator();
        return prompt -> next.hasNext() ? Optional.of(next.next()) : Optional.empty();
    }

    @Test
    void bothMustBeTheSame() {
        assertThat(NewPassword.typed("shop", terminal("a b", "a b"))).isEqualTo("a b");
        assertThatThrownBy(() -> NewPassword.typed("shop", terminal("a", "b")))
                .isInstanceOf(CommandFailure.class)
                .hasMessage("the passwords differ, so nothing was changed");
        assertThatThrownBy(() -> NewPassword.typed("shop", terminal("", "")))
                .isInstanceOf(CommandFailure.class)
                .hasMessage("no password was typed");
    }

    @Test
    @Tag("case-100")
    void lettersThatCannotBeReadAreRefused() {
        assertThatThrownBy(() -> NewPassword.typed("shop", terminal("gr\ufffd\ufffde", "gr\ufffd\ufffde")))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("not in UTF-8");
    }

    @Test
    void blankLinesBeforeAPipedPasswordDoNotCount() {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            byte[] input = "\ufeff\r\n \r\na b\r\n\r\n".getBytes(charset);
            assertThat(NewPassword.piped("shop", new ByteArrayInputStream(input)))
                    .isEqualTo("a b");
        }
    }

    /** Newer versions of Java have a console also for a pipe, which may have one line. */
    @Test
    void aPipeHasOneLine() {
        assertThat(NewPassword.typed("shop", terminal("a"))).isEqualTo("a");
    }
}
