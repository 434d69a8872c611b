package io.balsa.raft.internal.base.libraries;

import java.lang.module.ModuleDescriptor;
import java.util.List;

/**
 * Exports to the class path what this module exports to Balsa's other modules. Surefire puts the libraries that an
 * application requires on the module path, and the test kits on the class path, which a descriptor can't name.
 *
 * <p>The initialization of this class does it, because that is all that a kit can cause without an export. Only the
 * kits load it, by its name.
 */
public final class RaftExports {
    static {
        Module module = RaftExports.class.getModule();
        for (String name : internalPackages(module)) {
            module.addExports(name, module.getClassLoader().getUnnamedModule());
        }
    }

    private RaftExports() {}

    /** Returns the packages that a module exports only to certain others. The class path has none. */
    public static List<String> internalPackages(Module module) {
        if (!module.isNamed()) {
            return List.of();
        }
        return module.getDescriptor().exports().stream()
                .filter(ModuleDescriptor.Exports::isQualified)
                .map(ModuleDescriptor.Exports::source)
                .toList();
    }
}
