/** The commands for users and their permissions: {@code user} and {@code role}. */
package io.balsa.server.command.users;
