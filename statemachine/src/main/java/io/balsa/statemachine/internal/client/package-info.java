/**
 * The client behind {@link io.balsa.statemachine.session.Session}. {@code ClientSession} assembles it from the packages below this one. None of
 * them is exported: their types are public only for each other, and change without notice.
 */
package io.balsa.statemachine.internal.client;
