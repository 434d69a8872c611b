package io.balsa.discovery.zookeeper;

import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.ServiceSelection.Kind;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.Optional;

/**
 * The nodes of some services. Immutable.
 *
 * @param root the node above all of them
 */
record Scope(NodePaths paths, ServiceSelection selection, String root) {
    /** @throws io.balsa.statemachine.session.InvalidRequestException if a service can't have this name */
    static Scope of(NodePaths paths, ServiceSelection selection) {
        boolean isOneService = selection.kind() == Kind.SERVICE;
        return new Scope(paths, selection, isOneService ? paths.service(selection.text()) : paths.base());
    }

    /** Whether nodes below a node that is not an instance may belong to these services. */
    boolean mayContinueBelow(String path) {
        String name = paths.serviceOf(path + "/");
        return switch (selection.kind()) {
            case SERVICE -> false;
            case PREFIX -> name.startsWith(selection.text()) || selection.text().startsWith(name + "/");
            case ALL -> true;
        };
    }

    /** Whether a node below the root can be or contain an instance of these services. The client may not be allowed to read others. */
    boolean concerns(String path) {
        return selection.includes(paths.serviceOf(path)) || mayContinueBelow(path);
    }

    /** The instance of a node; empty if the node does not belong to these services. */
    Optional<ServiceInstance> instance(String path, byte[] data) {
        String service = paths.serviceOf(path);
        return !service.isEmpty() && selection.includes(service)
                ? CuratorFormat.read(data, service, NodePaths.idOf(path))
                : Optional.empty();
    }
}
