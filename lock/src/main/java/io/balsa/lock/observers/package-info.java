/** Lets the Spring Boot starter check the context in which locks are used. Internal. */
package io.balsa.lock.observers;
