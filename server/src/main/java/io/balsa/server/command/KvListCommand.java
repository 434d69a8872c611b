package io.balsa.server.command;

import io.balsa.server.CommandFailure;
import io.balsa.server.ExitCode;
import io.balsa.server.PrintableText;
import io.balsa.server.json.KeyJson;
import io.balsa.statemachine.session.CompactedException;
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
            description = "List at most COUNT keys and report whether there are more. Default: no limit.")
    private int limit;

    @Option(
            names = "--after",
            paramLabel = "KEY",
            defaultValue = "",
            description = "List only keys after this one. To paginate, pass the last key of the previous page.")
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
        KeyRange range = range();
        KeyPage found = cluster.read(output, client -> read(client.keyValues(), range));
        output.print(
                output.isJson() ? KeyJson.of(found, isKeysOnly) : Map.of(),
                isKeysOnly ? found.keys().stream().map(KeyInfo::key).toList() : lines(found.keys()));
        if (found.more() && !output.isJson()) {
            String last = found.keys().get(limit - 1).key();
            output.note("there are more keys; "
                    + (PrintableText.of(last).equals(last)
                            ? "--after '" + last + "'"
                                    + (found.revision() == 0 ? "" : " --revision " + found.revision())
                                    + " goes on with them"
                            : "--output json has the exact last key, which --after needs to go on"));
        }
        return ExitCode.OK.code();
    }

    private KeyRange range() {
        if (!prefix.isEmpty() && !(from + before).isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "--from and --before exclude a PREFIX");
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

    /** Keys are never shortened, since users need them for `kv get`. The values get the rest of the line. */
    private List<String> lines(List<KeyInfo> keys) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(HEAD);
        keys.forEach(key ->
                rows.add(List.of(key.key(), Long.toString(key.revision()), Integer.toString(key.size()), value(key))));
        return output.fittedTable(rows, SHORTEST_VALUE);
    }

    private String value(KeyInfo key) {
        return Output.cell(KeyJson.text(key).map(text -> text + (KeyJson.isTruncated(key) ? ELLIPSIS : "")));
    }
}
