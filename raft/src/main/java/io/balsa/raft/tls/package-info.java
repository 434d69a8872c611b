/**
 * How a node or a client gets its certificates: from a cluster key, or from PEM files. Begin with {@link
 * io.balsa.raft.tls.TlsOptions}.
 */
package io.balsa.raft.tls;
