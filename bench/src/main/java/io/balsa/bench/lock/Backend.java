package io.balsa.bench.lock;

import io.balsa.bench.DelayedLinks;
import io.balsa.bench.balsa.BalsaProduct;
import io.balsa.bench.cluster.ServerCluster;
import io.balsa.raft.core.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.zookeeper.Version;

/** A service whose locks, service registry or key-values are measured. */
public enum Backend {
    NATIVE("", "Three servers with default settings."),
    EMBEDDED("", "Three nodes in the application's JVM, with the session on the leader."),
    EMBEDDED_FOLLOWER("", "Three nodes in the application's JVM, with the session on a follower."),
    SECURED("", "Three servers with mTLS and users."),
    REDIS(RedisLockService.PROGRAM, "One server with appendfsync always, through Lettuce."),
    THREE_REDIS(
            RedisLockService.PROGRAM, "A server with appendfsync always, and two replicas that it does not wait for."),
    ZOOKEEPER("", "Three servers with forceSync; clients connect to the leader, or for a failover to any server."),
    CONSUL(
            ConsulLockService.PROGRAM,
            "Three servers with raft_multiplier=1; clients use the leader's agent, or for a failover a follower's."),
    DEFAULT_CONSUL(ConsulLockService.PROGRAM, "Three servers with the default raft_multiplier=5."),
    /** Only for key-values. */
    ETCD(EtcdService.PROGRAM, "Three members with default settings; gRPC to the leader.");

    private final String program;
    private final String setup;

    /** @param program must be installed; empty for none */
    Backend(String program, String setup) {
        this.program = program;
        this.setup = setup;
    }

    /**
     * Starts the servers.
     *
     * @param directory empty and absolute, for configuration, data and logs
     * @throws IllegalStateException if a program is not installed, or they do not serve
     */
    public LockService serve(Path directory) throws IOException, InterruptedException {
        return serve(directory, new DelayedLinks(0));
    }

    /** The same with links between the servers, which only {@link #NATIVE}, ZooKeeper and etcd support. */
    public LockService serve(Path directory, DelayedLinks links) throws IOException, InterruptedException {
        if (links.hasDelay() && this != NATIVE && this != ZOOKEEPER && this != ETCD) {
            throw new IllegalArgumentException("slow links need NATIVE, ZOOKEEPER or ETCD, not " + this);
        }
        return switch (this) {
            case NATIVE, SECURED -> NativeLockService.of(ServerCluster.start(directory, this == SECURED, links));
            case EMBEDDED -> NativeLockService.embedded(directory, Role.LEADER);
            case EMBEDDED_FOLLOWER -> NativeLockService.embedded(directory, Role.FOLLOWER);
            case REDIS -> RedisLockService.start(directory, 0);
            case THREE_REDIS -> RedisLockService.start(directory, 2);
            case ZOOKEEPER -> ZooKeeperLockService.start(directory, links);
            case CONSUL -> ConsulLockService.start(directory, 1);
            case DEFAULT_CONSUL -> ConsulLockService.start(directory, 5);
            case ETCD -> EtcdService.start(directory, links);
        };
    }

    /** Its version, its setup and what an acknowledgement survives; or how to install it. */
    public String describe() throws IOException {
        Optional<String> missing = reasonIfMissing();
        if (missing.isPresent()) {
            return missing.get() + ".";
        }
        String bundled = this == ZOOKEEPER ? Version.getVersion() : BalsaProduct.buildVersion();
        return "Version " + (program.isEmpty() ? bundled : InstalledProgram.version(program)) + ". " + setup
                + " An acknowledged write survives a power cut"
                + (program.equals(RedisLockService.PROGRAM)
                        ? ", but not the loss of that server."
                        : " and the loss of any one node.");
    }

    /** Why it can't be measured on this machine; empty if it can. */
    public Optional<String> reasonIfMissing() {
        return program.isEmpty() ? Optional.empty() : InstalledProgram.reasonIfMissing(program);
    }
}
