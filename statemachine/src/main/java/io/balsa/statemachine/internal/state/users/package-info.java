/**
 * Users, roles and tokens, and the permission check at apply time. Begin with {@code AccessTable}. Not exported.
 */
package io.balsa.statemachine.internal.state.users;
