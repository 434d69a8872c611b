/**
 * The rate limiters ({@link RequestLimits}), and the reads that degrade while requests fail ({@link DegradableReads}).
 */
package io.balsa.cap.internal.availability;
