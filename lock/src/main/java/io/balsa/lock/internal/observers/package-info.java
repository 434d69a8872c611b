/** Lets the Spring Boot starter tie the locks of {@code withLock} to its caller's transaction and thread. Internal. */
package io.balsa.lock.internal.observers;
