package io.balsa.statemachine.internal.assembly;

import io.balsa.raft.internal.members.SettingNames;
import io.balsa.statemachine.node.CoordinationNode;

/**
 * Builders whose nodes name the keys of a configuration file in their messages. For the server and the Spring Boot
 * starter.
 */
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
        CoordinationNodeAccess.description(builder).settings.names = names;
        return builder;
    }
}
