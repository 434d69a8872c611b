package io.balsa.server.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("case-100")
class EnvironmentVariablesTest {
    private static final byte[] ENVIRONMENT =
            "LANG=C\0BALSA_USER_2=x\0BALSA_USER=größe=1\0EMPTY=\0".getBytes(StandardCharsets.UTF_8);

    @Test
    void theBytesAreReadAsUtf8() {
        assertThat(EnvironmentVariables.find("BALSA_USER", ENVIRONMENT)).contains("größe=1");
        assertThat(EnvironmentVariables.find("EMPTY", ENVIRONMENT)).contains("");
        assertThat(EnvironmentVariables.find("BALSA", ENVIRONMENT)).isEmpty();
        assertThat(EnvironmentVariables.get("BALSA_NO_SUCH_VARIABLE")).isNull();
    }

    @Test
    void aValueInAnotherEncodingIsRefusedWithoutShowingIt() {
        assertThatThrownBy(() -> EnvironmentVariables.find("P", "P=geheim\u00e4".getBytes(StandardCharsets.ISO_8859_1)))
                .isInstanceOf(CommandFailure.class)
                .hasMessage("the environment variable P is not UTF-8: byte 7, E4, belongs to no character");
    }
}
