package bank;

import io.balsa.raft.RaftGroup;
import io.balsa.typed.Command;
import io.balsa.typed.Schema;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

public class Bank {
    static class Accounts {
        final Map<String, Long> cents = new TreeMap<>();
    }

    record Add(String name, long cents) implements Command<Accounts, Long> {
        @Override
        public Long apply(Accounts all) {
            return all.cents.merge(name, cents, Long::sum);
        }
    }

    /** The second start reads the snapshot of the first. */
    public static void main(String[] arguments) {
        for (int start = 0; start < 2; start++) {
            var member = RaftGroup.builder("n1")
                    .member("n1", "127.0.0.1:" + arguments[1])
                    .dataDirectory(Path.of(arguments[0]));
            try (var bank = Schema.of(Accounts::new, Add.class).start(member)) {
                IO.println(bank.call(new Add("ann", 500)));
            }
        }
    }
}
