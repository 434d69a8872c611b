package io.balsa.server.command.keys;

import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.ClusterCommand;
import io.balsa.server.command.shared.Output;
import io.balsa.server.json.KeyJson;
import io.balsa.server.terminal.PrintableText;
import io.balsa.statemachine.session.CompactedException;
import io.balsa.statemachine.session.KeyChildren;
import io.balsa.statemachine.session.KeyInfo;
import io.balsa.statemachine.session.KeyPage;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv list}: prints the keys, one in each line. */
@Command(
        name = "list",
        aliases = "ls",
        description = {
            "List keys and values, all from the same revision.",
            "Keys are sorted by their UTF-8 bytes. A terminal truncates long values; use `kv get` to see "
                    + "one in full."
        })
final class KvListCommand extends ClusterCommand {
    private static final List<String> HEAD = List.of("KEY", "REVISION", "BYTES", "VALUE");
    private static final int SHORTEST_VALUE = 16;
    /** A line has no room for more. */
    private static final int SHOWN_BYTES = 320;

    private static final String ELLIPSIS = "…";

    /** A longer list would perhaps never end, if others write very much meanwhile. */
    private static final int MOST_BEGINNINGS = 10;

    @Parameters(
            paramLabel = "PREFIX",
            arity = "0..1",
            defaultValue = "",
            description = "List only keys with this prefix.")
    private String prefix;

    @Option(names = "--keys-only", description = "Omit the values. Text output then has one key per line.")
    private boolean isKeysOnly;

    @Option(
            names = "--delimiter",
            paramLabel = "STRING",
            description =
                    "List one level: show the keys that have this string after PREFIX as folders, which end with it.")
    private String delimiter;

    @Option(
            names = "--from",
            paramLabel = "KEY",
            defaultValue = "",
            description = "Start of a key range, inclusive. Cannot be combined with PREFIX.")
    private String from;

    @Option(
            names = "--before",
            paramLabel = "KEY",
            defaultValue = "",
            description = "End of a key range, exclusive. Cannot be combined with PREFIX.")
    private String before;

    @Option(
            names = "--limit",
            paramLabel = "COUNT",
            defaultValue = "0",
            description = "List at most COUNT keys or folders, and report whether there are more. Default: no limit.")
    private int limit;

    @Option(
            names = "--after",
            paramLabel = "KEY",
            defaultValue = "",
            description =
                    "List only keys after this one. To paginate, pass the last key or folder of the previous page.")
    private String after;

    @Option(
            names = "--revision",
            paramLabel = "REVISION",
            defaultValue = "0",
            description = KvCommand.REVISION_DESCRIPTION)
    private long revision;

    @Override
    public Integer call() {
        if (limit < 0) {
            throw new CommandFailure(ExitCode.USAGE, "--limit: must be at least 1, not " + limit);
        }
        if ("".equals(delimiter)) {
            throw new CommandFailure(ExitCode.USAGE, "--delimiter: must not be empty");
        }
        KeyRange range = range();
        if (delimiter == null) {
            listAll(range);
        } else {
            listLevel(limit == 0 ? range : range.first(limit));
        }
        return ExitCode.OK.code();
    }

    private void listAll(KeyRange range) {
        KeyPage found = cluster.read(output, client -> read(client.keyValues(), range));
        List<String> names = found.keys().stream().map(KeyInfo::key).toList();
        output.print(output.isJson() ? KeyJson.of(found, isKeysOnly) : Map.of(), lines(names, found.keys()));
        if (found.more()) {
            noteMore(names, found.revision());
        }
    }

    private void listLevel(KeyRange range) {
        KeyChildren found = cluster.read(output, client -> client.keyValues().listChildren(range, delimiter));
        List<String> names = found.names();
        output.print(output.isJson() ? KeyJson.of(found, isKeysOnly) : Map.of(), lines(names, found.keys()));
        if (found.more()) {
            noteMore(names, found.revision());
        }
    }

    private void noteMore(List<String> names, long shownRevision) {
        if (output.isJson()) {
            return;
        }
        String last = names.get(names.size() - 1);
        output.note("there are more keys; "
                + (PrintableText.of(last).equals(last)
                        ? "--after '" + last + "'" + (shownRevision == 0 ? "" : " --revision " + shownRevision)
                                + " goes on with them"
                        : "--output json has the exact last key, which --after needs to go on"));
    }

    private KeyRange range() {
        if (!prefix.isEmpty() && !(from + before).isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "--from and --before exclude a PREFIX");
        }
        if (delimiter != null && !(from + before).isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "--from and --before exclude --delimiter");
        }
        KeyRange range = ((from + before).isEmpty() ? KeyRange.of(prefix) : KeyRange.between(from, before))
                .after(after)
                .atRevision(revision);
        if (isKeysOnly) {
            return range;
        }
        return output.isJson() || !output.isForPeople() ? range.withValues() : range.withValuesUpTo(SHOWN_BYTES);
    }

    private KeyPage read(KeyValues values, KeyRange range) {
        for (int beginnings = 1; ; beginnings++) {
            try {
                return readOnce(values, range);
            } catch (CompactedException tooSlow) {
                if (revision != 0 || beginnings == MOST_BEGINNINGS) {
                    throw tooSlow;
                }
            }
        }
    }

    /** The first page decides the revision of the others. */
    private KeyPage readOnce(KeyValues values, KeyRange range) {
        List<KeyInfo> keys = new ArrayList<>();
        KeyRange rest = range;
        while (true) {
            KeyPage page = values.page(limit == 0 ? rest : rest.first(limit - keys.size()));
            keys.addAll(page.keys());
            if (!page.more() || keys.size() == limit) {
                return new KeyPage(keys, page.revision(), page.more());
            }
            rest = rest.after(page);
        }
    }

    /**
     * Keys are never shortened, since users need them for `kv get`. The values get the rest of the line.
     *
     * @param names the keys in their order, with the folders between them
     */
    private List<String> lines(List<String> names, List<KeyInfo> keys) {
        if (isKeysOnly) {
            return names;
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(HEAD);
        int next = 0;
        for (String name : names) {
            boolean isKey = next < keys.size() && keys.get(next).key().equals(name);
            rows.add(isKey ? row(keys.get(next++)) : List.of(name, "-", "-", "(folder)"));
        }
        return output.fittedTable(rows, SHORTEST_VALUE);
    }

    private List<String> row(KeyInfo key) {
        return List.of(key.key(), Long.toString(key.revision()), Integer.toString(key.size()), value(key));
    }

    private String value(KeyInfo key) {
        return Output.cell(KeyJson.text(key).map(text -> text + (KeyJson.isTruncated(key) ? ELLIPSIS : "")));
    }
}
