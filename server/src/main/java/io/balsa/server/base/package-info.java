/**
 * What all packages of the program use: failures and their exit codes, and the files, paths and variables of a user.
 *
 * <p>Begin with {@link io.balsa.server.base.CommandFailure}. This package uses no other one of the program.
 */
package io.balsa.server.base;
