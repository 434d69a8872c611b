/**
 * Reads that may take several responses: pages of keys, children and services, and keys that a transaction has locked.
 */
package io.balsa.statemachine.internal.client.reads;
