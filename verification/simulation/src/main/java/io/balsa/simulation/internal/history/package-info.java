/**
 * The readers of histories, counterexamples as text and as a timeline, the model of transactions, and what all models
 * share.
 */
package io.balsa.simulation.internal.history;
