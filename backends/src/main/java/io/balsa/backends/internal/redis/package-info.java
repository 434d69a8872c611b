/**
 * How locks and the registry reach Redis, through the client Lettuce.
 *
 * <table>
 * <caption>The way of a request</caption>
 * <tr><td>{@code OwnClient}</td><td>opens a client, if the application has none</td></tr>
 * <tr><td>{@code RedisServers}</td><td>finds the server that takes writes: {@code MasterServer} or {@code ClusterServers}</td></tr>
 * <tr><td>{@code RedisRequests}</td><td>sends requests and scripts, and repeats them</td></tr>
 * <tr><td>{@code RedisFailure}</td><td>says what a failure means: whether the request had an effect, and whether it may succeed later</td></tr>
 * <tr><td>{@code RedisChannels}</td><td>receives messages</td></tr>
 * </table>
 */
package io.balsa.backends.internal.redis;
