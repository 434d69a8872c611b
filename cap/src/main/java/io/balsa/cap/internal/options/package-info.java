/** Reads and checks the section {@code cap} of a configuration. */
package io.balsa.cap.internal.options;
