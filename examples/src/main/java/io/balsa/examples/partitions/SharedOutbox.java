package io.balsa.examples.partitions;

import io.balsa.examples.Sandbox;
import io.balsa.statemachine.node.CoordinationNode;
import java.io.IOException;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.h2.tools.Server;

/** Fills an outbox while {@link Relay} processes join and fail, and checks what they have delivered. */
public final class SharedOutbox {
    private static final long POLL_MILLIS = 100;
    private static final int MAX_POLLS = 1_200;
    private static final String MISSING =
            "SELECT COUNT(*) FROM (SELECT id FROM outbox EXCEPT SELECT id FROM delivered)";
    private static final String STALE = "SELECT COUNT(*) FROM (SELECT token, MAX(token) OVER"
            + " (PARTITION BY part ORDER BY seq) AS newest FROM delivered) WHERE token < newest";
    private static final String SHARES = "SELECT relay, COUNT(*) FROM delivered"
            + " WHERE seq IN (SELECT MAX(seq) FROM delivered GROUP BY part) GROUP BY relay";

    private final Sandbox sandbox = new Sandbox();
    private final Map<String, Process> relays = new TreeMap<>();
    private final PrintStream out;
    private final Statement sql;
    private long rows;

    private SharedOutbox(PrintStream out, Statement sql) throws IOException {
        this.out = out;
        this.sql = sql;
    }

    /**
     * Runs the example, for about half a minute.
     *
     * @return whether all rows were delivered, and none by a former owner
     */
    public static boolean run(PrintStream out) throws IOException, InterruptedException, SQLException {
        Server server = Server.createTcpServer("-tcpPort", "0").start();
        try (Connection database = DriverManager.getConnection("jdbc:h2:mem:outbox");
                Statement sql = database.createStatement();
                CoordinationNode node = CoordinationNode.builder("n1")
                        .member("n1", "127.0.0.1:0")
                        .inMemory()
                        .start()) {
            sql.execute("CREATE TABLE outbox (id BIGINT PRIMARY KEY, part INT)");
            sql.execute("CREATE TABLE delivered"
                    + " (seq BIGINT AUTO_INCREMENT, id BIGINT, part INT, token BIGINT, relay VARCHAR)");
            Relay.FENCE.createTable(database);
            return new SharedOutbox(out, sql)
                    .play(node.clientAddress(), "jdbc:h2:tcp://localhost:" + server.getPort() + "/mem:outbox");
        } finally {
            server.stop();
        }
    }

    private boolean play(String cluster, String url) throws IOException, InterruptedException, SQLException {
        out.println("three relays start");
        for (String name : List.of("r1", "r2", "r3")) {
            start(name, cluster, url);
        }
        awaitOwners("r1", "r2", "r3");
        out.println("r4 joins");
        start("r4", cluster, url);
        awaitOwners("r1", "r2", "r3", "r4");
        out.println("r1 is killed");
        relays.remove("r1").destroyForcibly();
        awaitOwners("r2", "r3", "r4");
        if (System.getProperty("os.name").startsWith("Windows")) {
            out.println("no relay is paused, since Windows has no signal for that");
        } else {
            out.println("r2 is paused");
            signal("STOP", relays.get("r2"));
            awaitOwners("r3", "r4");
            out.println("r2 resumes");
            signal("CONT", relays.get("r2"));
            awaitOwners("r2", "r3", "r4");
        }

        for (int polls = 0; polls < MAX_POLLS && number(MISSING) > 0; polls++) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        for (Process relay : relays.values()) {
            relay.getOutputStream().close();
            relay.waitFor(1, TimeUnit.MINUTES);
        }
        long missing = number(MISSING);
        long stale = number(STALE);
        out.println(rows + " rows: " + missing + " missing, " + stale + " stale writes accepted, "
                + number("SELECT COUNT(*) - COUNT(DISTINCT id) FROM delivered") + " delivered again after a failover");
        return missing == 0 && stale == 0;
    }

    private void start(String name, String cluster, String url) throws IOException {
        ProcessBuilder settings = new ProcessBuilder().inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE);
        String classPath = System.getProperty("java.class.path");
        relays.put(
                name,
                sandbox.startJava(settings, List.of("-cp", classPath, Relay.class.getName(), name, cluster, url)));
    }

    private static void signal(String name, Process process) throws IOException, InterruptedException {
        new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                .start()
                .waitFor();
    }

    /** Adds rows until these relays have equal shares, and for a second more. */
    private void awaitOwners(String... names) throws InterruptedException, SQLException {
        for (int polls = 0, balanced = 0; polls < MAX_POLLS; polls++) {
            for (int part = 0; part < Relay.PARTITIONS; part++) {
                sql.execute("INSERT INTO outbox VALUES (" + ++rows + ", " + part + ")");
            }
            Map<String, Integer> shares = shares();
            if (shares.keySet().equals(Set.of(names))
                    && shares.values().stream().allMatch(share -> share == Relay.PARTITIONS / names.length)
                    && ++balanced * POLL_MILLIS >= 1_000) {
                out.println("  partitions per relay: " + shares);
                return;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        throw new IllegalStateException("the partitions were not spread over " + List.of(names));
    }

    /** Counts the partitions of each relay. A partition's owner is the relay that delivered its latest row. */
    private Map<String, Integer> shares() throws SQLException {
        Map<String, Integer> shares = new TreeMap<>();
        try (ResultSet result = sql.executeQuery(SHARES)) {
            while (result.next()) {
                shares.put(result.getString(1), result.getInt(2));
            }
        }
        return shares;
    }

    private long number(String query) throws SQLException {
        try (ResultSet result = sql.executeQuery(query)) {
            result.next();
            return result.getLong(1);
        }
    }
}
