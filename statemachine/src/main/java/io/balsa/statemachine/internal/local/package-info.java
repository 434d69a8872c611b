/** A cluster in one JVM, for tests, demonstrations and measurements. */
package io.balsa.statemachine.internal.local;
