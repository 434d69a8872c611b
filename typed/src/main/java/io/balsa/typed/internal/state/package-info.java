/**
 * The replicated part of a typed group: the application's object, and the schema that the group has adopted. Snapshots
 * and commands may use only that schema, so old and new builds read each other's, and reject the same commands.
 */
package io.balsa.typed.internal.state;
