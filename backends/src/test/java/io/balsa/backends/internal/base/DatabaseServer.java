package io.balsa.backends.internal.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A PostgreSQL or MariaDB server. Its shell stops it at the end of its input, so it never outlives this JVM. */
public final class DatabaseServer implements AutoCloseable {
    private static final String POSTGRES =
            """
            "${1%/*}/initdb" -D data -U balsa -A trust --no-sync --no-locale -E UTF8 || exit
            "$1" -D data -h 127.0.0.1 -p "$2" -k '' -F &
            read -r unused; kill -QUIT $!; wait""";

    private static final String MARIADB =
            """
            mkdir -p data/balsa
            "$1" --no-defaults --user="$(id -un)" --datadir="$PWD/data" --socket=socket --bind-address=127.0.0.1 --port="$2" \
              --skip-grant-tables --innodb-log-file-size=4M &
            read -r unused; kill -KILL $!; wait""";

    private final Process shell;
    private final String url;

    private DatabaseServer(Path directory, List<String> asUser, String script, Path program, String url)
            throws IOException {
        String port = String.valueOf(LocalPorts.free());
        this.url = url.replace("PORT", port);
        List<String> command = new ArrayList<>(asUser);
        command.addAll(List.of("sh", "-c", script, "sh", program.toString(), port));
        Path log = directory.resolve("log");
        shell = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        await().ignoreExceptionsInstanceOf(SQLException.class).until(() -> {
            assertThat(shell.isAlive()).as(Files.readString(log)).isTrue();
            connect("").close();
            return true;
        });
    }

    public static DatabaseServer postgres(Path directory) throws IOException {
        // Debian keeps it off the PATH.
        Path program = Stream.ofNullable(new File("/usr/lib/postgresql").listFiles())
                .flatMap(Stream::of)
                .map(version -> version.toPath().resolve("bin/postgres"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseGet(() -> TestServers.require("postgres"));
        List<String> asUser = List.of();
        if (System.getProperty("user.name").equals("root")) {
            // It does not run as root.
            Files.setAttribute(directory, "unix:uid", 65_534);
            asUser = List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups");
        }
        return new DatabaseServer(
                directory, asUser, POSTGRES, program, "jdbc:postgresql://127.0.0.1:PORT/postgres?user=balsa");
    }

    public static DatabaseServer mariaDb(Path directory) throws IOException {
        return new DatabaseServer(
                directory,
                List.of(),
                MARIADB,
                TestServers.require("mariadbd"),
                "jdbc:mariadb://127.0.0.1:PORT/balsa?user=balsa&sslMode=disable");
    }

    public String url() {
        return url;
    }

    /** Appends the options to the URL. */
    public Connection connect(String options) throws SQLException {
        return DriverManager.getConnection(url + options);
    }

    public Connection begin(String options) throws SQLException {
        Connection connection = connect(options);
        connection.setAutoCommit(false);
        return connection;
    }

    @Override
    public void close() throws IOException {
        shell.getOutputStream().close();
        shell.onExit().join();
    }
}
