/**
 * Checks that the stored data of every release opens, and that the API and the clusters of the last one keep working.
 * Each release has a directory in {@code src/test/resources/released}; see {@link io.balsa.server.released.Release}.
 *
 * <p>Begin with {@link io.balsa.server.released.ReleasedDataTest}.
 */
package io.balsa.server.released;
