package io.balsa.simulation.internal.state;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.port.DiskState;
import io.balsa.simulation.state.DiskStateCheck;
import io.balsa.simulation.state.SimulationFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** With real engines, {@link DiskStateCheck} finds a position that is saved apart from the data with its first seed, and passes an atomic write. */
@Tag("slow")
class CrashPointsTest {
    private static final byte SUM = 1;
    private static final byte POSITION = 2;

    private enum Order {
        ATOMIC,
        DATA_FIRST,
        POSITION_FIRST
    }

    private interface Engine {
        byte[] get(byte key) throws Exception;

        /** Atomic, except in {@link FilePerKey}. */
        void write(Map<Byte, byte[]> values) throws Exception;

        void copyTo(Path directory) throws Exception;

        void close() throws Exception;
    }

    private static final class Rocks implements Engine {
        private final RocksDB db;

        Rocks(Path directory) throws RocksDBException {
            RocksDB.loadLibrary();
            db = RocksDB.open(directory.toString());
        }

        @Override
        public byte[] get(byte key) throws RocksDBException {
            return db.get(new byte[] {key});
        }

        @Override
        public void write(Map<Byte, byte[]> values) throws RocksDBException {
            try (WriteBatch batch = new WriteBatch();
                    WriteOptions options = new WriteOptions()) {
                for (Map.Entry<Byte, byte[]> value : values.entrySet()) {
                    batch.put(new byte[] {value.getKey()}, value.getValue());
                }
                db.write(options, batch);
            }
        }

        @Override
        public void copyTo(Path directory) throws RocksDBException {
            try (Checkpoint checkpoint = Checkpoint.create(db)) {
                checkpoint.createCheckpoint(directory.toString());
            }
        }

        @Override
        public void close() {
            db.close();
        }
    }

    private static final class Sqlite implements Engine {
        private final Connection db;

        Sqlite(Path directory, String journal) throws SQLException {
            db = DriverManager.getConnection(
                    "jdbc:sqlite:" + directory.resolve("db") + "?synchronous=OFF&journal_mode=" + journal);
            execute("create table if not exists t (k integer primary key, v blob)");
        }

        private void execute(String sql) throws SQLException {
            try (Statement statement = db.createStatement()) {
                statement.execute(sql);
            }
        }

        @Override
        public byte[] get(byte key) throws SQLException {
            try (Statement statement = db.createStatement();
                    ResultSet row = statement.executeQuery("select v from t where k = " + key)) {
                return row.next() ? row.getBytes(1) : null;
            }
        }

        @Override
        public void write(Map<Byte, byte[]> values) throws SQLException {
            execute("begin");
            for (Map.Entry<Byte, byte[]> value : values.entrySet()) {
                execute("replace into t values (" + value.getKey() + ", x'"
                        + HexFormat.of().formatHex(value.getValue()) + "')");
            }
            execute("commit");
        }

        @Override
        public void copyTo(Path directory) throws IOException, SQLException {
            execute("vacuum into '" + Files.createDirectory(directory).resolve("db") + "'");
        }

        @Override
        public void close() throws SQLException {
            db.close();
        }
    }

    private record FilePerKey(Path root) implements Engine {
        @Override
        public byte[] get(byte key) throws IOException {
            Path file = root.resolve("key" + key);
            return Files.exists(file) ? Files.readAllBytes(file) : null;
        }

        @Override
        public void write(Map<Byte, byte[]> values) throws IOException {
            for (Map.Entry<Byte, byte[]> value : values.entrySet()) {
                Files.write(root.resolve("key" + value.getKey()), value.getValue());
            }
        }

        @Override
        public void copyTo(Path directory) throws IOException {
            new FilePerKey(Files.createDirectory(directory)).write(Map.of(SUM, get(SUM), POSITION, get(POSITION)));
        }

        @Override
        public void close() {}
    }

    /** Takes all commands before its first write, so its list does not see the writes. */
    private static final class Sum implements DiskState {
        private final Engine engine;
        private final Order order;
        private long sum;

        Sum(Engine engine, Order order) throws Exception {
            this.engine = engine;
            this.order = order;
            byte[] stored = engine.get(SUM);
            sum = stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
        }

        @Override
        public byte[] position() throws Exception {
            return engine.get(POSITION);
        }

        @Override
        public List<byte[]> apply(List<Command> commands, byte[] position) throws Exception {
            List<byte[]> results = commands.stream().map(Command::bytes).toList();
            results.forEach(bytes -> sum += bytes[0]);
            byte[] data = ByteBuffer.allocate(Long.BYTES).putLong(sum).array();
            switch (order) {
                case ATOMIC -> engine.write(Map.of(SUM, data, POSITION, position));
                case DATA_FIRST -> {
                    engine.write(Map.of(SUM, data));
                    engine.write(Map.of(POSITION, position));
                }
                case POSITION_FIRST -> {
                    engine.write(Map.of(POSITION, position));
                    engine.write(Map.of(SUM, data));
                }
            }
            return results;
        }

        @Override
        public void sync() {
            // Each write has reached the operating system, which is all that a copy can show.
        }

        @Override
        public void checkpoint(Path directory) throws Exception {
            engine.copyTo(directory);
        }

        @Override
        public void close() throws Exception {
            engine.close();
        }
    }

    private static Engine open(String engine, Path directory) throws Exception {
        return switch (engine) {
            case "RocksDB" -> new Rocks(directory);
            case "files" -> new FilePerKey(directory);
            default -> new Sqlite(directory, engine.substring("SQLite ".length()));
        };
    }

    private static DiskStateCheck<Sum> check(String engine, Order order) {
        return DiskStateCheck.of(directory -> new Sum(open(engine, directory), order))
                .command("add", random -> new byte[] {(byte) random.nextInt(1, 9)})
                .read("the sum", store -> store.sum);
    }

    private static void assertFound(String engine, Order order) {
        assertThatThrownBy(() -> check(engine, order).run(1))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContainingAll("in one atomic write", "crash during that batch");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RocksDB", "SQLite WAL", "SQLite DELETE", "files"})
    void twoWritesAreFoundInEitherOrder(String engine) {
        assertFound(engine, Order.DATA_FIRST);
        assertFound(engine, Order.POSITION_FIRST);
    }

    @Test
    void twoWritesInALoopOfAHelperAreFound() {
        assertFound("files", Order.ATOMIC);
    }

    @ParameterizedTest
    @ValueSource(strings = {"RocksDB", "SQLite WAL", "SQLite DELETE"})
    void oneAtomicWritePasses(String engine) {
        check(engine, Order.ATOMIC).run(3);
    }
}
