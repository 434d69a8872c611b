/**
 * Compares {@code docs/reference/limits.md} with the code, and takes real nodes to each of its limits. Begin with
 * {@code Limits}.
 */
package io.balsa.server.limits;
