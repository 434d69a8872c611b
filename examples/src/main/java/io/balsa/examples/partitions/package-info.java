/** Processes share the partitions of an outbox table, while one joins, one is killed and one is paused. */
package io.balsa.examples.partitions;
