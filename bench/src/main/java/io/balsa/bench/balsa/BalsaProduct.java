package io.balsa.bench.balsa;

import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.bench.replication.ReplicationProduct;
import io.balsa.bench.replication.Setting;
import io.balsa.bench.replication.Setting.Durability;
import io.balsa.bench.replication.Setting.Network;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.internal.network.tls.ClusterKey;
import io.balsa.raft.storage.EncryptionKey;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.raft.tls.TlsOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** One way to run Balsa's Raft with a state machine that counts. */
public record BalsaProduct(String name, String configuration, Predicate<Setting> supported, Starter starter)
        implements ReplicationProduct {
    /** Starts a group. */
    public interface Starter {
        ReplicationGroup start(Setting setting) throws Exception;
    }

    /** The core, the public API, and a floor for both. */
    public static List<ReplicationProduct> all() {
        EncryptionKeys keys = EncryptionKeys.of(EncryptionKey.parse("5a".repeat(32)));
        return List.of(
                core("balsa", "the default log", LogStorageKind.SEGMENT),
                core("balsa-chronicle", "Chronicle Queue as its log on disk", LogStorageKind.CHRONICLE),
                group("balsa-group", "default options", true, member -> {}),
                group("follower", "commands proposed on a follower", false, member -> {}),
                group("quick", "quickState() and quickContinuations()", true, member -> member.quickState()
                        .quickContinuations()),
                group("encrypted", "encryption at rest", true, member -> member.encryption(keys)),
                new BalsaProduct(
                        "cluster-key",
                        "The public RaftGroup with a cluster key, and so with TLS.",
                        setting -> setting.network() == Network.TCP,
                        BalsaProduct::withClusterKey),
                new BalsaProduct(
                        "typed",
                        "A typed state. Each command is a record of a string, a number and the payload, and returns a"
                                + " number.",
                        setting -> setting.network() == Network.TCP,
                        TypedGroup::start),
                new BalsaProduct(
                        "bare",
                        "No Raft: three members only send and sync each batch. The followers have their own JVMs.",
                        setting -> setting.equals(new Setting(3, Durability.FSYNC, Network.TCP, setting.directory())),
                        setting -> new BareGroup(setting.directory())));
    }

    private static ReplicationGroup withClusterKey(Setting setting) throws Exception {
        Path key = Files.writeString(
                Files.createDirectories(setting.directory()).resolve("cluster.key"), ClusterKey.create());
        return EmbeddedGroup.start(setting, true, member -> member.tls(TlsOptions.clusterKey(key)));
    }

    private static BalsaProduct core(String name, String with, LogStorageKind log) {
        return new BalsaProduct(
                name,
                "A RaftNode without RaftGroup, on one thread per node, with " + with + ".",
                setting -> true,
                setting -> BalsaGroup.start(setting, log));
    }

    private static BalsaProduct group(
            String name, String with, boolean onLeader, Consumer<RaftGroup.Builder<?>> options) {
        return new BalsaProduct(
                name,
                "The public RaftGroup with " + with + ".",
                setting -> setting.network() == Network.TCP,
                setting -> EmbeddedGroup.start(setting, onLeader, options));
    }

    /** The version of this build. */
    public static String buildVersion() {
        return Objects.requireNonNullElse(BalsaProduct.class.getPackage().getImplementationVersion(), "of this tree");
    }

    @Override
    public String version() {
        return buildVersion();
    }

    @Override
    public boolean supports(Setting setting) {
        return supported.test(setting);
    }

    @Override
    public ReplicationGroup start(Setting setting) throws Exception {
        return starter.start(setting);
    }
}
