/**
 * Holds the requests in flight, limits them, and answers each exactly once. Begin with {@code Request} and {@code
 * RequestTable}.
 */
package io.balsa.raft.internal.node.requests;
