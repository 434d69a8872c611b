package io.balsa.examples.ledger.v2;

import io.balsa.examples.ledger.LedgerMember;
import io.balsa.typed.Command;
import io.balsa.typed.RejectedException;
import io.balsa.typed.Schema;
import java.util.Map;
import java.util.TreeMap;

/** The first build's ledger, with one more field and one more command. The upgrade needs no other code. */
public final class Ledger {
    public static final Schema<Ledger> SCHEMA = Schema.of(Ledger::new, Op.class);

    private final Map<String, Long> balances = new TreeMap<>();

    /** This field is new. A group that ran the first build begins with its initial value, 0. */
    private long fees;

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

    /** This command is new. The group refuses it until all members run this build. */
    public record ChargeFee(String account, long cents) implements Op {
        @Override
        public Long apply(Ledger ledger) {
            long balance = ledger.take(account, cents);
            ledger.fees += cents;
            return balance;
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
        return balances + ", fees " + fees;
    }

    /** Runs one member of this build. */
    public static void main(String[] arguments) {
        LedgerMember.run(SCHEMA, arguments);
    }
}
