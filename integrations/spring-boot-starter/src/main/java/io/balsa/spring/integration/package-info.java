/**
 * Locks of Balsa as the lock registry of Spring Integration. Begin with {@link io.balsa.spring.integration.BalsaLockRegistry}, then read
 * {@code RegistryLock}, which is one of its locks.
 */
package io.balsa.spring.integration;
