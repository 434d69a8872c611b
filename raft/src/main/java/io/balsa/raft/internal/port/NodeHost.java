package io.balsa.raft.internal.port;

/** Stands for the monitor of a node's host in public signatures, since its class is not exported. Internal; only Balsa implements it. */
public interface NodeHost {}
