package io.balsa.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Repository;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ConfigurationReferenceTest {
    @Test
    void theReferenceMatchesTheKeys() {
        assertThat(Repository.lines("docs/reference/configuration.md"))
                // The rows with four cells: the table about environment variables has two.
                .filteredOn(line -> line.matches("\\| `([^|]+\\|){4}"))
                .map(line -> line.replaceFirst("[^|]+\\|$", ""))
                .containsExactlyElementsOf(Arrays.stream(ConfigKey.values())
                        .map(ConfigurationReferenceTest::row)
                        .toList());
    }

    private static String row(ConfigKey key) {
        String byDefault = key.required() ? "**required**" : key.defaultText();
        return "| `%s` | %s | %s |".formatted(key.path(), key.type().description(), byDefault);
    }
}
