/** What the connections to Redis, ZooKeeper and Consul have in common: a clock with a thread, and repeated requests. */
package io.balsa.backends.internal.base;
