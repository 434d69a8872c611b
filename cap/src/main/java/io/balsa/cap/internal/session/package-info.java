/** Gives the requests of a session their level, and fails those that the node can't serve. */
package io.balsa.cap.internal.session;
