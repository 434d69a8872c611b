/**
 * What a node reports, and what it asks of an application: its status and health, the consistency of reads,
 * credentials, and the interfaces of a state on disk and of a raw state machine.
 */
package io.balsa.raft.port;
