package io.balsa.examples.migration;

import io.balsa.raft.GroupSetup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.port.StateMachine;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** A host whose modules register their groups at run time, in any order. Every host runs every group. Thread-safe. */
final class ModuleGroups implements AutoCloseable {
    private final Map<String, Supplier<StateMachine>> modules = new ConcurrentHashMap<>();
    private final String address;
    private final RaftGroups groups;

    /**
     * Opens the host with this address. A host that is new to a running cluster needs {@code join()}. If it has a
     * certificate of its own, the others reject it until one of them adds it: run {@code balsa host add} once it is
     * open. With a cluster key, it needs no such step.
     */
    ModuleGroups(RaftGroups.Builder builder, String address) {
        this.address = address;
        this.groups = builder.eachGroup(this::setUp).open();
    }

    private void setUp(GroupSetup group) {
        Supplier<StateMachine> newMachine = modules.get(group.name());
        if (newMachine == null) {
            throw new IllegalStateException("its module has not registered yet; it starts when that happens");
        }
        group.stateMachine(newMachine.get());
    }

    /**
     * Gives this host a replica of a module's group, even if the host was drained. Call it again if the result fails.
     *
     * @param newMachine must empty the module's store at each call, since a replica can restart in a running process
     * @return may not complete before a majority of the hosts has registered the module
     */
    CompletableFuture<Void> register(String name, Supplier<StateMachine> newMachine) {
        modules.put(name, newMachine);
        startIfFailed(name, newMachine);
        // Adding comes first, since a new host may not have heard of the existing groups yet.
        return groups.hosts()
                .add(groups.id().value(), address)
                .thenCompose(added -> groups.placement().containsKey(name)
                        ? groups.join(name)
                        : groups.create(name, groups.hosts().list()));
    }

    /** Synchronized, since a second caller would empty the store of the replica that the first one starts. */
    private synchronized void startIfFailed(String name, Supplier<StateMachine> newMachine) {
        try {
            groups.group(name, StateMachine.class);
        } catch (IllegalStateException failedToStart) {
            groups.startMachine(name, newMachine.get());
        }
    }

    RaftGroups groups() {
        return groups;
    }

    @Override
    public void close() {
        groups.close();
    }
}
