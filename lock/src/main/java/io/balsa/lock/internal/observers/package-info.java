/** Lets the Spring Boot starter tie the locks of {@code withLock} to its caller's transaction. Internal. */
package io.balsa.lock.internal.observers;
