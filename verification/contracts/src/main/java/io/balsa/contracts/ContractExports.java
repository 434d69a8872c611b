package io.balsa.contracts;

/** Gives this jar the internal packages of the libraries if it is on the class path, and they are modules. */
final class ContractExports {
    private ContractExports() {}

    /** Each class with which a test can begin calls this first. */
    static void request() {
        try {
            Class.forName("io.balsa.raft.internal.base.libraries.RaftExports");
            Class.forName("io.balsa.statemachine.internal.node.StateMachineExports");
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("Balsa's artifacts have different versions; import balsa-bom", e);
        }
    }
}
