package io.balsa.raft;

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
interface ReleasedGroupSettings {
    GroupDescription<?> member(String nodeId, String address);

    GroupDescription<?> metadata(String nodeId, Map<String, String> metadata);

    GroupDescription<?> dataDirectory(Path directory);

    GroupDescription<?> logStorage(LogStorageKind kind);

    GroupDescription<?> inMemory();

    GroupDescription<?> clusterId(String newClusterId);

    GroupDescription<?> listenHost(String host);

    GroupDescription<?> maxConnections(int max);

    GroupDescription<?> tls(TlsOptions options);

    GroupDescription<?> insecure();

    GroupDescription<?> insecure(InsecureMode mode);

    GroupDescription<?> nodeNames(String... names);

    GroupDescription<?> encryption(EncryptionKeys keys);

    GroupDescription<?> encryption(String key, String... earlierKeys);

    GroupDescription<?> join();

    GroupDescription<?> unsafeFoundWithout(String nodeId);
}
