/**
 * Service instances, and the events from which watches resume. Begin with {@code ServiceRegistry}. An instance expires
 * with the session that registered it last: see {@code sessionEnded}. Not exported.
 */
package io.balsa.statemachine.internal.state.services;
