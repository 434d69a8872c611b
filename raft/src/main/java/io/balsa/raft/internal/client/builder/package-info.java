/** Creates clients for Balsa's own modules, which give them their connections. */
package io.balsa.raft.internal.client.builder;
