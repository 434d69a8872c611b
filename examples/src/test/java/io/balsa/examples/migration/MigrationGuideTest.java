package io.balsa.examples.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MigrationGuideTest {
    private static String withoutSpace(String text) {
        return text.replaceAll("\\s+", "");
    }

    @Test
    void theExcerptsForRatisCuratorAndRedissonAreCodeThatTheTestsRun() throws IOException {
        StringBuilder sources = new StringBuilder();
        for (String root : new String[] {"src/main/java", "src/test/java"}) {
            try (Stream<Path> files = Files.list(Path.of(root, "io/balsa/examples/migration"))) {
                for (Path file : files.toList()) {
                    sources.append(withoutSpace(Files.readString(file)));
                }
            }
        }
        String guide = Files.readString(Path.of("../docs/reference/migrating.md"));
        String sections = guide.substring(0, guide.indexOf("## Migrate from Consul"));

        assertThat(Stream.of(sections.split("```")).filter(block -> block.startsWith("java")))
                .hasSizeGreaterThan(3)
                .allSatisfy(block -> assertThat(sources).contains(withoutSpace(block.substring("java".length()))));
    }
}
