package io.balsa.raft.members;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.MemberCommands;
import java.util.Optional;

/** Which changes a node makes by itself while it leads, and what its messages therefore tell an operator. Thread-safe. */
public final class MemberPolicy implements MemberCommands {
    final boolean restoresLost;
    final SettingNames names;

    private final boolean followsList;
    private final MemberCommands manual;
    private volatile Optional<String> pending = Optional.empty();

    /** A policy whose messages name the {@code manual} commands for the changes that are not automatic. */
    public MemberPolicy(boolean followsList, boolean restoresLost, SettingNames names, MemberCommands manual) {
        this.followsList = followsList;
        this.restoresLost = restoresLost;
        this.names = names;
        this.manual = manual;
    }

    public boolean followsList() {
        return followsList;
    }

    /** The changes that are pending, and why. */
    public Optional<String> pending() {
        return pending;
    }

    void setPending(Optional<String> changes) {
        pending = changes;
    }

    @Override
    public String addAny() {
        return followsList
                ? "the leader adds it once it is in " + names.list + " of a majority of the voters, and all have "
                        + names.follow
                : manual.addAny();
    }

    @Override
    public String add(NodeId member, Optional<String> address) {
        return followsList ? addAny() : manual.add(member, address);
    }

    @Override
    public String remove(NodeId member) {
        return manual.remove(member);
    }

    @Override
    public String restore(NodeId member) {
        return restoresLost
                ? "a leader with " + names.restore + " does that by itself; otherwise " + manual.restore(member)
                : manual.restore(member);
    }

    @Override
    public Optional<String> restoreAll() {
        return manual.restoreAll();
    }

    @Override
    public String wayBack(NodeId member) {
        if (!restoresLost) {
            return manual.wayBack(member);
        }
        return followsList
                ? "start it with an empty data directory if it is to be a member: it rejoins while it is in "
                        + names.list
                : "start it with an empty data directory: a voter then rejoins by itself, and any other node by "
                        + manual.restore(member);
    }
}
