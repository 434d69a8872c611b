package io.balsa.raft.internal.core;

import io.balsa.raft.core.NodeId;

/** The connection from one server to another, in this direction. */
record Link(NodeId from, NodeId to) {
    static Link of(Message message) {
        return new Link(message.from(), message.to());
    }

    boolean carries(Message message) {
        return from.equals(message.from()) && to.equals(message.to());
    }

    @Override
    public String toString() {
        return from.value() + "->" + to.value();
    }
}
