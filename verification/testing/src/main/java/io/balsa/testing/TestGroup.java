package io.balsa.testing;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.internal.local.LocalGroup;
import java.util.function.Function;

/**
 * A {@link RaftGroup} that replicates the state of an application, with all members in the JVM of the test. Its faults are those of {@link
 * TestNodes}. Thread-safe. A test with {@link BalsaCluster} takes it as a parameter {@code TestGroup<Prices>}. Without JUnit, or with other options:
 *
 * <pre>{@code
 * try (TestGroup<Prices> group = TestGroup.start(3, member -> member.state(Prices::new))) {
 *     group.member("n1").propose(command).join();
 *     group.kill(group.leader());
 *     …
 * }
 * }</pre>
 *
 * <p>For a typed state, start it with {@code schema::setUp}, and call {@code schema.attach(group.member("n1"))}.
 *
 * @param <M> the type of the state
 */
public final class TestGroup<M> extends TestNodes {
    private final LocalGroup<M> group;

    private TestGroup(Story story, LocalGroup<M> group) {
        super(story, group, address -> true);
        this.group = group;
    }

    /**
     * Starts a group. Returns when there is a leader.
     *
     * @param size the number of members
     * @param description gives each member its state, and perhaps other options
     */
    public static <M> TestGroup<M> start(
            int size, Function<RaftGroup.Builder<Void>, RaftGroup.Builder<M>> description) {
        Story story = new Story();
        return started(new TestGroup<>(story, LocalGroup.start(size, description, story::add)));
    }

    /**
     * A member, as the application uses it.
     *
     * @throws IllegalStateException if it does not run
     */
    public RaftGroup<M> member(String node) {
        return group.node(node);
    }
}
