package io.balsa.typed;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Builds of one application. Each differs from the first in one change of its types. */
@SuppressWarnings({"UnusedVariable", "SameNameButDifferent"
}) // Builds have equal names, and only snapshots read some fields.
final class BankBuilds {
    private BankBuilds() {}

    /** What the commands of all builds see. */
    interface Book {
        void put(String id, boolean isGold, long cents);

        void remove(String id);

        Set<String> ids();

        /** -1 if the build has none. */
        long total();
    }

    abstract static class Users<U> implements Book {
        final Map<String, U> users = new TreeMap<>();

        @Override
        public void remove(String id) {
            users.remove(id);
        }

        @Override
        public Set<String> ids() {
            return Set.copyOf(users.keySet());
        }
    }

    abstract static class WithTotal<U> extends Users<U> {
        long total;

        abstract U user(String id, boolean isGold);

        @Override
        public void put(String id, boolean isGold, long cents) {
            users.put(id, user(id, isGold));
            total += cents;
        }

        @Override
        public long total() {
            return total;
        }
    }

    enum Tier {
        GOLD,
        IRON
    }

    record User(String id, Tier tier) {
        static User of(String id, boolean isGold) {
            return new User(id, isGold ? Tier.GOLD : Tier.IRON);
        }
    }

    static class Bank extends WithTotal<User> {
        @Override
        User user(String id, boolean isGold) {
            return User.of(id, isGold);
        }
    }

    record Put(String id, boolean isGold, long cents) implements Command<Book, Void> {
        @Override
        public Void apply(Book book) {
            book.put(id, isGold, cents);
            return null;
        }
    }

    record Close(String id) implements Command<Book, Void> {
        @Override
        public Void apply(Book book) {
            book.remove(id);
            return null;
        }
    }

    static Schema<Book> withState(Supplier<Book> state) {
        return Schema.of(state, Put.class, Close.class);
    }

    static Schema<Book> first() {
        return withState(Bank::new);
    }

    @StoredAs("Bank")
    static final class WithField extends Bank {
        long fees = 7;

        @Override
        public void put(String id, boolean isGold, long cents) {
            super.put(id, isGold, cents);
            fees++;
        }
    }

    @StoredAs("User")
    record UserWithNote(String id, Tier tier, String note, List<String> tags) {
        UserWithNote {
            tags = List.copyOf(tags);
        }
    }

    @StoredAs("Bank")
    static final class WithComponent extends WithTotal<UserWithNote> {
        @Override
        UserWithNote user(String id, boolean isGold) {
            return new UserWithNote(id, User.of(id, isGold).tier(), "new", List.of("a"));
        }
    }

    @StoredAs("User")
    record UserNeedingNote(String id, Tier tier, String note) {
        UserNeedingNote {
            Objects.requireNonNull(note, "note");
        }
    }

    @StoredAs("Bank")
    static final class WithRequiredComponent extends WithTotal<UserNeedingNote> {
        @Override
        UserNeedingNote user(String id, boolean isGold) {
            return new UserNeedingNote(id, Tier.GOLD, "new");
        }
    }

    @StoredAs("Tier")
    enum MoreTiers {
        SILVER,
        GOLD,
        IRON
    }

    @StoredAs("User")
    record UserOfMoreTiers(String id, MoreTiers tier) {}

    @StoredAs("Bank")
    static final class WithConstant extends WithTotal<UserOfMoreTiers> {
        @Override
        UserOfMoreTiers user(String id, boolean isGold) {
            return new UserOfMoreTiers(id, isGold ? MoreTiers.GOLD : MoreTiers.IRON);
        }
    }

    record Promote(String id, MoreTiers tier) implements Command<WithConstant, Void> {
        @Override
        public Void apply(WithConstant bank) {
            bank.users.put(id, new UserOfMoreTiers(id, tier));
            return null;
        }
    }

    @StoredAs("Tier")
    enum RetiringTier {
        GOLD,
        @Retired
        IRON
    }

    @StoredAs("User")
    record UserOfRetiringTier(String id, RetiringTier tier) {}

    @StoredAs("Bank")
    static final class WithRetiredConstant extends WithTotal<UserOfRetiringTier> {
        @Override
        UserOfRetiringTier user(String id, boolean isGold) {
            return new UserOfRetiringTier(id, isGold ? RetiringTier.GOLD : RetiringTier.IRON);
        }
    }

    @StoredAs("Bank")
    static class WithoutTotal extends Users<User> {
        @Override
        public void put(String id, boolean isGold, long cents) {
            users.put(id, User.of(id, isGold));
            add(cents);
        }

        void add(long cents) {}

        @Override
        public long total() {
            return -1;
        }
    }

    @StoredAs("Bank")
    static final class WithRenamedField extends WithoutTotal {
        long sum;
    }

    @StoredAs("Bank")
    static final class WithRetypedField extends WithoutTotal {
        int total;
    }

    @StoredAs("Bank")
    static final class WithStoredAs extends WithoutTotal {
        @StoredAs("total")
        long sum;

        @Override
        void add(long cents) {
            sum += cents;
        }

        @Override
        public long total() {
            return sum;
        }
    }

    @StoredAs("Bank")
    static final class WithRetiredField extends WithoutTotal {
        @Retired
        long total;

        @Override
        void add(long cents) {
            total += cents;
        }
    }

    static final class RenamedBank extends Bank {}

    record Count() implements Command<Book, Integer> {
        @Override
        public Integer apply(Book book) {
            return book.ids().size();
        }
    }

    @StoredAs("Close")
    record CloseWithReason(String id, String reason) implements Command<Book, Void> {
        @Override
        public Void apply(Book book) {
            book.remove(id);
            return null;
        }
    }

    @StoredAs("Close")
    record CloseNeedingReason(String id, String reason) implements Command<Book, Void> {
        CloseNeedingReason {
            Objects.requireNonNull(reason, "reason");
        }

        @Override
        public Void apply(Book book) {
            book.remove(id);
            return null;
        }
    }

    @StoredAs("Close")
    record RetypedClose(long id) implements Command<Book, Void> {
        @Override
        public Void apply(Book book) {
            return null;
        }
    }

    @Retired
    @StoredAs("Close")
    record RetiredClose(String id) implements Command<Book, Void> {
        @Override
        public Void apply(Book book) {
            book.remove(id);
            return null;
        }
    }
}
