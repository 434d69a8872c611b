package io.balsa.server.config;

import io.balsa.discovery.internal.config.EnvironmentReferences;
import io.balsa.discovery.internal.config.YamlTree;
import io.balsa.raft.internal.storage.files.FileOwners;
import io.balsa.server.base.TextFiles;
import io.balsa.statemachine.session.UnicodeText;
import java.io.File;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** The values of a configuration file by their paths. Reading the file checks its structure against {@link ConfigKey}. */
final class ConfigTree {
    private static final int MAX_FILE_BYTES = 1 << 20;
    /** The parser gives the last one to values that only consist of a reference to an environment variable. */
    private static final Set<Tag> PLAIN_TAGS = Set.of(Tag.STR, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.ENV_TAG);

    /** YAML reads <code>{key:value}</code> and <code>{key=value}</code> as one key. */
    private static final Pattern KEY_WITH_VALUE = Pattern.compile("([\\w.-]+) *[:=]");

    private final Path file;
    private final UnaryOperator<String> variables;
    private final Map<String, ConfigValue> values = new LinkedHashMap<>();
    private final Map<String, Map<String, String>> texts = new HashMap<>();
    private final Map<String, List<ConfigValue>> lists = new HashMap<>();
    private final Map<String, Integer> linesOfItems = new TreeMap<>();
    private final Map<String, Integer> linesOfKeys = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private int items;

    private ConfigTree(Path file, UnaryOperator<String> variables) {
        this.file = file;
        this.variables = variables;
    }

    /**
     * Reads a file.
     *
     * @param variables returns the value of an environment variable, or null
     * @throws ConfigException if it can't be read, is not YAML, has unknown, repeated or wrongly nested keys, or refers to a missing
     *     variable
     */
    static ConfigTree read(Path file, UnaryOperator<String> variables) {
        ConfigTree tree = new ConfigTree(file, variables);
        return tree.parse(tree.text());
    }

    /** Like {@link #read}, for a configuration that is in no file. Errors have the name in the place of the file. */
    static ConfigTree of(String name, String yaml, UnaryOperator<String> variables) {
        return new ConfigTree(Path.of(name), variables).parse(yaml);
    }

    private ConfigTree parse(String yaml) {
        readMapping("", "", compose(yaml).orElseThrow(() -> ConfigException.of(file, "the file is empty")));
        return this;
    }

    Path file() {
        return file;
    }

    /** How many items the list of nodes has. */
    int items() {
        return items;
    }

    /** The value at a path like {@code nodes[0].port}, if it is given. */
    Optional<ConfigValue> value(String path) {
        return Optional.ofNullable(values.get(path));
    }

    /** The texts of a mapping whose keys the user chooses; empty if the file does not have it. */
    Map<String, String> texts(String path) {
        return texts.getOrDefault(path, Map.of());
    }

    /** The values of a list; empty if the file does not have it. */
    List<ConfigValue> list(String path) {
        return lists.getOrDefault(path, List.of());
    }

