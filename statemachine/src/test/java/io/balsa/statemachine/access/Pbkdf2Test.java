package io.balsa.statemachine.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Released versions hash passwords with the JDK's PBKDF2, so the results must be the same. */
class Pbkdf2Test {
    /** HMAC hashes a key of more than 128 bytes first. UTF-8 can't encode a lone surrogate. */
    private static final List<String> PASSWORDS = List.of(
            "",
            "secret",
            "a\0b",
            "päss\uD83D\uDD11",
            "a\uD83D",
            "x".repeat(127),
            "x".repeat(128),
            "x".repeat(129),
            "ä".repeat(65));

    @ParameterizedTest
    @CsvSource({"16, 1, 64", "16, 2, 64", "16, 100, 64", "1, 3, 64", "200, 3, 64", "16, 3, 32", "16, 3, 65"})
    void derivesTheSameKeyAsTheJdk(int saltBytes, int iterations, int bytes) throws GeneralSecurityException {
        byte[] salt = "s".repeat(saltBytes).getBytes(StandardCharsets.UTF_8);
        for (String password : PASSWORDS) {
            byte[] expected = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
                    .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, bytes * Byte.SIZE))
                    .getEncoded();
            assertThat(Pbkdf2.derive(password, salt, iterations, bytes))
                    .as(password)
                    .isEqualTo(expected);
        }
    }

    @Test
    void rejectsParametersWithWhichAllPasswordsWouldMatch() {
        assertThatIllegalArgumentException().isThrownBy(() -> Pbkdf2.derive("secret", new byte[16], 0, 64));
        assertThatIllegalArgumentException().isThrownBy(() -> Pbkdf2.derive("secret", new byte[16], 1, 0));
    }
}
