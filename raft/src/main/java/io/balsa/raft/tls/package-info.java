/**
 * Certificates and TLS engines, by the JDK alone. {@link io.balsa.raft.tls.TlsOptions} is for applications. Begin with {@link
 * io.balsa.raft.tls.TlsContext}, from which {@code io.balsa.raft.network} gets an engine for each connection.
 *
 * <p>Only the types of this package that the published Javadoc shows are API. Its other public types are <b>internal</b>.
 */
package io.balsa.raft.tls;
