package io.balsa.spring;

import io.balsa.raft.internal.assembly.LocalPorts;

/** Gives addresses at which nothing listens. */
public final class TestPorts {
    private TestPorts() {}

    /** An address on this machine. */
    public static String address() {
        return "127.0.0.1:" + LocalPorts.free();
    }
}
