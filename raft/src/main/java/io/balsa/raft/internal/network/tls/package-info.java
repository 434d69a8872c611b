/**
 * The cluster key, certificates and TLS engines, by the JDK alone. Begin with {@link TlsContext}, from which each
 * connection gets its engine.
 */
package io.balsa.raft.internal.network.tls;
