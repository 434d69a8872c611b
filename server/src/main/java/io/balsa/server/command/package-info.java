/**
 * The commands of {@code balsa}, with one package for each family.
 *
 * <p>Each command reads its options, asks the cluster or reads files, and prints the result as text or JSON. Begin with
 * {@link io.balsa.server.command.keys.KvCommand}. Three packages have no command: {@code shared} has what all families
 * use, {@code connection} connects them to a cluster, and {@code supervision} controls the processes of
 * {@code lock run}.
 */
package io.balsa.server.command;
