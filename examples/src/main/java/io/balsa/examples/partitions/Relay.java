package io.balsa.examples.partitions;

import io.balsa.lock.Partition;
import io.balsa.lock.Partitions;
import io.balsa.lock.fencing.JdbcFence;
import io.balsa.lock.fencing.StaleTokenException;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** One process that relays the rows of its partitions from the table {@code outbox} to the table {@code delivered}. */
public final class Relay {
    static final int PARTITIONS = 12;
    static final JdbcFence FENCE = JdbcFence.inTable("fences");

    private Relay() {}

    /** Takes its name, the cluster's addresses and the database's URL, and runs until its standard input is closed. */
    public static void main(String[] arguments) throws IOException {
        SessionOptions options = SessionOptions.builder()
                .ttl(Duration.ofSeconds(4))
                .openInBackground(true)
                .build();
        try (Session session = Session.connect(arguments[1], options)) {
            Partitions outbox = Partitions.of(session, "outbox", PARTITIONS)
                    .instanceId(arguments[0], Duration.ZERO)
                    .join(partition -> work(arguments[0], partition, arguments[2]));
            try (outbox) {
                System.in.readAllBytes();
            }
        }
    }

    private static void work(String relay, Partition partition, String url) throws SQLException {
        try (Connection database = DriverManager.getConnection(url)) {
            database.setAutoCommit(false);
            for (long at = partition.checkpoint().orElse(0); partition.isOwned(); ) {
                List<Long> rows = rowsAfter(database, partition.number(), at);
                callBroker();
                if (!deliver(database, relay, partition, rows)) {
                    return;
                }
                if (!rows.isEmpty()) {
                    at = rows.get(rows.size() - 1);
                    partition.checkpoint(at);
                }
            }
        }
    }

    /** Stands for a slow call that ignores interrupts, so that only the fence stops a former owner. */
    private static void callBroker() {
        try {
            Thread.sleep(300);
        } catch (InterruptedException ignored) {
            // The loop checks isOwned().
        }
    }

    private static List<Long> rowsAfter(Connection database, int partition, long id) throws SQLException {
        List<Long> rows = new ArrayList<>();
        try (PreparedStatement query =
                database.prepareStatement("SELECT id FROM outbox WHERE part = ? AND id > ? ORDER BY id LIMIT 100")) {
            query.setInt(1, partition);
            query.setLong(2, id);
            try (ResultSet found = query.executeQuery()) {
                while (found.next()) {
                    rows.add(found.getLong(1));
                }
            }
        }
        return rows;
    }

    // An example prints what it does.
    @SuppressWarnings("SystemOut")
    private static boolean deliver(Connection database, String relay, Partition partition, List<Long> rows)
            throws SQLException {
        try (PreparedStatement insert =
                database.prepareStatement("INSERT INTO delivered (id, part, token, relay) VALUES (?, ?, ?, ?)")) {
            FENCE.guard(database, partition.name(), partition.token());
            for (long row : rows) {
                insert.setLong(1, row);
                insert.setInt(2, partition.number());
                insert.setLong(3, partition.token());
                insert.setString(4, relay);
                insert.executeUpdate();
            }
            database.commit();
            return true;
        } catch (StaleTokenException replaced) {
            database.rollback();
            System.out.println(
                    "  the fence rejects a write to " + partition.name() + " with token " + partition.token());
            return false;
        }
    }
}
