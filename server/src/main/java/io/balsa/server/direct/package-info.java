/**
 * A second, very small client, for {@code balsa kv get}. The classes of the usual client and of Protobuf take twice as long to load as a JVM takes
 * to start. This package loads none of them: the numbers of the fields are constants, which the compiler copies.
 *
 * <p>It only reads, and knows only the answers of a healthy cluster. In all other cases the command reads again with the usual client. So retries,
 * warnings and errors have one place.
 *
 * <p>It repeats a few constants of {@code Handshake}, {@code ProtocolVersions}, {@code CapRequests} and {@code Wire}. {@code DirectGetTest} fails if
 * a node no longer accepts them.
 */
package io.balsa.server.direct;
