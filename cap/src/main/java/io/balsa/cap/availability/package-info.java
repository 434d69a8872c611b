/**
 * Keeps nodes answering when there is too much to do or too little that works: limits of requests, and reads that are served otherwise
 * while requests fail.
 *
 * <p>Only the types of this package that the published Javadoc shows are API. Its other public types are <b>internal</b>.
 */
package io.balsa.cap.availability;
