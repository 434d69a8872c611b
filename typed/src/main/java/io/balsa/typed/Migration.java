package io.balsa.typed;

/**
 * A change that a group makes to its state exactly once, as soon as all members run a build that lists it. Use one to
 * change what a command does, to fill a new field, or to move data out of a {@link Retired} one. Implement it with a
 * record without components, and pass that to {@link Schema#of}.
 *
 * {@snippet :
 * record MakeStrict() implements Migration<Accounts> {
 *     public void apply(Accounts all) {
 *         all.isStrict = true; // a new field, which the commands check
 *     }
 * }
 * }
 *
 * <p>All members run it at the same place in the log: after new fields have got their initial values, and before
 * retired ones are dropped. Several run in the order of their listing. A new group runs them on its initial state, and
 * an imported state counts as migrated.
 *
 * <p>A group remembers the names of its migrations for good, so each new one needs a new name. To remove one, mark it
 * {@link Retired}. From then on it never runs, not even in a new group, so its method may be empty.
 *
 * @param <S> the class of the state
 */
public interface Migration<S> {
    /**
     * Changes the state, under the rules of {@link Command#apply}. Commands and reads wait meanwhile.
     *
     * <p>If it throws, even a {@link RejectedException}, the group undoes it and keeps its former schema. The leader's
     * health then names it, and the leader tries again from time to time.
     */
    void apply(S state);
}
