package io.balsa.raft.internal.network.wire;

import io.balsa.raft.internal.network.proto.Hello;

/** What a client connects for. A server at its limit of connections still accepts a few of members, and a few more of operators. */
public enum ClientPurpose {
    /** The work of an application. */
    APPLICATION(Hello.Purpose.APPLICATION, 0),
    /** Requests that another member of the cluster sends or forwards. */
    MEMBER(Hello.Purpose.MEMBER, 32),
    /** Status, membership, leadership and backups. */
    OPERATOR(Hello.Purpose.OPERATOR, 64);

    private final Hello.Purpose inHello;
    private final int reserve;

    ClientPurpose(Hello.Purpose inHello, int reserve) {
        this.inHello = inHello;
        this.reserve = reserve;
    }

    /** By how many connections such a client may exceed a server's limit. */
    public int reserve() {
        return reserve;
    }

    public Hello.Purpose inHello() {
        return inHello;
    }

    public static ClientPurpose of(Hello hello) {
        for (ClientPurpose purpose : values()) {
            if (purpose.inHello == hello.getPurpose()) {
                return purpose;
            }
        }
        return APPLICATION;
    }
}
