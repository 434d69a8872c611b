/**
 * Locks of Balsa for the scheduled tasks of ShedLock. Begin with {@link io.balsa.spring.shedlock.BalsaLockProvider}, which explains the two
 * locks of each task.
 */
package io.balsa.spring.shedlock;
