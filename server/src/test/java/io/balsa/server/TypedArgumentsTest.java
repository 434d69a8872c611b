package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class TypedArgumentsTest {
    private static final byte[] COMMAND_LINE =
            "java\0-jar\0balsa.jar\0kv\0put\0größe\0\0".getBytes(StandardCharsets.UTF_8);

    @Test
    void bytesAreReadAsUtf8WhateverTheLocale() {
        assertThat(TypedArguments.from(COMMAND_LINE, new String[] {"kv", "put", "gr????e", ""}))
                .containsExactly("kv", "put", "größe", "");
    }

    @Test
    void argumentsOfAnotherCallerAreNotChanged() {
        String[] others = {"kv", "get", "a", ""};
        assertThat(TypedArguments.from(COMMAND_LINE, others)).isSameAs(others);
        String[] more = new String[20];
        assertThat(TypedArguments.from(COMMAND_LINE, more)).isSameAs(more);
    }

    @Test
    void anArgumentThatIsNotUtf8IsRefused() {
        byte[] latin1 = "java\0Balsa\0kv\0get\0größe\0".getBytes(StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> TypedArguments.from(latin1, new String[] {"kv", "get", "größe"}))
                .isInstanceOfSatisfying(CommandFailure.class, failure -> assertThat(failure.exitCode())
                        .isEqualTo(ExitCode.USAGE))
                .hasMessageContaining("argument 3")
                .hasMessageContaining("not UTF-8");
    }
}