    /** Adds a warning about a key, if the file has it. */
    void warn(String path, String problem) {
        if (linesOfKeys.containsKey(path)) {
            warnings.add(file + ":" + linesOfKeys.get(path) + ": " + path + ": " + problem);
        }
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Stores the value of a key. Dotted keys allow mistakes that are only warnings, since released versions start with them. */
    private <T> void put(Map<String, T> target, String path, int line, T value) {
        target.put(path, value);
        Integer earlier = linesOfKeys.put(path, line);
        if (earlier != null) {
            warn(path, "overrides the same key in line " + earlier + "; remove one of them");
        }
        if (path.startsWith("nodes[]")) {
            warn(path, "has no effect here; set it in an item of nodes");
        }
    }

    /** The error for a missing key. It names the line of the list item that lacks the key, if there is one. */
    ConfigException missing(String path) {
        int dot = path.lastIndexOf('.');
        Integer line = linesOfItems.get(path.substring(0, Math.max(dot, 0)));
        String problem = path + ": missing; this key is required";
        return line == null ? ConfigException.of(file, problem) : ConfigException.at(file, line, problem);
    }

    private String text() {
        try {
            if (Files.isRegularFile(file) && Files.size(file) > MAX_FILE_BYTES) {
                throw ConfigException.of(file, "larger than " + MAX_FILE_BYTES + " bytes; is this the right file?");
            }
            // YAML rejects a tab even in a line that has nothing else.
            return TextFiles.decode("the file", Files.readAllBytes(file)).replaceAll("(?m)^[ \\t]++$", "");
        } catch (NoSuchFileException e) {
            throw ConfigException.of(file, "no such file");
        } catch (IllegalArgumentException e) {
            throw ConfigException.of(file, e.getMessage());
        } catch (AccessDeniedException e) {
            throw ConfigException.of(file, Files.isDirectory(file) ? "is a directory" : FileOwners.refusalOf(file));
        } catch (IOException e) {
            throw ConfigException.of(
                    file, Files.isDirectory(file) ? "is a directory" : "cannot be read: " + e.getMessage());
        }
    }

    private Optional<Node> compose(String text) {
        try {
            return YamlTree.compose(
                    LoadSettings.builder().setLabel(file.toString()).build(), text);
        } catch (MarkedYamlEngineException e) {
            int line = e.getProblemMark()
                    .or(e::getContextMark)
                    .map(mark -> mark.getLine() + 1)
                    .orElse(1);
            throw ConfigException.at(file, line, "not valid YAML: " + e.getProblem());
        } catch (YamlEngineException e) {
            throw ConfigException.of(file, "not valid YAML: " + firstLine(e));
        }
    }

    private static String firstLine(Exception e) {
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }

    /**
     * Reads one mapping.
     *
     * @param path the path as users write it
     * @param pattern the same with {@code []} for list items, as in {@link ConfigKey}
     */
    private void readMapping(String path, String pattern, Node node) {
        if (!(node instanceof MappingNode mapping)) {
            throw wrongKind(path, node, "a mapping with the keys " + String.join(", ", keysOf(pattern)));
        }
        Map<String, Integer> seen = new HashMap<>();
        for (NodeTuple tuple : mapping.getValue()) {
            String key = nameOf(path, tuple.getKeyNode());
            String childPath = join(path, key);
            int line = line(tuple.getKeyNode());
            Matcher withValue = KEY_WITH_VALUE.matcher(key);
            if (withValue.lookingAt() && !childPath.startsWith("cap.")) {
                // The value may be a secret.
                throw ConfigException.at(
                        file, line, join(path, withValue.group(1)) + ": write a colon and a space after this key");
            }
            Integer firstLine = seen.putIfAbsent(key, line);
            if (firstLine != null) {
                throw ConfigException.at(file, line, childPath + ": given twice; first in line " + firstLine);
            }
            readChild(childPath, join(pattern, key), line, tuple.getValueNode());
        }
    }

    /** All values below a section, by their paths. */
    Map<String, String> textsBelow(String section) {
        Map<String, String> below = new LinkedHashMap<>();
        values.forEach((path, value) -> {
            if (path.startsWith(section + ".")) {
                below.put(path, value.text());
            }
        });
        return below;
    }

    private void readSection(String path, Node node, int depth) {
        if (depth > YamlTree.MAX_DEPTH) {
            throw ConfigException.at(
                    file, line(node), "cap: aliases nest it more than " + YamlTree.MAX_DEPTH + " levels deep");
        }
        if (!(node instanceof MappingNode mapping)) {
            if (path.equals("cap")) {
                throw wrongKind(path, node, "a mapping, such as {strategy: cp}");
            }
            put(values, path, line(node), value(path, node, ConfigType.NAME));
            return;
        }
        for (NodeTuple tuple : mapping.getValue()) {
            String childPath = join(path, nameOf(path, tuple.getKeyNode()));
            if (values.containsKey(childPath)) {
                throw ConfigException.at(file, line(tuple.getKeyNode()), childPath + ": given twice");
            }
            readSection(childPath, tuple.getValueNode(), depth + 1);
        }
    }

    private void readChild(String path, String pattern, int line, Node node) {
        if (path.equals("cap") || path.startsWith("cap.")) {
            readSection(path, node, 1);
            return;
        }
        Optional<ConfigKey> leaf = Spelling.keyAt(pattern);
        if (leaf.isPresent() && leaf.get().type() == ConfigType.TEXTS) {
            put(texts, path, line, readTexts(path, node));
        } else if (leaf.isPresent() && leaf.get().type().isList()) {
            put(lists, path, line, readList(path, node, leaf.get().type()));
        } else if (leaf.isPresent()) {
            put(values, path, line, value(path, node, leaf.get().type()));
        } else if (Spelling.isCapAlias(pattern)) {
            put(values, path, line, value(path, node, ConfigType.NAME));
        } else if (Spelling.isSection(pattern)) {
            readMapping(path, pattern, node);
        } else if (Spelling.isSection(pattern + "[]")) {
            readItems(path, pattern + "[]", node);
        } else {
            throw ConfigException.at(file, line, path + ": unknown key; " + Spelling.hint(pattern));
        }
    }

    private void readItems(String path, String pattern, Node node) {
        if (!(node instanceof SequenceNode sequence)) {
            throw wrongKind(path, node, "a list");
        }
        for (Node item : sequence.getValue()) {
            String itemPath = path + "[" + items + "]";
            linesOfItems.put(itemPath, line(item));
            readMapping(itemPath, pattern, item);
            items++;
        }
    }

    private List<ConfigValue> readList(String path, Node node, ConfigType type) {
        if (!(node instanceof SequenceNode sequence)) {
            throw wrongKind(path, node, "a list");
        }
        List<ConfigValue> read = new ArrayList<>();
        for (Node item : sequence.getValue()) {
            String itemPath = path + "[" + read.size() + "]";
            read.add(value(itemPath, item, type));
        }
        return read;
    }

    private Map<String, String> readTexts(String path, Node node) {
        if (!(node instanceof MappingNode mapping)) {
            throw wrongKind(path, node, "a mapping of texts to texts");
        }
        Map<String, String> read = new LinkedHashMap<>();
        for (NodeTuple tuple : mapping.getValue()) {
            String key = nameOf(path, tuple.getKeyNode());
            String childPath = join(path, key);
            if (read.put(key, scalar(childPath, tuple.getValueNode())) != null) {
                throw ConfigException.at(file, line(tuple.getKeyNode()), childPath + ": given twice");
            }
        }
        return read;
    }

    private ConfigValue value(String path, Node node, ConfigType type) {
        String written = scalar(path, node);
        try {
            String text = isLiteral(type, written) ? written : EnvironmentReferences.resolve(written, variables);
            return new ConfigValue(file, line(node), path, written, text);
        } catch (IllegalArgumentException e) {
            throw ConfigException.at(file, line(node), path + ": " + e.getMessage());
        }
    }

    /**
     * Whether <code>${</code> stands for itself, as it did in versions without references. A data directory that such a version created
     * under this name is still used.
     */
    private static boolean isLiteral(ConfigType type, String written) {
        return type == ConfigType.URL_PATH
                || (type == ConfigType.PATH && written.contains("${") && new File(written).exists());
    }

    private String nameOf(String path, Node key) {
        if (key instanceof ScalarNode scalar) {
            return exactly(scalar);
        }
        throw wrongKind(path, key, "a mapping whose keys are plain names");
    }

    private String scalar(String path, Node node) {
        if (node instanceof ScalarNode scalar && PLAIN_TAGS.contains(scalar.getTag())) {
            return exactly(scalar);
        }
        throw wrongKind(path, node, "a single value");
    }

    /** An escape such as {@code "\\ud83d"} may be half of a character. */
    private String exactly(ScalarNode scalar) {
        UnicodeText.problem("this text", scalar.getValue()).ifPresent(problem -> {
            throw ConfigException.at(file, line(scalar), problem);
        });
        return scalar.getValue();
    }

    private ConfigException wrongKind(String path, Node node, String expected) {
        String found = "a value with the tag " + node.getTag();
        if (node.getTag().equals(Tag.NULL)) {
            found = "nothing";
        } else if (node instanceof MappingNode) {
            found = "a mapping";
        } else if (node instanceof SequenceNode list) {
            found = list.getValue().isEmpty() ? "an empty list" : "a list";
        } else if (node instanceof ScalarNode scalar && PLAIN_TAGS.contains(scalar.getTag())) {
            found = Spelling.hasSecrets(path) ? "a text" : "'" + scalar.getValue() + "'";
        }
        String subject = path.isEmpty() ? "" : path + ": ";
        return ConfigException.at(file, line(node), subject + "expected " + expected + ", found " + found);
    }

    private static Set<String> keysOf(String pattern) {
        return new LinkedHashSet<>(Spelling.childrenOf(pattern));
    }

    private static String join(String path, String key) {
        return path.isEmpty() ? key : path + "." + key;
    }

    private static int line(Node node) {
        return node.getStartMark().map(mark -> mark.getLine() + 1).orElse(1);
    }
}
