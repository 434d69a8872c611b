import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.transaction.Transactions;
import java.util.concurrent.CompletableFuture;

/** Provokes a rejection by the state machine and one by the node, and fails unless it recognizes their reasons. */
public final class Rejections {
    public static void main(String[] args) {
        try (Session session = Session.connect(args[0])) {
            session.keyValues().put("a", new byte[700_000]);
            session.keyValues().put("b", new byte[700_000]);
            try {
                session.transaction()
                        .then(Transactions.get("a"), Transactions.get("b"))
                        .commit();
                throw new AssertionError("the transaction has read more than its limit");
            } catch (InvalidRequestException expected) {
                // Another limit would give a NotAppliedException, since a retry could succeed.
            }

            // Only a client that knows the rate can tell that the last read would not be admitted in time.
            CompletableFuture<Void> failedEarly = new CompletableFuture<>();
            CompletableFuture<?>[] reads = new CompletableFuture<?>[900];
            for (int i = 0; i < reads.length; i++) {
                reads[i] = session.keyValues()
                        .getAsync("none", ReadConsistency.LINEARIZABLE)
                        .whenComplete((_, failure) -> {
                            if (failure != null && failure.toString().contains("the rate limit can't admit it")) {
                                failedEarly.complete(null);
                            }
                        });
            }
            CompletableFuture.anyOf(failedEarly, CompletableFuture.allOf(reads)).join();
            if (!failedEarly.isDone()) {
                throw new AssertionError("no read has met the rate limit");
            }
        }
        System.out.println("ok");
    }
}
