/** The command {@code service}, which registers, lists, resolves and watches service instances. */
package io.balsa.server.command.services;
