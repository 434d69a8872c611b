package io.balsa.server.http.api;

import io.balsa.server.http.ApiException;
import java.io.ByteArrayInputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Checks that a value is YAML. It reads the parser's events and builds no tree, so nesting and aliases can't exhaust the stack or the heap. */
final class YamlSyntax {
    /** The limit of SnakeYAML, with which Spring reads YAML. */
    private static final int MAX_DEPTH = 50;

    private final Deque<Parent> parents = new ArrayDeque<>();
    private final Set<Anchor> anchors = new HashSet<>();

    /** A mapping or a sequence that is being read. */
    private static final class Parent {
        private final boolean isMapping;
        private final Set<String> keys = new HashSet<>();
        private int children;

        Parent(boolean isMapping) {
            this.isMapping = isMapping;
        }
    }

    private YamlSyntax() {}

    /** @throws ApiException for a syntax error, a duplicate key or an undefined alias */
    static void check(byte[] value) {
        try {
            new Parse(LoadSettings.builder().build())
                    .parseInputStream(new ByteArrayInputStream(value))
                    .forEach(new YamlSyntax()::read);
        } catch (MarkedYamlEngineException e) {
            throw invalid(e.getProblemMark().or(e::getContextMark), e.getProblem());
        } catch (YamlEngineException e) {
            throw invalid(Optional.empty(), e.getMessage());
        }
    }

    private void read(Event event) {
        if (event instanceof DocumentStartEvent) {
            anchors.clear();
        } else if (event instanceof CollectionEndEvent) {
            parents.pop();
        } else if (event instanceof NodeEvent node) {
            readNode(node);
        }
    }

    private void readNode(NodeEvent node) {
        if (!(node instanceof AliasEvent alias)) {
            node.getAnchor().ifPresent(anchors::add);
        } else if (!anchors.contains(alias.getAlias())) {
            throw invalid(node.getStartMark(), "the alias has no anchor; put a text that begins with * in quotes");
        }
        Parent parent = parents.peek();
        boolean isKey = parent != null && parent.isMapping && parent.children++ % 2 == 0;
        // A mapping may merge several others.
        if (isKey
                && node instanceof ScalarEvent key
                && !key.getValue().equals("<<")
                && !parent.keys.add(key.getValue())) {
            throw invalid(node.getStartMark(), "duplicate key '" + key.getValue() + "'");
        }
        if (node instanceof CollectionStartEvent) {
            if (parents.size() == MAX_DEPTH) {
                throw invalid(node.getStartMark(), "nested more than " + MAX_DEPTH + " levels deep");
            }
            parents.push(new Parent(node instanceof MappingStartEvent));
        }
    }

    private static ApiException invalid(Optional<Mark> place, String problem) {
        String line = place.map(mark -> "line " + (mark.getLine() + 1) + ": ").orElse("");
        return new ApiException(400, "not_yaml", "the value is not valid YAML: " + line + problem);
    }
}
