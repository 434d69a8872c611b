package io.balsa.typed.internal.state;

import io.balsa.raft.internal.base.libraries.RaftExports;

/** Does for this module what {@link RaftExports} does for its own. Only the kits load it, by its name. */
public final class TypedExports {
    static {
        Module module = TypedExports.class.getModule();
        for (String name : RaftExports.internalPackages(module)) {
            module.addExports(name, module.getClassLoader().getUnnamedModule());
        }
    }

    private TypedExports() {}
}
