package io.balsa.examples.ledger.v2;

import io.balsa.examples.ledger.LedgerMember;
import io.balsa.typed.Command;
import io.balsa.typed.Migration;
import io.balsa.typed.RejectedException;
import io.balsa.typed.Schema;
import java.util.Map;
import java.util.TreeMap;

/** The first build's ledger, with fees, and with a limit for transfers. The upgrade needs no other code. */
public final class Ledger {
    public static final Schema<Ledger> SCHEMA = Schema.of(Ledger::new, Op.class, LimitTransfers.class);
    public static final long LIMIT_CENTS = 90;

    private final Map<String, Long> balances = new TreeMap<>();

    /** This field is new. A group that ran the first build begins with its initial value, 0. */
    private long fees;

    /** False until the migration, so that both builds treat a transfer alike during the upgrade, and in a replay. */
    private boolean hasLimit;

    /** All members run this once, at the same place in the log, as soon as the last of them runs this build. */
    public record LimitTransfers() implements Migration<Ledger> {
        @Override
        public void apply(Ledger ledger) {
            ledger.hasLimit = true;
        }
    }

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
            if (ledger.hasLimit && cents > LIMIT_CENTS) {
                throw new RejectedException("that is above the limit");
            }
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
