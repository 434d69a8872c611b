/**
 * Authorization. Begin with {@link Demands}, which finds the permissions that a request needs; {@link UserRights}
 * checks them.
 */
package io.balsa.statemachine.internal.access;
