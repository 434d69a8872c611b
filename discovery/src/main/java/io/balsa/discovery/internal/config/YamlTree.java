package io.balsa.discovery.internal.config;

import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.ParserException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/** Parses a configuration file. SnakeYAML Engine recurses per level and has no limit, so this class sets one. */
public final class YamlTree {
    /** Far more than a configuration needs, and far less than overflows a stack. */
    public static final int MAX_DEPTH = 200;

    private YamlTree() {}

    /**
     * Returns the root of the only document, or empty if there is none.
     *
     * @throws YamlEngineException if the text is not YAML, or is nested too deeply
     */
    public static Optional<Node> compose(LoadSettings settings, String text) {
        return new Composer(settings, new DepthLimitedParser(settings, text)).getSingleNode();
    }

    private static final class DepthLimitedParser extends ParserImpl {
        private int depth;

        DepthLimitedParser(LoadSettings settings, String text) {
            super(settings, new StreamReader(settings, text));
        }

        @Override
        public Event next() {
            Event event = super.next();
            if (event instanceof CollectionEndEvent) {
                depth--;
            } else if (event instanceof CollectionStartEvent && ++depth > MAX_DEPTH) {
                throw new ParserException("nested more than " + MAX_DEPTH + " levels deep", event.getStartMark());
            }
            return event;
        }
    }
}
