/**
 * The protocol behind {@link io.balsa.lock.Partitions}; not exported. Read {@link Instance} first.
 *
 * <p>Each instance has an ephemeral member key, and watches the group's keys ({@code GroupKeys}, {@code GroupState}). A stored {@code Plan} says who
 * should own what. An owner key per partition says who does: it names a member key, and is void once that is gone. So an idle group sends only its
 * sessions' keep-alives.
 *
 * <p>Safety does not depend on the plan. A claim replaces only an owner key that is released or void, by compare-and-set, and a member key that is gone
 * never returns. The claim's revision is the fencing token.
 */
package io.balsa.lock.internal.partition;
