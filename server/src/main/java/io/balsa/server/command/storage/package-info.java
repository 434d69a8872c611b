/**
 * The commands that check the files of a stopped node: {@code log} and {@code snapshot}.
 *
 * <p>{@link io.balsa.server.command.storage.StoppedNodeData} opens the data directory, also for the commands of the
 * package {@code backups}.
 */
package io.balsa.server.command.storage;
