/**
 * What simulated application code calls instead of the real clock and hash order, and the points at which its store can
 * crash.
 */
package io.balsa.simulation.internal.state;
