/**
 * Transactions over several groups, in two phases. {@link io.balsa.transaction.groups.GroupTransactions} is where to begin.
 *
 * <p>One of the groups is the <b>primary</b>. It decides by one log entry, which executes its own part and remembers the decision. So the primary never
 * locks anything. The other groups prepare their parts before, and finish them afterwards.
 *
 * <table>
 * <caption>The steps of a client</caption>
 * <tr><th>step</th><th>command, in which group</th><th>what the group then has</th><th>if the client dies now</th></tr>
 * <tr><td>1</td><td>{@code PreparePart}, in all groups but the primary, at the same time</td>
 *     <td>the conditions hold; the actions wait; keys and counters are locked</td><td>the transaction is undone</td></tr>
 * <tr><td>2</td><td>{@code CommitParts}, in the primary, when all have prepared</td>
 *     <td>its part is executed, and it remembers that the transaction is committed; or nothing, if a condition does not hold</td>
 *     <td>the transaction is finished, or undone if it is not committed</td></tr>
 * <tr><td>3</td><td>{@code FinishParts}, in the others, at the same time</td>
 *     <td>the actions are executed or dropped; nothing is locked</td><td>the rest of the parts is finished</td></tr>
 * <tr><td>4</td><td>the number of the transaction, in a later {@code CommitParts}, or {@code ForgetTransactions}, in the primary</td>
 *     <td>no trace of the transaction</td><td>nothing is left to do</td></tr>
 * </table>
 *
 * <p><b>Who may do what.</b> Only the session at the primary that has begun a transaction can commit it. Everybody else can ask the primary, by {@code
 * SettleTransaction}. The answer is final: if the transaction is not committed, this entry undoes it, and the primary refuses the commit that may
 * still come. The first of the two entries wins. Then each client may finish the parts as the primary has said, any number of times. {@link
 * io.balsa.transaction.groups.Finisher} does so with parts that are overdue.
 *
 * <p><b>What the primary remembers.</b> A committed transaction, until all of its parts are finished. What it does not remember is not committed. To
 * undo transactions it keeps one number for each session: transactions up to this number that are not committed never will be. They were begun before
 * the overdue one, so they are late too, and their clients try again. When a session has ended, it can't commit anything, and needs no number.
 *
 * <p><b>Why this is strictly serializable.</b> When the primary decides, all other groups have their keys locked, and all conditions hold. So the whole
 * transaction happens at the entry of the decision. Another command or linearizable read of a locked key waits until the part is finished, since the
 * primary may show the transaction already.
 *
 * <p><b>Why there are no deadlocks.</b> A group locks all names of a part at once, or refuses. A client that is refused undoes its parts before it tries
 * again, after a random pause that grows. All clients choose the same primary for the same groups, so most transactions meet in the first step, and not
 * after some groups have prepared.
 *
 * <p><b>The choice of the primary</b> is invisible to applications. If a transaction fails at step 1, {@link io.balsa.transaction.groups.DryRun} checks
 * the primary's conditions too. A group that can't prepare its part becomes the primary: one with locks or services in it, or with a value that ends
 * with a session. A TTL is suspended while the key is locked; before command format 8, it too makes its group the primary.
 *
 * <p><b>Ids.</b> Each group has a random id, which it gets when it first takes part in a transaction. A cluster that begins anew with a backup gets
 * another one. So no decision is asked of a cluster that does not know it, whatever the application calls its groups.
 */
package io.balsa.transaction.groups;
