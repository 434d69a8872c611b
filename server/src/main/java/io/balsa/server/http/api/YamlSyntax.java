package io.balsa.server.http.api;

import io.balsa.server.http.ApiException;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.common.ScalarStyle;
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
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.ScannerException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Checks that a value is YAML. It reads the parser's events and builds no tree, so nesting and aliases can't exhaust the stack or the heap. */
final class YamlSyntax {
    /** The limit of SnakeYAML, with which Spring reads YAML. */
    private static final int MAX_DEPTH = 50;

    private final Deque<Parent> parents = new ArrayDeque<>();
    private final Set<Anchor> anchors = new HashSet<>();
    /** The event before the current position; null at the start. */
    private Event last;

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
        YamlSyntax syntax = new YamlSyntax();
        try {
            new Parse(LoadSettings.builder().build())
                    .parseInputStream(new ByteArrayInputStream(value))
                    .forEach(syntax::read);
        } catch (MarkedYamlEngineException e) {
            throw syntax.located(e);
        } catch (ReaderException e) {
            throw forbiddenCharacter(value, e.getCodePoint());
        } catch (YamlEngineException e) {
            throw invalid(Optional.empty(), e.getMessage());
        }
    }

    /** The reader looks ahead of the parser and has no line, but it stops at the first such character. */
    private static ApiException forbiddenCharacter(byte[] value, int codePoint) {
        String text = new String(value, StandardCharsets.UTF_8);
        int position = text.indexOf(codePoint);
        int line =
                position < 0 ? 0 : (int) text.substring(0, position + 1).lines().count();
        return invalid(line, String.format(Locale.ROOT, "the character U+%04X is not allowed; remove it", codePoint));
    }

    /** An unclosed quote is noticed only at the next quote or at the end, so the error leads to where it began. */
    private ApiException located(MarkedYamlEngineException error) {
        Optional<Mark> place = error.getProblemMark().or(error::getContextMark);
        if (last instanceof ScalarEvent scalar
                && (scalar.getScalarStyle() == ScalarStyle.DOUBLE_QUOTED
                        || scalar.getScalarStyle() == ScalarStyle.SINGLE_QUOTED)
                && lineOf(scalar.getStartMark()) < lineOf(place)
                && lineOf(scalar.getEndMark()) == lineOf(place)) {
            return invalid(
                    scalar.getStartMark(),
                    "the quote that begins here ends only in line " + lineOf(place) + ": " + error.getProblem());
        }
        // The context of a scanner's error is the start of the token that it could not finish.
        if (error instanceof ScannerException
                && error.getContextMark().isPresent()
                && lineOf(error.getContextMark()) < lineOf(place)) {
            return invalid(
                    error.getContextMark(),
                    error.getProblem() + " in line " + lineOf(place) + ", " + error.getContext() + " that begins here");
        }
        return invalid(place, error.getProblem());
    }

    /** Counted from 1; 0 if it is unknown. */
    private static int lineOf(Optional<Mark> place) {
        return place.map(mark -> mark.getLine() + 1).orElse(0);
    }

    private void read(Event event) {
        last = event;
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
        return invalid(lineOf(place), problem);
    }

    /** @param line 0 if it is unknown */
    private static ApiException invalid(int line, String problem) {
        return new ApiException(
                400,
                "not_yaml",
                "the value is not valid YAML: " + (line > 0 ? "line " + line + ": " : "") + problem,
                line > 0 ? Map.of("line", line) : Map.of());
    }
}
