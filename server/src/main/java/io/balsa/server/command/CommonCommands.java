package io.balsa.server.command;

import io.balsa.server.direct.DirectGet;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the commands that scripts run most often, without picocli. To read the annotations of a command takes picocli a third of the time in which such
 * a command runs.
 *
 * <p>It knows only the plainest lines. picocli reads all others, so help, messages and rare options have one place.
 */
public final class CommonCommands {
    private static final String CLUSTER = "--cluster";
    private static final String OUTPUT = "--output";

    private CommonCommands() {}

    /** What a command line does; empty if picocli must read it. */
    public static Optional<Runnable> find(PrintWriter out, PrintWriter err, String... arguments) {
        return find(out, err, DirectGet.PATIENCE_MILLIS, arguments);
    }

    static Optional<Runnable> find(PrintWriter out, PrintWriter err, int patienceMillis, String[] arguments) {
        List<String> words = new ArrayList<>();
        Map<String, String> options = new HashMap<>();
        for (int i = 0; i < arguments.length; i++) {
            String word = arguments[i];
            if (!word.startsWith("-")) {
                words.add(word);
                continue;
            }
            int end = word.indexOf('=');
            String name = end < 0 ? word : word.substring(0, end);
            String value = word.substring(end + 1);
            if (end < 0) {
                i++;
                value = i < arguments.length ? arguments[i] : "";
            }
            boolean isPlain =
                    name.equals(CLUSTER) || (name.equals(OUTPUT) && (value.equals("json") || value.equals("text")));
            if (words.size() < 2
                    || !isPlain
                    || value.isEmpty()
                    || value.startsWith("-")
                    || options.put(name, value) != null) {
                return Optional.empty();
            }
        }
        if (words.size() < 3 || !words.get(0).equals("kv") || words.contains("")) {
            return Optional.empty();
        }
        Cluster cluster = options.containsKey(CLUSTER) ? new Cluster(options.get(CLUSTER)) : new Cluster();
        Output output =
                new Output("json".equals(options.get(OUTPUT)) ? Output.Format.JSON : Output.Format.TEXT, out, err);
        String key = words.get(2);
        String value = words.size() > 3 ? words.get(3) : "";
        if (words.size() != (words.get(1).equals("put") ? 4 : 3)) {
            return Optional.empty();
        }
        return Optional.ofNullable(
                switch (words.get(1)) {
                    case "get" -> () -> KvCommand.getQuickly(key, patienceMillis, cluster, output);
                    case "put" -> () -> KvCommand.put(key, value, new KvCommand.Life(), cluster, output);
                    case "delete" -> () -> KvCommand.delete(key, false, false, cluster, output);
                    default -> null;
                });
    }
}
