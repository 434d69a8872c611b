package io.balsa.examples.ledger.v1;

import io.balsa.examples.ledger.LedgerMember;
import io.balsa.typed.Command;
import io.balsa.typed.RejectedException;
import io.balsa.typed.Schema;
import java.util.Map;
import java.util.TreeMap;

/** The replicated state, with its commands. Each member has one, and applies the same commands in the same order. */
public final class Ledger {
    public static final Schema<Ledger> SCHEMA = Schema.of(Ledger::new, Op.class);

    private final Map<String, Long> balances = new TreeMap<>();

    /** All commands. Each returns the new balance of the first account that it names. */
    public sealed interface Op extends Command<Ledger, Long> {}

    public record Deposit(String account, long cents) implements Op {
        @Override
        public Long apply(Ledger ledger) {
            return ledger.add(account, cents);
        }
    }

    public record Transfer(String from, String to, long cents) implements Op {
        @Override
        public Long apply(Ledger ledger) {
            // A rejection undoes nothing, so the step that may reject comes first.
            ledger.take(from, cents);
            ledger.add(to, cents);
            return ledger.balances.get(from);
        }
    }

    private long add(String account, long cents) {
        requirePositive(cents);
        return balances.merge(account, cents, Long::sum);
    }

    private long take(String account, long cents) {
        requirePositive(cents);
        if (balances.getOrDefault(account, 0L) < cents) {
            throw new RejectedException(account + " has too little money");
        }
        return balances.merge(account, -cents, Long::sum);
    }

    private static void requirePositive(long cents) {
        if (cents <= 0) {
            throw new RejectedException("an amount must be positive");
        }
    }

    @Override
    public String toString() {
        return balances.toString();
    }

    /** Runs one member of this build. */
    public static void main(String[] arguments) {
        LedgerMember.run(SCHEMA, arguments);
    }
}
