package io.balsa.server;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.typed.Command;
import io.balsa.typed.RejectedException;
import io.balsa.typed.Replicated;
import io.balsa.typed.Schema;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** The first program of docs/guide/library.md, which {@link DocumentsTest} compares with this one. */
final class TypedBank {
    private TypedBank() {}

    // The example begins here.
    static final class Accounts {
        final Map<String, Long> cents = new TreeMap<>();
    }

    sealed interface Op<R> extends Command<Accounts, R> {}

    record Add(String name, long cents) implements Op<Long> {
        @Override
        public Long apply(Accounts all) { // on every member, in the same order
            long sum = all.cents.getOrDefault(name, 0L) + cents;
            if (sum < 0) {
                throw new RejectedException("not enough money");
            }
            all.cents.put(name, sum);
            return sum;
        }
    }

    static final Schema<Accounts> SCHEMA = Schema.of(Accounts::new, Op.class);

    static void main(String[] args) { // n1, n2 or n3
        var member = RaftGroup.builder(args[0])
                .member("n1", "10.0.0.1:7101")
                .member("n2", "10.0.0.2:7101")
                .member("n3", "10.0.0.3:7101")
                .tls(TlsOptions.clusterKey(Path.of("cluster.key")))
                .followMemberList()
                .dataDirectory(Path.of("data", args[0]));
        try (Replicated<Accounts> bank = SCHEMA.start(member)) {
            bank.group().awaitReady(Duration.ofMinutes(5)); // the members start in any order
            for (String name = IO.readln(); name != null; name = IO.readln()) {
                IO.println(bank.call(new Add(name, 500)));
                IO.println(bank.read(all -> all.cents.toString()));
            }
        }
    }
    // The example ends here.
}
