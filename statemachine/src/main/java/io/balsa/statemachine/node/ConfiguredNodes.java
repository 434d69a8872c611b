package io.balsa.statemachine.node;

import io.balsa.raft.internal.members.SettingNames;

/**
 * Builders whose nodes name the keys of a configuration file in their messages. For the server and the Spring Boot
 * starter.
 *
 * @hidden It stays in this package for access to the node's package-private settings.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden.
public final class ConfiguredNodes {
    private ConfiguredNodes() {}

    /** For {@code balsa serve}. */
    public static CoordinationNode.Builder ofServer(String nodeId) {
        return builder(nodeId, SettingNames.SERVER);
    }

    /** For the starter. */
    public static CoordinationNode.Builder ofSpring(String nodeId) {
        return builder(nodeId, SettingNames.SPRING);
    }

    private static CoordinationNode.Builder builder(String nodeId, SettingNames names) {
        CoordinationNode.Builder builder = CoordinationNode.builder(nodeId);
        builder.settings.names = names;
        return builder;
    }
}
