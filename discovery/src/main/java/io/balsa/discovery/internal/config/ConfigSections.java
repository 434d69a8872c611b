package io.balsa.discovery.internal.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/** Reads single sections of a configuration file. The others may refer to secrets and environment variables that only a node has. */
public final class ConfigSections {
    private final Node root;

    /** @throws IllegalArgumentException if the file is empty or not YAML */
    public ConfigSections(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            StringWriter text = new StringWriter();
            new YamlUnicodeReader(in).transferTo(text);
            // Like a node, accept a tab in an otherwise empty line.
            root = YamlTree.compose(
                            LoadSettings.builder().build(), text.toString().replaceAll("(?m)^[ \\t]++$", ""))
                    .orElseThrow(() -> new IllegalArgumentException("the file is empty"));
        } catch (MarkedYamlEngineException e) {
            // Not as the cause, whose message quotes the line, which may have a secret.
            int line = e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(1);
            throw new IllegalArgumentException("not valid YAML in line " + line + ": " + e.getProblem());
        } catch (YamlEngineException e) {
            throw new IllegalArgumentException("not valid YAML: " + e.getMessage(), e);
        }
    }

    /**
     * The values of a section such as {@code network.retry}, by key; empty if the file does not have it.
     *
     * @param skipped the names of subsections to leave out
     * @throws IllegalArgumentException if a key is repeated or wrongly nested, or refers to a missing environment variable
     */
    public Map<String, String> values(String section, String... skipped) {
        Map<String, String> values = new TreeMap<>();
        collect("", root, section + ".", List.of(skipped), values);
        return values;
    }

    private static void collect(
            String parent, Node node, String prefix, List<String> skipped, Map<String, String> values) {
        if (!(node instanceof MappingNode mapping)) {
            throw new IllegalArgumentException("expected a mapping in line "
                    + node.getStartMark().map(mark -> mark.getLine() + 1).orElse(1));
        }
        for (NodeTuple entry : mapping.getValue()) {
            String path = parent + text("a key", entry.getKeyNode());
            if (prefix.startsWith(path + ".")) {
                collect(path + ".", entry.getValueNode(), prefix, skipped, values);
            } else if (path.startsWith(prefix)) {
                String key = path.substring(prefix.length());
                if (skipped.contains(key.split("\\.", 2)[0])) {
                    continue;
                }
                String value = EnvironmentReferences.resolve(text(path, entry.getValueNode()), System::getenv);
                if (values.put(key, value) != null) {
                    throw new IllegalArgumentException(path + ": given twice");
                }
            }
        }
    }

    private static String text(String subject, Node node) {
        if (node instanceof ScalarNode scalar) {
            return scalar.getValue();
        }
        throw new IllegalArgumentException(subject + ": expected a single value");
    }
}
