/**
 * What each request of a client needs a right for, and what is known of a request that was served.
 *
 * <p>Begin with {@link io.balsa.statemachine.access.Demands}, which finds the rights that a request needs.
 *
 * <p>Only the types of this package that the published Javadoc shows are API. Its other public types are <b>internal</b>.
 */
package io.balsa.statemachine.access;
