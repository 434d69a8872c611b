/**
 * The machinery behind the API. <b>Nothing below this package is supported:</b> it may change in any release.
 *
 * <p>Each row uses only those below it, if a package of the API counts with the internal one of the same name.
 *
 * <table>
 * <caption>Packages</caption>
 * <tr><th>Package<th>Owns
 * <tr><td>{@code local}<td>nodes within one JVM, for tests
 * <tr><td>{@code hosts}<td>many groups in one process
 * <tr><td>{@code group}<td>what a group adds to a node
 * <tr><td>{@code assembly}, {@code memory}<td>wiring a node; storage and network in memory
 * <tr><td>{@code network}<td>everything on TCP
 * <tr><td>{@code node}, {@code client}, {@code storage}<td>a server's tasks; finding the leader; everything on disk
 * <tr><td>{@code state}, {@code members}<td>what surrounds an application's state; automatic membership changes
 * <tr><td>{@code health}, {@code platform}, {@code peers}<td>findings; threads and files; addresses and identities
 * <tr><td>{@code port}<td>the interfaces that the simulator replaces
 * <tr><td>{@code core}, {@code base}<td>Raft as a pure function; logging, the heap and libraries
 * </table>
 */
package io.balsa.raft.internal;
