package io.balsa.simulation.internal.world;

/** Gives this jar the internal packages of the libraries if it is on the class path, and they are modules. */
public final class SimulatorExports {
    private SimulatorExports() {}

    /** Each class with which a test can begin calls this first. */
    public static void request() {
        initialize("io.balsa.raft.internal.base.libraries.RaftExports");
        initialize("io.balsa.statemachine.internal.node.StateMachineExports");
    }

    /** A simulation of a typed state calls this too. Others need neither that module nor its Jackson. */
    public static void requestTyped() {
        initialize("io.balsa.typed.internal.state.TypedExports");
    }

    private static void initialize(String exports) {
        try {
            Class.forName(exports);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("Balsa's artifacts have different versions; import balsa-bom", e);
        }
    }
}
