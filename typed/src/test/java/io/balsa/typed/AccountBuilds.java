package io.balsa.typed;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds of one application that have the same types, and differ in what their commands do. */
final class AccountBuilds {
    private static final byte[] NO_PICTURE = {0};

    private AccountBuilds() {}

    enum Build {
        FIRST,
        /** Rejects with another message. */
        OTHER_TEXT,
        /** Returns another number for the same effect. */
        OTHER_RESULT,
        /** Rejects what the first build throws for. */
        REJECTS,
        /** Accepts what the first build throws for. */
        FIXED,
        /** Rejects large deposits. */
        STRICTER,
        /** Takes a cent of each credit. */
        FEE,
        /** Its record's constructor rejects large deposits, and those without a name. */
        VALIDATES;

        Schema<Accounts> schema() {
            return Schema.of(
                    () -> new Accounts(this),
                    this == VALIDATES ? ValidatedDeposit.class : Deposit.class,
                    Credit.class,
                    Fail.class,
                    Odd.class,
                    Ballast.class);
        }
    }

    static final class Accounts implements Timed {
        final Map<String, Long> cents = new TreeMap<>();
        final List<byte[]> pictures = new ArrayList<>();
        List<byte[]> view = List.of();
        boolean isPoisoned;
        final transient Build build;
        transient long counter;

        Accounts(Build build) {
            this.build = build;
        }

        @Override
        public void advance(long index, long timeMillis) {
            if (isPoisoned) {
                throw new IllegalStateException("a bug in advance");
            }
        }

        long deposit(String name, long amount) {
            if (amount < 0) {
                throw new RejectedException(build == Build.OTHER_TEXT ? "Negative!" : "negative");
            }
            if ((build == Build.STRICTER && amount > 100) || (build == Build.REJECTS && name == null)) {
                throw new RejectedException("not allowed");
            }
            cents.merge("total", amount, Long::sum);
            long balance = cents.merge(build == Build.FIXED && name == null ? "nobody" : name, amount, Long::sum);
            return build == Build.OTHER_RESULT ? amount : balance;
        }

        Map<String, Long> copy() {
            return Map.copyOf(cents);
        }
    }

    /** Without a name, it throws after it has changed the total. */
    record Deposit(String name, long cents) implements Command<Accounts, Long> {
        @Override
        public Long apply(Accounts all) {
            return all.deposit(name, cents);
        }
    }

    @StoredAs("Deposit")
    record ValidatedDeposit(String name, long cents) implements Command<Accounts, Long> {
        ValidatedDeposit {
            if (name == null || cents > 100) {
                throw new IllegalArgumentException("no valid deposit");
            }
        }

        @Override
        public Long apply(Accounts all) {
            return all.deposit(name, cents);
        }
    }

    record Credit(String name, long cents) implements Command<Accounts, Void> {
        @Override
        public Void apply(Accounts all) {
            all.deposit(name, all.build == Build.FEE ? cents - 1 : cents);
            return null;
        }
    }

    enum Fault {
        UNCHECKED,
        CHECKED,
        ASSERTION,
        OWN_ERROR,
        STACK_OVERFLOW,
        NO_MEMORY,
        NO_CLASS,
        IN_ADVANCE
    }

    /** Changes the state, and then throws. */
    record Fail(Fault fault) implements Command<Accounts, Void> {
        @Override
        public Void apply(Accounts all) {
            all.cents.clear();
            all.isPoisoned = true;
            return switch (fault) {
                case UNCHECKED -> throw new ArithmeticException("by zero");
                case CHECKED -> throw unchecked(new IOException("as Kotlin does"));
                case ASSERTION -> throw new AssertionError("never");
                case OWN_ERROR -> throw new Error("not implemented");
                case STACK_OVERFLOW -> apply(all);
                case NO_MEMORY -> throw new OutOfMemoryError("simulated");
                case NO_CLASS -> throw new NoClassDefFoundError("com/acme/Tax");
                case IN_ADVANCE -> null;
            };
        }

        @SuppressWarnings("unchecked") // It hides a checked exception from the compiler.
        private static <X extends Exception> RuntimeException unchecked(Exception checked) throws X {
            throw (X) checked;
        }
    }

    record Odd(Kind kind) implements Command<Accounts, Void> {
        enum Kind {
            CLOCK,
            TRANSIENT,
            /** Correct: it stores one static array again and again. */
            CONSTANT,
            /** Stores what no snapshot can hold. */
            VIEW
        }

        @Override
        public Void apply(Accounts all) {
            switch (kind) {
                case CLOCK -> all.cents.put("odd", System.nanoTime());
                case TRANSIENT -> all.cents.put("odd", ++all.counter);
                case CONSTANT -> all.pictures.add(NO_PICTURE);
                case VIEW -> all.view = new ArrayList<>(all.pictures).subList(0, 0);
            }
            return null;
        }
    }

    /** Makes the snapshot so large that no regular seal comes within a test, and none on close. */
    record Ballast() implements Command<Accounts, Void> {
        @Override
        public Void apply(Accounts all) {
            all.pictures.add(new byte[32 << 20]);
            return null;
        }
    }
}
