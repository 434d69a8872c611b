/** How locks and service discovery reach ZooKeeper. */
package io.balsa.backends.internal.zookeeper;
