package io.balsa.examples.ledger;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.core.NodeId;
import io.balsa.typed.Replicated;
import io.balsa.typed.Schema;
import java.nio.file.Path;
import java.time.Duration;

/** One member of the ledger, a process of its own. It responds to each line of its input with one line. */
public final class LedgerMember {
    /** It is long, since the machine may be busy. */
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private LedgerMember() {}

    /**
     * Runs a member until its input ends.
     *
     * @param arguments its name, and the addresses of n1, n2 and n3
     */
    public static void run(Schema<?> schema, String[] arguments) {
        var member = RaftGroup.builder(arguments[0])
                .member("n1", arguments[1])
                .member("n2", arguments[2])
                .member("n3", arguments[3])
                .dataDirectory(Path.of(arguments[0]))
                .requestTimeout(TIMEOUT);
        try (Replicated<?> ledger = schema.start(member)) {
            ledger.group().awaitReady(TIMEOUT);
            for (String question = IO.readln(); question != null; question = IO.readln()) {
                IO.println(respond(ledger, question));
            }
        }
    }

    private static String respond(Replicated<?> ledger, String question) {
        return switch (question) {
            case "leader" -> ledger.group().leader().map(NodeId::name).orElse("");
            case "balances" -> ledger.read(Object::toString);
            case "pending" -> String.join(", ", ledger.pendingChanges());
            default -> throw new IllegalArgumentException("unknown question: " + question);
        };
    }
}
