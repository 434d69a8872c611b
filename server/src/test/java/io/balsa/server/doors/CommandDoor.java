package io.balsa.server.doors;

import io.balsa.server.Balsa;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The command line, in this JVM.
 *
 * @param options of each command, such as {@code --cluster} with its address
 */
public record CommandDoor(List<String> options) implements Door {
    private static final Set<Integer> NOT_DONE =
            Set.of(ExitCode.NOT_FOUND.code(), ExitCode.LOCK_NOT_ACQUIRED.code(), ExitCode.COMPARE_FAILED.code());

    public static CommandDoor to(Object address) {
        return new CommandDoor(List.of("--cluster", address.toString()));
    }

    @Override
    public void put(String key, String value) {
        run(List.of("kv", "put"), List.of(key, value));
    }

    @Override
    public Optional<String> get(String key) {
        Map<String, Object> found = run(List.of("kv", "get"), List.of(key));
        return Optional.ofNullable((String) found.get("value"));
    }

    @Override
    public void put(String key, String value, Duration ttl) {
        run(List.of("kv", "put", "--ttl", ttl.toMillis() + "ms"), List.of(key, value));
    }

    @Override
    public boolean update(String key, String value) {
        return !run(List.of("kv", "put", "--keep-lifetime"), List.of(key, value))
                .isEmpty();
    }

    @Override
    public boolean replace(String key, String expected, String value, String other) {
        return !run(
                        List.of("txn"),
                        List.of(
                                "when",
                                "key",
                                key,
                                "hasValue",
                                expected,
                                "then",
                                "put",
                                key,
                                value,
                                "put",
                                other,
                                value))
                .isEmpty();
    }

    /** A command that watches ends when its output can't be written any more. */
    @Override
    public AutoCloseable watch(String prefix, Consumer<String> keys) {
        AtomicBoolean isClosed = new AtomicBoolean();
        StringBuilder line = new StringBuilder();
        Writer out = new Writer() {
            @Override
            public void write(char[] characters, int from, int length) throws IOException {
                if (isClosed.get()) {
                    throw new IOException("closed");
                }
                line.append(characters, from, length);
                if (line.charAt(line.length() - 1) == '\n') {
                    keysOf(Cli.parseJson(line.toString())).forEach(keys);
                    line.setLength(0);
                }
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        List<String> arguments = new ArrayList<>(List.of("kv", "watch", "--prefix", "--output=json"));
        arguments.addAll(options);
        arguments.addAll(List.of("--", prefix));
        Thread command = new Thread(() -> Balsa.run(
                new PrintWriter(out, true), new PrintWriter(new StringWriter()), arguments.toArray(String[]::new)));
        command.start();
        return () -> {
            isClosed.set(true);
            put(prefix + "closed", "");
            command.join();
        };
    }

    /** The keys in what a watch prints. */
    static List<String> keysOf(Map<String, Object> changes) {
        return ((List<?>) changes.get("keys"))
                .stream().map(key -> (String) ((Map<?, ?>) key).get("key")).toList();
    }

    @Override
    public Optional<String> lock(String name) {
        return Optional.ofNullable((String)
                run(List.of("lock", "acquire", "--ttl", "1m"), List.of(name)).get("lease"));
    }

    @Override
    public boolean release(String lease) {
        return !run(List.of("lock", "release"), List.of(lease)).isEmpty();
    }

    @Override
    public void register(String service, String id) {
        run(
                List.of(
                        "service",
                        "register",
                        "--address",
                        "localhost",
                        "--port",
                        "1",
                        "--ttl",
                        "1m",
                        "--detach",
                        "--id=" + id),
                List.of(service));
    }

    @Override
    public Set<String> find(String service) {
        List<?> services =
                (List<?>) run(List.of("service", "list"), List.of(service)).get("services");
        return services.stream()
                .map(found -> (String) ((Map<?, ?>) found).get("id"))
                .collect(Collectors.toSet());
    }

    /** Returns an empty object if the command says that there is no such thing, or that it is held. */
    private Map<String, Object> run(List<String> command, List<String> names) {
        List<String> arguments = new ArrayList<>(command);
        arguments.addAll(options);
        arguments.addAll(List.of("--output", "json"));
        // As users type it. Lines without it may be read without picocli.
        if (names.stream().anyMatch(name -> name.startsWith("-"))) {
            arguments.add("--");
        }
        arguments.addAll(names);
        Cli.Result result = Cli.run(arguments);
        if (result.exitCode() == ExitCode.USAGE.code()) {
            throw new RefusedException(result.err());
        }
        if (NOT_DONE.contains(result.exitCode())) {
            return Map.of();
        }
        if (result.exitCode() != ExitCode.OK.code()) {
            throw new IllegalStateException(result.toString());
        }
        return result.json();
    }

    @Override
    public String toString() {
        return "command line";
    }
}
