package io.balsa.statemachine.node;

import io.balsa.raft.NodeBuilder;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.raft.tls.InsecureMode;
import io.balsa.raft.tls.TlsOptions;
import java.nio.file.Path;
import java.util.Map;

/**
 * The settings of {@link NodeBuilder}, with the return type to which programs link that were compiled against a release
 * without that class. The compiler generates a bridge for each. A new setting needs no line here.
 */
interface ReleasedNodeSettings {
    CoordinationNode.Builder member(String nodeId, String address);

    CoordinationNode.Builder metadata(String nodeId, Map<String, String> metadata);

    CoordinationNode.Builder dataDirectory(Path directory);

    CoordinationNode.Builder logStorage(LogStorageKind kind);

    CoordinationNode.Builder clusterId(String newClusterId);

    CoordinationNode.Builder listenHost(String host);

    CoordinationNode.Builder maxConnections(int max);

    CoordinationNode.Builder tls(TlsOptions options);

    CoordinationNode.Builder insecure();

    CoordinationNode.Builder insecure(InsecureMode mode);

    CoordinationNode.Builder nodeNames(String... names);

    CoordinationNode.Builder encryption(EncryptionKeys keys);

    CoordinationNode.Builder encryption(String key, String... earlierKeys);

    CoordinationNode.Builder join();

    CoordinationNode.Builder unsafeFoundWithout(String nodeId);
}
