package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.boot.json.JsonParserFactory;

/**
 * The tables in {@code docs/reference/spring-reference.md} and {@code docs/reference/spring-cloud.md} have all
 * properties of the starter, and no others.
 */
class PropertiesIT {
    private static final String PREFIX = "balsa.";
    private static final Pattern NAME = Pattern.compile("`([a-z.-]+)`");

    @Test
    void theTablesHaveAllPropertiesThatIdesComplete() throws IOException {
        Set<String> documented = new TreeSet<>();
        for (String page : List.of("docs/reference/spring-reference.md", "docs/reference/spring-cloud.md")) {
            documented.addAll(namesInTables(Files.readAllLines(Application.ROOT.resolve(page))));
        }
        assertThat(documented).isEqualTo(namesInMetadata());
    }

    /** Those in the first column of the tables of properties. */
    private static Set<String> namesInTables(List<String> lines) {
        Set<String> names = new TreeSet<>();
        boolean isInTable = false;
        for (String line : lines) {
            isInTable = line.startsWith("| property |") || (isInTable && line.startsWith("|"));
            if (isInTable) {
                Matcher name = NAME.matcher(line.split("\\|", -1)[1]);
                while (name.find()) {
                    names.add(name.group(1).startsWith(PREFIX) ? name.group(1) : PREFIX + name.group(1));
                }
            }
        }
        return names;
    }

    private static Set<String> namesInMetadata() throws IOException {
        Set<String> names = new TreeSet<>();
        for (URL file : Collections.list(
                PropertiesIT.class.getClassLoader().getResources("META-INF/spring-configuration-metadata.json"))) {
            try (InputStream content = file.openStream()) {
                Map<String, Object> metadata = JsonParserFactory.getJsonParser()
                        .parseMap(new String(content.readAllBytes(), StandardCharsets.UTF_8));
                for (Object property : (List<?>) metadata.getOrDefault("properties", List.of())) {
                    names.add((String) ((Map<?, ?>) property).get("name"));
                }
            }
        }
        names.removeIf(name -> !name.startsWith(PREFIX));
        return names;
    }
}
