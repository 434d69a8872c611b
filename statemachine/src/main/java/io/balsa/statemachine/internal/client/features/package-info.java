/**
 * Keys, locks, services, counters, barriers, transactions and users, as commands and queries for the engine. Not exported.
 */
package io.balsa.statemachine.internal.client.features;
