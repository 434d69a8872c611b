/**
 * The client: a session with the locks, services, keys, counters and barriers of a cluster. It needs neither the storage nor the
 * nodes of a server. Begin with {@link io.balsa.statemachine.session.Session}. This package has the API; the code behind it is in {@code
 * io.balsa.statemachine.internal.client}.
 */
package io.balsa.statemachine.session;
