package io.balsa.server;

import io.balsa.server.support.Cli;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.Transcript;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.condition.OS;
import picocli.CommandLine;

/**
 * Runs the commands of a {@link Transcript} against a cluster: those of {@code balsa}, without this word, requests such as
 * {@code PUT /v1/key?name=a {"value":"1"}}, and {@code write FILE}, which writes its input to a file.
 *
 * <p>{@code DIR} stands for the folder of the test. Words are quoted as in a shell, and outside of single quotes {@code \n} is a line break.
 */
public final class BalsaShell implements Transcript.Shell {
    private static final Pattern REQUEST = Pattern.compile("(GET|PUT|POST|DELETE) (\\S+) ?(.*)");
    private static final Pattern WORD = Pattern.compile("'(?<exact>[^']*)'|\"(?<quoted>[^\"]*)\"|(?<plain>\\S+)");
    private static final Pattern PATH = Pattern.compile("DIR\\S+");
    private static final CommandLine COMMANDS = Balsa.commandLine();

    private final Path directory;
    private final String addresses;
    private final HttpApiClient http;

    /**
     * @param addresses for clients, in the form of {@code --cluster}
     * @param http the address of the HTTP port of a node
     */
    public BalsaShell(Path directory, String addresses, Object http) {
        this.directory = directory;
        this.addresses = addresses;
        this.http = HttpApiClient.of(http);
    }

    /** Has no cluster, so it runs only commands that need none. */
    public BalsaShell(Path directory) {
        this(directory, "", "");
    }

    @Override
    public String run(String typed, String input) {
        String command = typed.replace("DIR", withSlashes(directory.toString()));
        Matcher request = REQUEST.matcher(command);
        if (request.matches()) {
            HttpResponse<String> answer = http.exchange(
                    http.request(request.group(1), request.group(2), request.group(3)),
                    HttpResponse.BodyHandlers.ofString());
            return answer.statusCode() + " " + answer.body();
        }
        List<String> words = words(command);
        if (words.get(0).equals("write")) {
            return write(Path.of(words.get(1)), input.replace("DIR", withSlashes(directory.toString())));
        }
        Cli.Result result = runBalsa(words, input);
        String printed = result.out() + result.err() + (result.exitCode() == 0 ? "" : "exit " + result.exitCode());
        // JSON doubles the backslashes of Windows.
        String named = printed.replace(directory.toString(), "DIR")
                .replace(directory.toString().replace("\\", "\\\\"), "DIR")
                .replace(withSlashes(directory.toString()), "DIR");
        return PATH.matcher(named).replaceAll(path -> Matcher.quoteReplacement(withSlashes(path.group())));
    }

    private static String withSlashes(String path) {
        return OS.WINDOWS.isCurrentOs() ? path.replaceAll("\\\\+", "/") : path;
    }

    private static String write(Path file, String content) {
        try {
            Files.writeString(file, content);
            return "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> words(String command) {
        List<String> words = new ArrayList<>();
        for (Matcher word = WORD.matcher(command); word.find(); ) {
            String other = word.group("quoted") == null ? word.group("plain") : word.group("quoted");
            words.add(other == null ? word.group("exact") : other.translateEscapes());
        }
        return words;
    }

    /** Adds the address and a long timeout where the command takes them. They come before the arguments, which may be those of a child. */
    private Cli.Result runBalsa(List<String> words, String input) {
        CommandLine command = COMMANDS;
        int end = 0;
        while (end < words.size() && command.getSubcommands().containsKey(words.get(end))) {
            command = command.getSubcommands().get(words.get(end++));
        }
        for (String option : List.of("--timeout=1m", "--cluster=" + addresses)) {
            String name = option.substring(0, option.indexOf('='));
            if (command.getCommandSpec().findOption(name) != null
                    && words.stream().noneMatch(word -> word.startsWith(name))) {
                words.add(end, option);
            }
        }
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
        try {
            return Cli.run(words);
        } finally {
            System.setIn(before);
        }
    }
}
