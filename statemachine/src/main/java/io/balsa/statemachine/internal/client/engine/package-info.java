/**
 * The core of a client: its loop, the succession of its sessions at the cluster, the sender of commands, and reads. Begin with {@link
 * io.balsa.statemachine.internal.client.engine.Engine}. Not exported.
 */
package io.balsa.statemachine.internal.client.engine;
