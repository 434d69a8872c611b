package io.balsa.statemachine.internal.assembly;

import io.balsa.raft.internal.members.SettingNames;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.statemachine.node.CoordinationNode;
import java.util.function.UnaryOperator;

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

    /**
     * Makes the node reject each lock request. Call it after any other change of the node's client service.
     *
     * @param reason the end of the message of the client's {@code InvalidRequestException}
     */
    public static void rejectLocks(CoordinationNode.Builder builder, String reason) {
        UnaryOperator<RaftService> earlier = CoordinationNodeAccess.description(builder).clientService;
        CoordinationNodeAccess.clientService(builder, node -> new LockRejection(earlier.apply(node), reason));
    }

    private static CoordinationNode.Builder builder(String nodeId, SettingNames names) {
        CoordinationNode.Builder builder = CoordinationNode.builder(nodeId);
        CoordinationNodeAccess.description(builder).settings.names = names;
        return builder;
    }
}
