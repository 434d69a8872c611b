package io.balsa.statemachine.internal.node;

import io.balsa.raft.internal.base.libraries.RaftExports;

/** Does for this module what {@link RaftExports} does, since a module can export only its own packages. */
final class StateMachineExports {
    static {
        Module module = StateMachineExports.class.getModule();
        for (String name : RaftExports.internalPackages(module)) {
            module.addExports(name, module.getClassLoader().getUnnamedModule());
        }
    }

    private StateMachineExports() {}
}
